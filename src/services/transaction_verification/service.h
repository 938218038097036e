#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/expiring_map.h"
#include "checkers/order_lifecycle.h"
#include "contracts/methods.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::transaction_verification {

// The TransactionVerification gRPC service, which validates the customer, addresses and card of a
// checkout before payment. Keeps the customer and addresses in memory between the Init call and the
// CheckCard call, and never stores a card. No call blocks. `clock` and `metrics` must outlive the
// service, and the service must outlive the server. Thread-safe.
class Service {
 public:
  struct Config {
    // How long the data from Init is kept. Longer than any checkout deadline.
    base::DurationMs order_lifetime_ms = 60'000;
    // Maximum orders kept. Beyond it, Init fails with ResourceExhausted `too_many_orders`.
    size_t orders_max = 100'000;
  };
  Service(Config config, const base::Clock& clock, telemetry::Registry& metrics);

  void register_on(rpc::Server& server);
  // Drops the data that Init stored for one run (`epoch`) of an order's checks, when that data is
  // no longer needed. Ignores an unknown order.
  void drop_order(const std::string& order_id, checkers::Epoch epoch);

 private:
  using InitRequest = contracts::verification::InitRequest;
  using InitReply = contracts::verification::InitReply;
  using CheckCardRequest = contracts::verification::CheckCardRequest;
  using CheckReply = contracts::verification::CheckReply;
  using Order = std::shared_ptr<const InitRequest>;

  absl::StatusOr<InitReply> init(const rpc::ServerCall& call, InitRequest request);
  CheckReply validate_billing(const InitRequest& order);
  absl::StatusOr<CheckReply> check_card(const rpc::ServerCall& call, CheckCardRequest request);
  absl::StatusOr<Order> find(const rpc::ServerCall& call, const contracts::common::OrderKey& order);

  const base::Clock& clock_;
  base::ExpiringMap<Order> orders_;
  telemetry::Counter& billing_valid_;
  telemetry::Counter& billing_rejected_;
  telemetry::Counter& card_valid_;
  telemetry::Counter& card_rejected_;
};

}  // namespace bookstore::transaction_verification
