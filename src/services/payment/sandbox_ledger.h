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

// What the sandbox's own books are asked to do under a key. Left undone while a fault of its step
// is armed, unless `whatever_fault` says that the fault has been met.
struct SandboxCall {
  std::string_view step;  // authorise, capture, void, cancel or lookup
  std::string key;
  std::string authorisation;  // the key of the authorise that it belongs to
  base::Money amount = {};
  // A refusal, or empty for an approval of whatever amount. An end without one is judged by the
  // rules.
  std::optional<std::string> verdict = {};
  bool whatever_fault = false;
};

// The answer, and whether a fault is armed so that nothing was done.
struct SandboxDone {
  ProviderAnswer answer;
  bool armed = false;
};

// The sandbox's books: schema `sandbox`. Each call is durable when it is answered; calls that come
// together are one transaction. Any thread; blocks in the database.
class SandboxLedger {
 public:
  using Calls = std::span<const SandboxCall* const>;

  explicit SandboxLedger(postgres::Pool& pool);

  absl::StatusOr<SandboxDone> run(const SandboxCall& call, base::Deadline deadline);

 private:
  absl::StatusOr<std::vector<SandboxDone>> authorise(Calls calls, base::Deadline deadline);
  absl::StatusOr<std::vector<SandboxDone>> end(Calls calls, base::Deadline deadline);
  static absl::StatusOr<std::vector<SandboxDone>> commit(postgres::Batch& batch, Calls calls,
                                                         base::Deadline deadline);

  postgres::Pool& pool_;
  postgres::Combiner<SandboxCall, SandboxDone> authorisations_;
  postgres::Combiner<SandboxCall, SandboxDone> ends_;  // captures and voids
};

}  // namespace bookstore::payment
