#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/random.h"
#include "payment/change_permit.h"
#include "payment/refunds/refund_provider.h"
#include "payment/sandbox_faults.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// Something that happens at the provider without a request from the shop.
enum class SandboxEvent : uint8_t {
  kHoldRefunds,    // New refunds stay pending.
  kSettleRefunds,  // Pending refunds succeed, and so do new ones.
  kFailRefund,     // The newest pending or succeeded refund fails.
  kDashboardRefund,
  kOpenDispute,
  kWinDispute,
  kLoseDispute,
  kOpenInquiry,  // Has the reason product_not_received. kOpenDispute then escalates it.
};

// The refunds and disputes of the simulated payment provider (sandbox.h).
// It replays the response to a repeated idempotency key, and injects the faults of
// sandbox.fault for the steps `refund` and `lookup`. Thread-safe.
class SandboxRefunds final : public RefundProvider {
 public:
  // `pool` must not be the pool that Payments uses. `pool` and `random` must outlive this object.
  SandboxRefunds(postgres::Pool& pool, base::Random& random, ChangePermit permit = permit_all)
      : pool_(pool), random_(random), permit_(std::move(permit)), faults_(pool) {}

  absl::StatusOr<std::vector<ProviderRefund>> list_refunds(const PaymentReference& payment,
                                                           IntentCall call) override;
  absl::StatusOr<std::vector<ProviderDispute>> list_disputes(const PaymentReference& payment,
                                                             IntentCall call) override;
  absl::StatusOr<RefundResponse> create_refund(const NewRefund& refund, IntentCall call) override;

  // Applies `event` to the order's payment, without faults. `amount_minor` is that of a dashboard
  // refund (0: all that is left) or of a new dispute (0: the capture). Returns FAILED_PRECONDITION
  // and changes nothing if the payment does not allow the event.
  absl::Status simulate(const std::string& order_id, SandboxEvent event, int64_t amount_minor,
                        base::Deadline deadline);

 private:
  absl::StatusOr<postgres::Result> read(const postgres::Statement& statement,
                                        const std::string& order_id, base::Deadline deadline);
  absl::StatusOr<RefundResponse> insert(const NewRefund& refund, bool declined,
                                        base::Deadline deadline);

  postgres::Pool& pool_;
  base::Random& random_;
  const ChangePermit permit_;
  SandboxFaults faults_;
};

}  // namespace bookstore::payment
