#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/random.h"
#include "payment/intents/intent_provider.h"
#include "payment/intents/sandbox_intent_rules.h"
#include "payment/sandbox_faults.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// The PaymentIntents of the simulated payment provider (sandbox.h), whose ledger also lists them.
// It replays the response to a repeated idempotency key, and injects the faults of sandbox.fault.
// A fault with a delay blocks the calling thread, but no connection. Thread-safe.
class SandboxIntents final : public IntentProvider {
 public:
  using Change = std::function<IntentResponse(PaymentIntent&)>;

  // `pool` must not be the pool that Payments uses. `pool` and `random` must outlive this object.
  SandboxIntents(postgres::Pool& pool, base::Random& random)
      : pool_(pool), random_(random), faults_(pool) {}

  shop::PaymentProvider name() const override { return shop::PaymentProvider::kSandbox; }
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
  absl::Status complete_challenge(const std::string& id, bool passed, IntentCall call) override;

  // Applies `change` without a key and without faults, as a shopper's browser or the provider's
  // dashboard would.
  absl::Status change_from_outside(const std::string& id, const Change& change,
                                   base::Deadline deadline);

 private:
  absl::StatusOr<IntentResponse> insert(const NewPaymentIntent& intent, const std::string& key,
                                        base::Deadline deadline);
  absl::StatusOr<IntentResponse> send(IntentRequest request, std::string_view step,
                                      const std::string& id, const std::string& key,
                                      base::Deadline deadline);
  // Applies `change` once per key, or always if `key` is empty. `request` identifies the request.
  absl::StatusOr<IntentResponse> update(const std::string& id, const std::string& key,
                                        const std::string& request, const Change& change,
                                        base::Deadline deadline);

  postgres::Pool& pool_;
  base::Random& random_;
  SandboxFaults faults_;
};

}  // namespace bookstore::payment
