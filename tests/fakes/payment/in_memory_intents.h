#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "payment/provider.h"
#include "payment/sandbox_rules.h"

namespace bookstore::payment {

// In-memory version of SandboxProvider and its ledger, without faults. It can stand in for Stripe.
// intent_provider_contract.h checks that all three behave alike. Thread-safe.
class InMemoryIntents final : public Provider, public ProviderLedger {
 public:
  explicit InMemoryIntents(selling::PaymentProvider name = selling::PaymentProvider::kSandbox)
      : name_(name) {}

  selling::PaymentProvider name() const override { return name_; }
  absl::StatusOr<std::optional<PaymentMethod>> read_payment_method(const std::string& id,
                                                                   IntentCall call) override;
  absl::StatusOr<IntentResponse> create_intent(const NewPaymentIntent& intent,
                                               const std::string& key, IntentCall call) override;
  absl::StatusOr<PaymentIntent> read_intent(const std::string& id, IntentCall call) override;
  absl::StatusOr<IntentResponse> confirm_intent(const std::string& id, const std::string& key,
                                                IntentCall) override {
    return send(IntentRequest::kConfirm, id, key);
  }
  absl::StatusOr<IntentResponse> capture_intent(const std::string& id, const std::string& key,
                                                IntentCall) override {
    return send(IntentRequest::kCapture, id, key);
  }
  absl::StatusOr<IntentResponse> cancel_intent(const std::string& id, const std::string& key,
                                               IntentCall) override {
    return send(IntentRequest::kCancel, id, key);
  }
  absl::Status complete_challenge(const std::string& id, bool passed, IntentCall call) override;

  absl::StatusOr<std::vector<ProviderOperation>> newest_operations(
      size_t limit, base::Deadline deadline) override;
  // Returns all operations in one page.
  absl::StatusOr<ProviderOperationPage> list_operations(const std::string& page_token, size_t limit,
                                                        base::Deadline deadline) override;

  // Returns the order's newest intent, which a test may change while no call is in flight, as the
  // shopper's browser or the provider's dashboard would. Null if there is none.
  PaymentIntent* intent_of(const std::string& order_id);
  // Forgets all idempotency keys, as Stripe may after 24 hours.
  void expire_keys();
  // Numbers of holds that confirm_intent() has made for one order, and how they have ended.
  struct Effects {
    int authorised = 0, captured = 0, voided = 0;
  };
  Effects effects_of(const std::string& order_id) const;

 private:
  struct Entry {
    NewPaymentIntent request;
    PaymentIntent intent;
  };
  struct StoredResponse {
    std::string request;
    IntentResponse response;
  };
  absl::StatusOr<IntentResponse> send(IntentRequest request, const std::string& id,
                                      const std::string& key);
  PaymentIntent* find(const std::string& id);  // Requires mutex_.

  const selling::PaymentProvider name_;
  mutable std::mutex mutex_;                         // Guards the members below.
  std::vector<Entry> entries_;                       // Oldest first.
  std::map<std::string, size_t> positions_;          // In entries_, by intent id.
  std::multimap<std::string, size_t> holds_;         // The same, by order id.
  std::map<std::string, StoredResponse> responses_;  // By idempotency key.
};

}  // namespace bookstore::payment
