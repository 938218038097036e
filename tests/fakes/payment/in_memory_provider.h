#pragma once

#include <map>
#include <string>

#include "payment/provider.h"

namespace bookstore::payment {

// In-memory version of SandboxProvider, for simulators and tests; payment/sequences_test.cc
// compares their ledgers key by key. Of the test cards, it supports the public numbers that are
// declined at authorisation, the declined capture and the unresponsive provider. tokenise() returns
// UNIMPLEMENTED. Not thread-safe.
class InMemoryProvider final : public Provider {
 public:
  struct Operation {
    Outcome outcome = Outcome::kUnknown;
    std::string reason;
    base::Money amount;
    bool closed = false;
    std::string provider_token;  // Set for authorisations only.
  };
  // Numbers of approved operations for one order, across all keys.
  struct Effects {
    int authorised = 0, captured = 0, voided = 0;
  };

  absl::StatusOr<TokeniseAnswer> tokenise(const Card& card, std::string_view cvc,
                                          base::Deadline deadline) override;
  absl::StatusOr<ProviderAnswer> authorise(const std::string& provider_token,
                                           const base::Money& amount, const std::string& key,
                                           base::Deadline deadline) override;
  absl::StatusOr<ProviderAnswer> capture(const std::string& authorisation,
                                         const base::Money& amount, const std::string& key,
                                         base::Deadline deadline) override;
  absl::StatusOr<ProviderAnswer> void_authorisation(const std::string& authorisation,
                                                    const std::string& key,
                                                    base::Deadline deadline) override;
  absl::StatusOr<ProviderAnswer> lookup(const std::string& key, base::Deadline deadline) override;
  absl::StatusOr<ProviderAnswer> cancel(const std::string& key, base::Deadline deadline) override;

  // Ends the outage for the cards that make the provider unresponsive.
  void end_silence() { silence_over_ = true; }
  const std::map<std::string, Operation>& operations() const { return operations_; }
  Effects effects_of(const std::string& order_id) const;

 private:
  ProviderAnswer said_of(const std::string& key) const;
  ProviderAnswer end(const std::string& authorisation, const base::Money& amount,
                     const std::string& key, int Effects::*effect);

  std::map<std::string, Operation> operations_;  // By idempotency key.
  std::map<std::string, Effects> effects_;  // By order id.
  std::map<std::string, bool> ended_;  // By authorisation key: true once captured or voided.
  bool silence_over_ = false;
};

}  // namespace bookstore::payment
