#pragma once

#include <optional>

#include "absl/status/status.h"
#include "order_executor/clock/cluster_clock.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// Stores the ClusterClock checkpoint, the clock offsets from which a restarted executor computes
// how long it was down, in the file `clock-checkpoint` next to the Raft log:
//   magic[8], version u32, boot id string, ahead_ms u64, database_ahead_ms u64, checksum u64
// The checkpoint only improves accuracy after a restart, so load_clock_checkpoint() returns nullopt
// for a missing, unreadable or corrupt file. save_clock_checkpoint() replaces the file atomically
// and durably, or returns the disk's error. Both block on the disk.
std::optional<ClusterClock::Checkpoint> load_clock_checkpoint(Disk& disk);
absl::Status save_clock_checkpoint(Disk& disk, const ClusterClock::Checkpoint& checkpoint);

}  // namespace bookstore::order_executor
