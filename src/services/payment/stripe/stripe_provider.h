#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"
#include "payment/provider.h"
#include "payment/refunds/refund_ledger.h"
#include "payment/stripe/stripe_config.h"
#include "telemetry/metrics.h"

namespace bookstore::payment::stripe {

class Client;
struct IntentPage;
struct Request;
struct ReversalQuery;

// Stripe as the payment provider (docs/adr/0091). An error status is DEADLINE_EXCEEDED for a
// timeout, NOT_FOUND for an intent that the account lacks, INVALID_ARGUMENT for a malformed
// argument, which is not sent, and otherwise UNAVAILABLE. Its message contains no key, client
// secret or text of Stripe. Thread-safe.
class StripeProvider final : public Provider,
                             public RefundProvider,
                             public ProviderLedger,
                             public DisputeLedger {
 public:
  // Stripe allots an account with few sales 10,000 reads per month
  // (https://docs.stripe.com/rate-limits), so nothing may poll an idle account more often.
  static constexpr base::DurationMs kIdlePollIntervalMs = 15 * 60'000;
  static constexpr base::DurationMs kListedPeriodMs = 35LL * 24 * 3'600'000;
  // A dispute can stay open for several months.
  static constexpr base::DurationMs kListedDisputePeriodMs = 180LL * 24 * 3'600'000;

  // Starts a thread that tests the key at once, and again while issue() reports a problem. `clock`
  // and `metrics` must outlive this object.
  StripeProvider(Config config, const base::Clock& clock, telemetry::Registry& metrics);
  ~StripeProvider() override;

  selling::PaymentProvider name() const override { return mode_; }
  absl::StatusOr<std::optional<PaymentMethod>> read_payment_method(const std::string& id,
                                                                   IntentCall call) override;
  absl::StatusOr<IntentResponse> create_intent(const NewPaymentIntent& intent,
                                               const std::string& key, IntentCall call) override;
  absl::StatusOr<PaymentIntent> read_intent(const std::string& id, IntentCall call) override;
  absl::StatusOr<IntentResponse> confirm_intent(const std::string& id, const std::string& key,
                                                IntentCall call) override;
  absl::StatusOr<IntentResponse> capture_intent(const std::string& id, const std::string& key,
                                                IntentCall call) override;
  absl::StatusOr<IntentResponse> cancel_intent(const std::string& id, const std::string& key,
                                               IntentCall call) override;

  // These two return RESOURCE_EXHAUSTED if the payment has more than 1,000 such objects.
  absl::StatusOr<std::vector<ProviderRefund>> list_refunds(const PaymentReference& payment,
                                                           IntentCall call) override;
  absl::StatusOr<std::vector<ProviderDispute>> list_disputes(const PaymentReference& payment,
                                                             IntentCall call) override;
  absl::StatusOr<RefundResponse> create_refund(const NewRefund& refund, IntentCall call) override;
  // Lists this shop's disputes of the last kListedDisputePeriodMs, newest first.
  absl::StatusOr<DisputePage> list_recent_disputes(const std::string& page_token,
                                                   base::Deadline deadline) override;

  // Returns the operations of this shop's intents among the account's newest ones, which are
  // usually far fewer than `limit`. Refunds are not read.
  absl::StatusOr<std::vector<ProviderOperation>> newest_operations(
      size_t limit, base::Deadline deadline) override;
  // Lists this shop's intents of the last kListedPeriodMs, newest first, and then its refunds of
  // that period. A page before the last one may be empty. `limit` must be at least 2, the number of
  // operations of a captured intent.
  absl::StatusOr<ProviderOperationPage> list_operations(const std::string& page_token, size_t limit,
                                                        base::Deadline deadline) override;

  // Returns what the latest requests show about the key and the connection. Does not block.
  base::HealthIssue issue() const;
  bool usable() const;  // See AccountHealth::usable(). Does not block.

 private:
  absl::StatusOr<IntentResponse> change(const absl::StatusOr<Request>& request,
                                        const std::string& id, IntentCall call);
  absl::StatusOr<IntentPage> list(const absl::StatusOr<Request>& request, IntentCall call);
  absl::StatusOr<ProviderOperationPage> list_refund_operations(const ReversalQuery& query,
                                                               base::Deadline deadline);
  bool is_live() const { return mode_ == selling::PaymentProvider::kStripeLive; }

  const selling::PaymentProvider mode_;
  const std::string shop_id_;
  const base::Clock& clock_;
  const std::unique_ptr<Client> client_;
  base::PeriodicTask probe_;
};

}  // namespace bookstore::payment::stripe
