#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/random.h"
#include "crash/durable_writes.h"
#include "payment/change_permit.h"
#include "payment/provider.h"
#include "payment/sandbox_faults.h"
#include "payment/sandbox_rules.h"
#include "postgres/combiner.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// The simulated payment provider for demos and tests (sandbox_rules.h). It stores its intents and
// its ledger on separate connections, so that they survive a crash of the caller as a real
// provider's would. It replays the response to a repeated idempotency key, and injects the faults
// of sandbox.fault. A delay blocks the calling thread, but no connection. Thread-safe.
class SandboxProvider final : public Provider, public ProviderLedger {
 public:
  using Change = std::function<IntentResponse(PaymentIntent&)>;

  // `pool` must not be the pool that Payments uses. `pool` and `random` must outlive this object.
  // Every call of Provider takes `latency_ms` longer.
  SandboxProvider(postgres::Pool& pool, base::Random& random, base::DurationMs latency_ms = 0,
                  ChangePermit permit = permit_all);

  selling::PaymentProvider name() const override { return selling::PaymentProvider::kSandbox; }
  absl::StatusOr<std::optional<PaymentMethod>> read_payment_method(const std::string& id,
                                                                   IntentCall call) override;
  absl::StatusOr<IntentResponse> create_intent(const NewPaymentIntent& intent,
                                               const std::string& key, IntentCall call) override;
  // Returns NOT_FOUND for an unknown id, as do the methods below.
  absl::StatusOr<PaymentIntent> read_intent(const std::string& id, IntentCall call) override;
  absl::StatusOr<IntentResponse> confirm_intent(const std::string& id, const std::string& key,
                                                IntentCall call) override;
  absl::StatusOr<IntentResponse> capture_intent(const std::string& id, const std::string& key,
                                                IntentCall call) override;
  absl::StatusOr<IntentResponse> cancel_intent(const std::string& id, const std::string& key,
                                               IntentCall call) override;
  absl::StatusOr<TokeniseResponse> tokenise(const Card& card, std::string_view cvc,
                                            IntentCall call) override;
  absl::Status complete_challenge(const std::string& id, bool passed, IntentCall call) override;

  // Applies `change` without a key and without faults, as a shopper's browser or the provider's
  // dashboard would.
  absl::Status change_from_outside(const std::string& id, const Change& change,
                                   base::Deadline deadline);

  // These return FAILED_PRECONDITION if the sandbox's database lacks the current schema.
  absl::StatusOr<std::vector<ProviderOperation>> newest_operations(
      size_t limit, base::Deadline deadline) override;
  // Returns the operations and refunds whose keys follow `page_token`, in the order of their keys.
  absl::StatusOr<ProviderOperationPage> list_operations(const std::string& page_token, size_t limit,
                                                        base::Deadline deadline) override;

 private:
  struct Request;
  class Rows;
  struct Reply {
    absl::StatusOr<IntentResponse> response = absl::UnknownError("");
    bool skipped = false;  // The order has a fault, which the caller must look up first.
  };

  absl::Status wait_for_latency(base::Deadline deadline) const;
  absl::StatusOr<IntentResponse> send(IntentRequest kind, std::string_view step,
                                      const std::string& id, const std::string& key,
                                      base::Deadline deadline);
  absl::StatusOr<IntentResponse> send(Request request, std::string_view step,
                                      crash::DurableWrite write, base::Deadline deadline);
  // Executes concurrent requests in one transaction.
  absl::StatusOr<std::vector<Reply>> execute(std::span<const Request* const> requests,
                                             base::Deadline deadline);

  postgres::Pool& pool_;
  base::Random& random_;
  const base::DurationMs latency_ms_;
  const ChangePermit permit_;
  SandboxFaults faults_;
  postgres::Combiner<Request, Reply> requests_;
};

}  // namespace bookstore::payment
