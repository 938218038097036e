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

// Drops or corrupts the traffic of one service, or of PostgreSQL, for the fault matrix tests. It is
// installed as the interceptor of the platform's fault proxy, and can trigger on the request or
// response for one particular order. Thread-safe.
class Spoiler {
 public:
  enum class Way {
    kNot,
    kGone,  // Resets every connection as soon as it carries data.
    kErrors,  // Fails every RPC with INTERNAL; PostgreSQL returns a FATAL error.
    kGarbage,  // Overwrites responses with invalid bytes.
    kCutAnswer,  // Cuts the order's first response in half and resets the connection.
    kStrikeAtRequest,  // Drops the order's request and runs `trigger`.
    kStrikeAtAnswer,  // Drops the order's response and runs `trigger`.
  };
  struct Target {
    std::string service;
    std::string caller;  // Prefix of the caller's name. Empty matches all callers.
  };

  explicit Spoiler(const base::Clock& clock) : clock_(clock) {}

  // Tracks the next order of the shopper with this e-mail address.
  void expect(const std::string& email);
  // Starts injecting the fault. In the two trigger modes, `trigger` is called at most once, on the
  // proxy thread that forwards the bytes.
  void begin(Target target, Way way, std::function<void()> strike = nullptr);
  // Switches the current target to Mode::kDown for `duration_ms`.
  void be_gone(base::DurationMs duration_ms);
  // Stops injecting faults.
  void end();

  // Inspects and possibly modifies `bytes`. Returns false if the proxy must reset the connection
  // after forwarding them.
  bool pass(const platform::PlayNetwork::Passage& passage, std::string& bytes);

 private:
  struct Talk {
    Frames asked{/*from_client=*/true}, answered{/*from_client=*/false};
    bool about_order = false;
    uint32_t stream = 0;  // HTTP/2 stream of the call for the tracked order.
  };
  void learn(std::string_view bytes);
  bool concerns(const platform::PlayNetwork::Passage& passage) const;
  // Tracks calls for the order. Returns true if `bytes` belong to such a request or to its
  // response.
  bool follow(const platform::PlayNetwork::Passage& passage, Talk& talk, std::string_view bytes,
              const std::vector<Frame>& frames) const;
  bool spoil(const platform::PlayNetwork::Passage& passage, bool about_order,
             const std::vector<Frame>& frames, std::string& bytes, std::function<void()>& strike);

  const base::Clock& clock_;
  std::mutex mutex_;  // Guards the members below.
  std::string email_, order_id_;
  Target target_;
  Way way_ = Way::kNot;
  std::function<void()> strike_;
  base::SteadyMs gone_until_ms_ = 0;
  std::map<uint64_t, Talk> talks_;  // By connection id.
};

}  // namespace bookstore::faults
