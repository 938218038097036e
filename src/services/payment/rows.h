#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/calls.h"
#include "payment/ledger_check.h"
#include "payment/provider.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// SQL access for Payments (payments.h) to the tables payment.participant (each order's two-phase
// commit state), payment.ledger (the outcome of each provider step) and payment.fencing_token (the
// highest leader term received, used as fencing token). These functions block on the database and
// only load and store rows; the decisions are made in calls.h.

// The coordinator that makes a call.
struct Caller {
  uint64_t fence;
  std::string_view cluster_id;
};
// The rows that a transaction reads, and the provider results that it first writes to the ledger.
struct RowSelection {
  std::vector<std::string> order_ids = {}, tokens = {};
  std::span<const StepResult> step_results = {};
  // If true, a damaged order is in LockedRows::damaged and does not fail the transaction.
  bool skips_damaged = false;
};

// Runs the transactions on the orders' rows. Thread-safe.
class RowStore {
 public:
  // `provider` is the configured one. `ledger_check` may be null. It and `pool` must outlive this
  // object.
  RowStore(postgres::Pool& pool, selling::PaymentProvider provider, LedgerCheck* ledger_check)
      : pool_(pool), provider_(provider), ledger_check_(ledger_check) {}

  // Raises the highest fencing token to the caller's if it is lower and the caller's cluster is
  // accepted, locks it and then the orders by id (the lock order of every call). Then calls
  // `decide_writes`, more than once after a conflict, and commits its writes. Without a `caller`,
  // the transaction is not fenced. Returns DATA_LOSS if a row is corrupt, and UNAVAILABLE while the
  // ledger check does not pass.
  absl::Status transact(const std::optional<Caller>& caller, const RowSelection& rows,
                        base::Deadline deadline,
                        const std::function<void(LockedRows&, Writes&)>& decide_writes) const;

 private:
  postgres::Pool& pool_;
  const selling::PaymentProvider provider_;
  LedgerCheck* const ledger_check_;
};

// Writes provider results that arrived after their call had returned. Ledger entries that already
// have an outcome are left unchanged.
absl::Status write_step_results(postgres::Pool& pool, std::span<const StepResult> step_results,
                                base::Deadline deadline);

// Returns FAILED_PRECONDITION unless a reconciliation has fenced the executors.
absl::Status require_reconciliation(postgres::Pool& pool, base::Deadline deadline);

}  // namespace bookstore::payment
