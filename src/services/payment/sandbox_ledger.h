#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/money.h"
#include "payment/provider.h"
#include "postgres/combiner.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// The durable record of the authorisations, captures and voids of the simulated payment provider
// (sandbox.h). It makes each operation idempotent by key.

// One ledger operation. It is skipped while an injected fault (sandbox_faults.h) is armed for its
// step, unless `ignore_faults` is set.
struct SandboxCall {
  std::string_view step;  // One of authorise, capture, void, cancel and lookup.
  // Idempotency key.
  std::string key;
  std::string authorisation;  // Key of the authorisation that the call belongs to.
  base::Money amount = {};
  // Forces the outcome: a decline code, or an empty string to approve any amount. Required for an
  // authorisation. If it is unset, a capture or void is validated against its authorisation.
  std::optional<std::string> decline_code = {};
  bool ignore_faults = false;
  std::string key_hash = {};  // Stored with an authorisation.
};

// The result of a SandboxCall.
struct SandboxResult {
  ProviderResponse response;
  // True if a fault is armed for the call's step. Unless `ignore_faults` was set, the call had no
  // effect.
  bool armed = false;
};

// Stores the sandbox's operations in the schema `sandbox`. Concurrent authorisations share a
// transaction, as do concurrent captures and voids. Thread-safe.
class SandboxLedger {
 public:
  using Calls = std::span<const SandboxCall* const>;

  // `pool` must outlive the ledger.
  explicit SandboxLedger(postgres::Pool& pool);

  // Executes `call` at most once per key and returns the key's outcome after it has been committed.
  // Blocks on the database.
  absl::StatusOr<SandboxResult> run(const SandboxCall& call, base::Deadline deadline);

 private:
  absl::StatusOr<std::vector<SandboxResult>> authorise(Calls calls, base::Deadline deadline);
  absl::StatusOr<std::vector<SandboxResult>> capture_or_void(Calls calls, base::Deadline deadline);
  static absl::StatusOr<std::vector<SandboxResult>> commit(postgres::Batch& batch, Calls calls,
                                                           base::Deadline deadline);

  postgres::Pool& pool_;
  postgres::Combiner<SandboxCall, SandboxResult> authorisations_;
  postgres::Combiner<SandboxCall, SandboxResult> captures_and_voids_;
};

}  // namespace bookstore::payment
