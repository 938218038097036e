#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "frames.h"
#include "platform/fault_injection/fault_proxy.h"

namespace bookstore::faults {

// Spoils what a service, or the database, is told and what it says. Any thread.
class Spoiler {
 public:
  enum class Way {
    kNot,
    kGone,       // whoever calls is cut off at once
    kErrors,     // each call fails; the database lets nobody in
    kGarbage,    // its answers are no protocol
    kCutAnswer,  // the first answer about the order ends in the middle, and the connection with it
    kStrikeAtRequest,  // when it is asked about the order, `strike`, and it never hears of it
    kStrikeAtAnswer,   // when it has answered about the order, `strike`, and nobody hears it
  };
  struct Target {
    std::string service;
    std::string caller;  // only of whose name begins so
  };

  explicit Spoiler(const base::Clock& clock) : clock_(clock) {}

  // The next order is that of a shopper with this address.
  void expect(const std::string& email);
  // `strike` is called once, by the thread that carries the bytes.
  void begin(Target target, Way way, std::function<void()> strike = nullptr);
  // kGone, for so long.
  void be_gone(base::DurationMs duration_ms);
  void end();

  // For PlayNetwork.
  bool pass(const platform::PlayNetwork::Passage& passage, std::string& bytes);

 private:
  struct Talk {
    Frames asked{/*of_caller=*/true}, answered{/*of_caller=*/false};
    bool about_order = false;
    uint32_t stream = 0;  // of the call about it
  };
  void learn(std::string_view bytes);
  bool concerns(const platform::PlayNetwork::Passage& passage) const;
  // Notes a call about the order; true when these bytes are its answer, or the call itself.
  bool follow(const platform::PlayNetwork::Passage& passage, Talk& talk, std::string_view bytes,
              const std::vector<Frame>& frames) const;
  bool spoil(const platform::PlayNetwork::Passage& passage, bool about_order,
             const std::vector<Frame>& frames, std::string& bytes, std::function<void()>& strike);

  const base::Clock& clock_;
  std::mutex mutex_;  // guards what follows
  std::string email_, order_id_;
  Target target_;
  Way way_ = Way::kNot;
  std::function<void()> strike_;
  base::SteadyMs gone_until_ms_ = 0;
  std::map<uint64_t, Talk> talks_;  // by connection
};

}  // namespace bookstore::faults
