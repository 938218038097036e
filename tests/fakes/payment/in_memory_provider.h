#pragma once

#include <map>
#include <string>

#include "payment/provider.h"

namespace bookstore::payment {

// In-memory version of SandboxProvider, the simulated payment provider, for simulators and tests;
// src/services/payment/sequences_test.cc compares their ledgers key by key. Every `key` is an
// idempotency key of the form ORDER_ID:STEP, and `authorisation` is the key that was passed to
// authorise(). Of the test cards, it supports the public numbers that are declined at
// authorisation, the declined capture and the unresponsive provider. tokenise() returns
// UNIMPLEMENTED. Not thread-safe.
class InMemoryProvider final : public Provider {
 public:
  struct Operation {
    Outcome outcome = Outcome::kUnknown;
    std::string reason;  // Decline code, or empty.
    base::Money amount;
    bool closed = false;         // True once cancel() was called for the key.
    std::string provider_token;  // Set for authorisations only.
  };
  // Numbers of approved operations for one order, across all keys.
  struct Effects {
    int authorised = 0, captured = 0, voided = 0;
  };

  absl::StatusOr<TokeniseResponse> tokenise(const Card& card, std::string_view cvc,
                                            base::Deadline deadline) override;
  absl::StatusOr<ProviderResponse> authorise(const std::string& provider_token,
                                             const base::Money& amount, const std::string& key,
                                             const std::string& key_hash,
                                             base::Deadline deadline) override;
  absl::StatusOr<ProviderResponse> capture(const std::string& authorisation,
                                           const base::Money& amount, const std::string& key,
                                           base::Deadline deadline) override;
  absl::StatusOr<ProviderResponse> void_authorisation(const std::string& authorisation,
                                                      const std::string& key,
                                                      base::Deadline deadline) override;
  absl::StatusOr<ProviderResponse> lookup(const std::string& key, base::Deadline deadline) override;
  absl::StatusOr<ProviderResponse> cancel(const std::string& key, base::Deadline deadline) override;

  // Ends the outage for the cards that make the provider unresponsive.
  void end_outage() { outage_ended_ = true; }
  const std::map<std::string, Operation>& operations() const { return operations_; }
  Effects effects_of(const std::string& order_id) const;

 private:
  ProviderResponse response_for(const std::string& key) const;
  ProviderResponse capture_or_void(const std::string& authorisation, const base::Money& amount,
                                   const std::string& key, int Effects::*effect);

  std::map<std::string, Operation> operations_;  // By idempotency key.
  std::map<std::string, Effects> effects_;       // By order id.
  std::map<std::string, bool> ended_;  // By authorisation key: true once captured or voided.
  bool outage_ended_ = false;
};

}  // namespace bookstore::payment
