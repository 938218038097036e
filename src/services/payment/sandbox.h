#pragma once

#include <string>

#include "base/random.h"
#include "payment/provider.h"
#include "payment/sandbox_faults.h"
#include "payment/sandbox_ledger.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// The provider for demonstrations and tests: deterministic verdicts (sandbox_rules.h), books of
// its own (sandbox_ledger.h) on connections of its own, so that what it did survives the death of
// the process that asked. Misbehaves as the rows of
// sandbox.fault say (README.md); a fault that takes time blocks the calling thread. Any thread.
class SandboxProvider final : public Provider {
 public:
  // `pool` must not be the one of payment's own rows; both outlive the provider.
  SandboxProvider(postgres::Pool& pool, base::Random& random)
      : pool_(pool), random_(random), faults_(pool), ledger_(pool) {}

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

 private:
  absl::StatusOr<ProviderAnswer> perform(SandboxCall call, base::Deadline deadline);
  absl::StatusOr<ProviderAnswer> misbehave(const MetFault& fault, SandboxCall call,
                                           base::Deadline deadline);

  postgres::Pool& pool_;
  base::Random& random_;
  SandboxFaults faults_;
  SandboxLedger ledger_;
};

}  // namespace bookstore::payment
