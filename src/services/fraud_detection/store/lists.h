#pragma once

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "contracts/methods.h"
#include "fraud_detection/counters.h"
#include "postgres/pool.h"

// The table fraud.list_entry, which holds the block list and the allow list.
namespace bookstore::fraud_detection::store {

// The limit for both lists together, without expired entries.
inline constexpr size_t kListEntriesMax = 10'000;

struct StoredEntry {
  contracts::fraud::ListEntry entry;  // `key_replaced` is not stored.
  SubjectKey key = kNoSubject;
  uint64_t key_id = 0;  // SubjectKeys::id() at the time of the entry.
};

// Stores an entry in place of any other entry of its subject, and returns it with its id and time
// of creation. Returns nullopt if the lists are full, NotFound if the entry names an order that has
// no assessment, and AlreadyExists if it would lift or shorten a block.
absl::StatusOr<std::optional<StoredEntry>> put_list_entry(postgres::Pool& pool,
                                                          const StoredEntry& added,
                                                          base::Deadline deadline);

// Deletes an entry, even a damaged one, and returns it, or nullopt if there is none.
absl::StatusOr<std::optional<StoredEntry>> remove_list_entry(postgres::Pool& pool, int64_t id,
                                                             base::Deadline deadline);

// Returns up to `limit` unexpired entries with an id below `before_id`, newest first. Damaged
// entries are included and marked.
absl::StatusOr<std::vector<StoredEntry>> read_list_entries(postgres::Pool& pool, int64_t before_id,
                                                           size_t limit, base::Deadline deadline);

}  // namespace bookstore::fraud_detection::store
