#pragma once

#include <string>

#include "payment/refunds/refund_steps.h"
#include "postgres/pool.h"
#include "selling/payment_provider.h"
#include "telemetry/metrics.h"

namespace bookstore::payment {

// Runs SyncRefunds (refund_steps.h) on the table payment.refund_attempt. No connection is held
// during a provider call. Thread-safe.
class Refunds {
 public:
  // `provider` is the configured provider, and `provider_name` its name. `sandbox` refunds the
  // sandbox's payments, also after a change to Stripe. All must outlive this object.
  Refunds(postgres::Pool& pool, selling::PaymentProvider provider_name, RefundProvider& provider,
          RefundProvider& sandbox, telemetry::Registry& metrics)
      : pool_(pool),
        provider_name_(provider_name),
        provider_(provider),
        sandbox_(sandbox),
        metrics_(metrics) {}

  // `requested` has all attempts of the order, oldest first. Blocks. Returns INVALID_ARGUMENT for a
  // malformed argument, FAILED_PRECONDITION unless the payment is committed, or the error of the
  // database or of a list. `charged_back_minor` is that of RefundTask.
  absl::StatusOr<RefundState> sync(const std::string& order_id, RefundAttempts requested,
                                   base::Deadline deadline, int64_t charged_back_minor = 0);

  selling::PaymentProvider provider_name() const { return provider_name_; }

 private:
  absl::Status transact(const std::string& order_id, const ChangeAttempts& change,
                        base::Deadline deadline);
  void report_changes(const std::string& order_id, const RefundAttempts& before,
                      const RefundAttempts& after);

  postgres::Pool& pool_;
  const selling::PaymentProvider provider_name_;
  RefundProvider& provider_;
  RefundProvider& sandbox_;
  telemetry::Registry& metrics_;
};

}  // namespace bookstore::payment
