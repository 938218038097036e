#pragma once

#include "absl/status/statusor.h"
#include "postgres/pool.h"

namespace bookstore::outbox {

enum class RetentionRule {
  // Deletes changes, except for the newest one whose period has ended. A consumer that has read
  // everything therefore keeps a valid cursor, and positions are never reused.
  kChanges,
  kMessages,  // Deletes messages that are not pending.
};

// Deletes up to `rows_max` of the oldest rows that are older than `period_ms`, and returns their
// number. Blocks on the database. Thread-safe.
absl::StatusOr<size_t> apply_retention(postgres::Pool& pool, RetentionRule rule,
                                       base::DurationMs period_ms, size_t rows_max,
                                       base::Deadline deadline);

}  // namespace bookstore::outbox
