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
  std::string invariant;  // short name of the invariant, e.g. `charged` or `held`
  std::string subject;    // order id, book id or idempotency key at the payment provider
  std::string expected;
  std::string found;
};

// Result of the consistency audit, which `./bookstore audit`, the benchmarks and the system tests
// run against the database. The invariants: no order is in flight (when idle), stock and holds
// (copies reserved for orders) add up, the payment provider's captures match the completed orders,
// no authorisation remains for an order that ended otherwise, the payment ledger matches the
// provider's, and no fencing token (the number by which inventory and payment reject a former
// executor leader) has decreased.
struct AuditReport {
  int64_t violations = 0;                 // total, including those not in `findings`
  std::vector<AuditFinding> findings;     // at most kFindingsMax per query
  std::map<std::string, int64_t> counts;  // totals by label, e.g. `orders completed`

  bool ok() const { return violations == 0; }
  // Returns the number of violations, then one line per finding and count. Failing tests print it.
  std::string to_string() const;
  json::Object to_json() const;

  static constexpr int64_t kFindingsMax = 100;
};

// With kIdle, an in-flight order (submitting, accepted or executing) is itself a violation. With
// kUnderLoad it is not, and all other invariants still apply.
enum class AuditMode { kIdle, kUnderLoad };

// Runs the audit on one snapshot of the `published_*` SQL views, through which each service exposes
// its data. `accepted` lists order ids for which a client received 202; each must exist, be past
// the state `received`, and not be rejected unless it was in manual review. Returns an error only
// if a query fails.
absl::StatusOr<AuditReport> audit(postgres::Pool& pool, base::Deadline deadline,
                                  const std::vector<std::string>& accepted = {},
                                  AuditMode mode = AuditMode::kIdle);

// Blocks until no order is submitting, accepted or executing. Returns DeadlineExceeded with the
// remaining counts, or the error of a failed query.
absl::Status wait_until_idle(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::cli
