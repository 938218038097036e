#pragma once

#include <optional>

#include "absl/status/status.h"
#include "order_executor/clock/cluster_clock.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// Stores the ClusterClock checkpoint in the file `time-mark` next to the log:
//   magic[8], version u32, boot id string, ahead u64, database ahead u64, checksum u64
// The checkpoint only improves accuracy after a restart, so load_clock_checkpoint() returns nullopt
// for a missing or corrupt file. save_clock_checkpoint() replaces the file atomically and durably.
std::optional<ClusterClock::Checkpoint> load_clock_checkpoint(Disk& disk);
absl::Status save_clock_checkpoint(Disk& disk, const ClusterClock::Checkpoint& checkpoint);

}  // namespace bookstore::order_executor
