#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "json/fwd.h"
#include "postgres/pool.h"

namespace bookstore::cli {

// One violation of an invariant.
struct AuditFinding {
  std::string name;     // the invariant: `captured`, `held`, `fence`, …
  std::string subject;  // the order, book or provider key
  std::string expected;
  std::string found;
};

// Result of the consistency audit, which `./bookstore audit`, the benchmarks and the system tests
// run against the database. The invariants: no order is in flight (when idle), stock and holds add
// up, the provider's captures match the completed orders, no authorisation remains for an order
// that ended otherwise, the payment ledger matches the provider's, and no fencing token has
// decreased.
struct AuditReport {
  int64_t violations = 0;                 // total, including those not in `findings`
  std::vector<AuditFinding> findings;     // at most kFindingsMax per query
  std::map<std::string, int64_t> counts;  // `orders completed`, `captures`, `copies held`, …

  bool ok() const { return violations == 0; }
  // Returns the number of violations, then one line per finding and count. Failing tests print it.
  std::string to_string() const;
  json::Object to_json() const;

  static constexpr int64_t kFindingsMax = 100;
};

// With kIdle, an in-flight order is itself a violation. With kUnderLoad it is not, and all other
// invariants still apply.
enum class AuditMode { kIdle, kUnderLoad };

// Runs the audit on one snapshot of the published views. `accepted` lists order ids for which a
// client received 202; each must exist and be final, in review or in need of attention. Returns an
// error only if a query fails.
absl::StatusOr<AuditReport> audit(postgres::Pool& pool, base::Deadline deadline,
                                  const std::vector<std::string>& accepted = {},
                                  AuditMode mode = AuditMode::kIdle);

// Blocks until no order is submitting, accepted or executing. At the deadline, returns
// DEADLINE_EXCEEDED with the remaining counts.
absl::Status wait_until_idle(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::cli
