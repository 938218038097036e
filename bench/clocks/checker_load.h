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

// Generates the gRPC traffic of checkouts for one checker (verification, fraud or suggestions), for
// `bench checkers`: one Init per order, then Seal and Clear in batches. Orders start at a constant
// rate, with a cap on the number in flight. Call run() once, from one thread.
class CheckerLoad {
 public:
  enum class Kind { kVerification, kFraud, kSuggestions };
  static constexpr std::array kKinds = {Kind::kVerification, Kind::kFraud, Kind::kSuggestions};
  static std::string_view name_of(Kind kind);

  // `client` must be connected to the service of `kind`. All references must outlive this object.
  CheckerLoad(Kind kind, rpc::Client& client, const base::Clock& clock, base::Random& random);

  // Starts `orders` orders and returns when all have been cleared or have failed. Calls `tick`
  // about every 100 ms with the number of finished orders.
  void run(int64_t orders, double rate_per_s, const std::function<void(int64_t)>& tick);

  // Returns the number of failed calls.
  uint64_t failures() const { return failures_; }

 private:
  struct Order {
    rpc::OrderScope scope;
    uint32_t attempt = 1;
  };
  using OrderPtr = std::shared_ptr<Order>;
  using Batch = std::vector<OrderPtr>;

  void begin();
  void on_checked(const OrderPtr& order);
  void seal(const Batch& batch);
  void clear(const Batch& batch, const std::vector<causality::VectorClock>& final_clocks);
  void on_finished(size_t orders);
  void on_failure(const absl::Status& status);
  template <class M, class Then>
  void call(const M& method, const typename M::Request& request, const OrderPtr& order, Then then);

  const Kind kind_;
  rpc::Client& client_;
  const base::Clock& clock_;
  base::Random& random_;
  std::atomic<uint64_t> failures_{0};
  std::mutex mutex_;  // Guards the members below.
  Batch checked_;     // Checked but not yet sealed.
  int64_t started_ = 0, finished_ = 0;
};

}  // namespace bookstore::bench
