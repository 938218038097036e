#pragma once

#include <optional>
#include <span>
#include <vector>

#include "absl/status/statusor.h"
#include "outbox/message.h"
#include "postgres/pool.h"

// The workers' side of the message table. A worker leases a destination, not a message, so a
// message is written only once per attempt. All functions block on the database, are thread-safe
// and may run in several processes at once.
namespace bookstore::outbox {

inline constexpr base::DurationMs kDestinationLeaseMs = 10'000;
inline constexpr size_t kLeaseBatchMessages = 100;

struct Backlog {
  Destination destination;
  // Both are empty if no message is pending. The first is 0 if a lease would succeed now.
  std::optional<base::DurationMs> due_in_ms;
  std::optional<base::DurationMs> oldest_ms;  // The largest Message::queued_ms.
};
struct QueueState {
  std::optional<base::DurationMs> undispatched_ms;  // The age of the first undispatched change.
  std::vector<Backlog> backlogs;                    // One for every destination.
};
absl::StatusOr<QueueState> read_queue_state(postgres::Pool& pool, base::Deadline deadline);

struct LeasedBatch {
  Destination destination;
  int64_t lease = 0;
  std::vector<Message> messages;  // Up to kLeaseBatchMessages, in the order of sending.
};
// Returns nullopt if the destination is leased, paused or deleted, or has no message that is due.
// A restore drill never gets a lease.
absl::StatusOr<std::optional<LeasedBatch>> lease_batch(postgres::Pool& pool, int64_t destination_id,
                                                       base::Deadline deadline);
// Returns false if another worker has leased the destination since, or it was deleted.
absl::StatusOr<bool> renew_lease(postgres::Pool& pool, const LeasedBatch& batch,
                                 base::Deadline deadline);

// Stores `attempts`, which belong to the first messages of `batch`, and releases the lease. Pauses
// the destination if the last attempt requires it. During an outage, also fails other messages
// whose retry budget has ended. Returns the number of messages that have failed.
absl::StatusOr<size_t> finish_batch(postgres::Pool& pool, const LeasedBatch& batch,
                                    std::span<const Attempt> attempts, base::Deadline deadline);

}  // namespace bookstore::outbox
