#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "causality/vector_clock.h"
#include "checkout/validation/step_messages.h"
#include "rpc/client.h"

namespace bookstore::bench {

// Orders as a checker has them, over gRPC: Init and a check each, Seal and Clear in lists, with the
// messages of a checkout. Started at a steady rate, so many under way at once and no more.
class CheckerLoad {
 public:
  enum class Kind { kVerification, kFraud, kSuggestions };
  static constexpr std::array kKinds = {Kind::kVerification, Kind::kFraud, Kind::kSuggestions};
  static std::string_view name_of(Kind kind);

  // `client` is one of the service's; both outlive this.
  CheckerLoad(Kind kind, rpc::Client& client, const base::Clock& clock, base::Random& random);

  // Until so many orders are cleared. `tick` is called about every 100 ms, with how many are.
  void run(int64_t orders, double rate_per_s, const std::function<void(int64_t)>& tick);

  uint64_t failures() const { return failures_; }

 private:
  struct Order {
    rpc::OrderScope scope;
    uint32_t attempt = 1;
  };
  using OrderPtr = std::shared_ptr<Order>;
  using List = std::vector<OrderPtr>;

  void begin();
  void checked(const OrderPtr& order);
  void seal(const List& list);
  void clear(const List& list, const std::vector<causality::VectorClock>& finals);
  void ended(size_t orders);
  void failed(const absl::Status& status);
  template <class M, class Then>
  void call(const M& method, const typename M::Request& request, const OrderPtr& order, Then then);

  const Kind kind_;
  rpc::Client& client_;
  const base::Clock& clock_;
  base::Random& random_;
  std::atomic<uint64_t> failures_{0};
  std::mutex mutex_;  // guards what follows
  List checked_;      // and not sealed yet
  int64_t begun_ = 0, ended_ = 0;
};

}  // namespace bookstore::bench
