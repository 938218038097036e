#pragma once

#include <string>
#include <vector>

#include "base/random.h"
#include "payment/provider.h"
#include "payment/sandbox_faults.h"
#include "payment/sandbox_ledger.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// SandboxProvider is a simulated payment provider for demos and tests. It approves or declines
// cards deterministically (sandbox_rules.h). It keeps its own ledger (sandbox_ledger.h) on separate
// connections, so that its operations survive a crash of the caller as a real provider's would.
//
// Injects the faults listed in the table sandbox.fault (see README.md in this folder). A fault with
// a delay blocks the calling thread. Thread-safe.
class SandboxProvider final : public Provider, public ProviderLedger {
 public:
  // `pool` must not be the pool that Payments uses. `pool` and `random` must outlive the provider.
  SandboxProvider(postgres::Pool& pool, base::Random& random)
      : pool_(pool), random_(random), faults_(pool), ledger_(pool) {}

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

  // These return FAILED_PRECONDITION if the sandbox's database lacks the current schema.
  absl::StatusOr<std::vector<ProviderOperation>> newest_operations(
      size_t limit, base::Deadline deadline) override;
  // Returns the operations and refunds whose keys follow `page_token`, in the order of their keys.
  absl::StatusOr<ProviderOperationPage> list_operations(const std::string& page_token, size_t limit,
                                                        base::Deadline deadline) override;

 private:
  absl::StatusOr<ProviderResponse> perform(SandboxCall call, base::Deadline deadline);
  absl::StatusOr<ProviderResponse> inject_fault(const TriggeredFault& fault, SandboxCall call,
                                                base::Deadline deadline);

  postgres::Pool& pool_;
  base::Random& random_;
  SandboxFaults faults_;
  SandboxLedger ledger_;
};

}  // namespace bookstore::payment
