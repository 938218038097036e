#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "contracts/methods.h"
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
// provider's, no fencing token (the number by which inventory and payment reject a former
// executor leader) has decreased, no lost order is unresolved, the executor's log has every
// unfinished order, and checkout is open. Shipments and refunds must agree with their order, the
// stock and the provider (refund_queries.h). A refund that is still owed is only counted.
struct AuditReport {
  int64_t violations = 0;                 // total, including those not in `findings`
  std::vector<AuditFinding> findings;     // limited per query; see the constants below
  std::map<std::string, int64_t> counts;  // totals by label, e.g. `orders completed`
  std::vector<std::string> not_checked;   // the checks that could not run, each with its cause
  // The provider whose ledger was compared; empty if it could not be read. Payments of other
  // providers, and those before `provider_since_ms`, were compared only within the database.
  std::string provider;
  base::WallMs provider_since_ms = 0;

  bool ok() const { return violations == 0 && not_checked.empty(); }
  // Returns the number of violations, then one line per finding and count. Failing tests print it.
  std::string to_string() const;
  json::Object to_json() const;

  static constexpr int64_t kFindingsMax = 100;
  // The limit for orders that a disaster has lost, each of which an operator must handle.
  static constexpr int64_t kLostOrdersMax = 100'000;
};

// With kIdle, an in-flight order (submitting, accepted or executing) is itself a violation. With
// kUnderLoad it is not, and all other invariants still apply.
enum class AuditMode { kIdle, kUnderLoad };

// The result of reading the order executor.
struct ExecutorFindings {
  std::string closed_reason;  // empty if checkout is open
  // The given orders that are not in the leader's log, or the reason why that is unknown.
  absl::StatusOr<std::set<std::string>> missing_orders;
};

// The audit's inputs from outside the database.
struct AuditSources {
  using OnPage =
      std::function<absl::Status(const contracts::payment::ListProviderOperationsReply&)>;
  // Passes the provider's ledger to its argument (see provider_ledger.h). If unset, the audit reads
  // the sandbox's ledger in the audited database, which suits a platform that the caller started.
  std::function<absl::Status(const OnPage&)> read_provider = {};
  // Looks up the given unfinished orders in the executor. If unset, the executor is not audited.
  std::function<ExecutorFindings(std::set<std::string>)> read_executor = {};
};

// Runs the audit on one snapshot of the database, as its owner. `accepted` lists order ids for
// which a client received 202 and whose payment method, if any, the provider approves; each must be
// audited, exist, be past the states `received` and `awaiting_payment`, and not be rejected, except
// for a raw card's order in manual review. Returns an error only if a query fails; a source that
// fails is listed in `not_checked`. Unless `first_order_id` is empty, it skips the stock totals and
// reads only the orders with that id or a greater one, and all lost and unfinished orders.
// The search for damaged orders (damaged_orders.h) comes last, and may continue after `deadline`.
absl::StatusOr<AuditReport> audit(postgres::Pool& pool, base::Deadline deadline,
                                  const std::vector<std::string>& accepted = {},
                                  AuditMode mode = AuditMode::kIdle,
                                  const AuditSources& sources = {},
                                  const std::string& first_order_id = "");

// Blocks until no order is being authorised, submitting, accepted or executing, no order of
// `accepted` awaits its payment, and no refund sync is due. Returns DeadlineExceeded with the
// remaining counts, or the error of a failed query.
absl::Status wait_until_idle(postgres::Pool& pool, base::Deadline deadline,
                             const std::vector<std::string>& accepted = {});

}  // namespace bookstore::cli
