#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/calls.h"
#include "payment/provider.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// The SQL of payment.participant, payment.ledger and payment.fence: rows in, rows out; what they
// mean is decided in calls.h.

// Locks in the order that every call takes: fence, then orders by id. `facts` are written first.
absl::StatusOr<LockedRows> lock_rows(postgres::Transaction& transaction, int64_t fence,
                                     const std::vector<std::string>& order_ids,
                                     const std::vector<std::string>& tokens,
                                     std::span<const Fact> facts);

// Each kind of write is one statement for all orders of the call. State, fence and clock of a row
// are written together, and nothing when a higher fence is there. ABORTED, so that the transaction
// starts again, when a row was made or moved meanwhile.
absl::Status write_and_commit(postgres::Transaction& transaction, int64_t fence,
                              const Writes& writes);

// Writes facts that came after their call had been answered.
absl::Status write_facts(postgres::Pool& pool, std::span<const Fact> facts,
                         base::Deadline deadline);

}  // namespace bookstore::payment
