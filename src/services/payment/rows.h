#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/calls.h"
#include "payment/provider.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// SQL access for Payments (payments.h) to the tables payment.participant (each order's two-phase
// commit state), payment.ledger (the outcome of each provider step) and payment.fence (the highest
// leader term received, used as fencing token). These functions block on the database and only load
// and store rows; the decisions are made in calls.h.

// Raises the highest fencing token to `fence` if it is lower and `cluster_id` is accepted, locks it
// and then the orders by id (the lock order of every call). Writes `step_results` to the ledger,
// then reads the orders' ledger entries and, if there are card `tokens`, their vault rows and the
// orders' key hashes. Returns DATA_LOSS if an order's row is corrupt.
absl::StatusOr<LockedRows> lock_rows(postgres::Transaction& transaction, int64_t fence,
                                     std::string_view cluster_id,
                                     const std::vector<std::string>& order_ids,
                                     const std::vector<std::string>& tokens,
                                     std::span<const StepResult> step_results);

// Writes `writes` and commits, with one statement each for inserts, updates and new ledger entries.
// Returns ABORTED, which makes postgres::in_transaction() retry, if a row was inserted or changed
// concurrently or a higher fencing token exists.
absl::Status write_and_commit(postgres::Transaction& transaction, int64_t fence,
                              const Writes& writes);

// Writes provider results that arrived after their call had returned. Ledger entries that already
// have an outcome are left unchanged.
absl::Status write_step_results(postgres::Pool& pool, std::span<const StepResult> step_results,
                                base::Deadline deadline);

// Commits the intents of provider calls that `reconcile` requests. Returns FAILED_PRECONDITION
// unless a reconciliation has fenced the executors.
absl::Status write_recovery_intents(postgres::Pool& pool, const std::vector<Intent>& intents,
                                    base::Deadline deadline);

}  // namespace bookstore::payment
