#pragma once

#include "absl/status/status.h"
#include "order_executor/replication/raft_driver.h"

namespace bookstore::order_executor {

// Bootstraps a single-member cluster in a data directory that holds no data yet: writes the initial
// snapshot, whose only voter is `config.raft.id`. Does nothing if the directory holds data. Can be
// repeated after a crash. Returns the errors of check_data_directory(). Not thread-safe.
absl::Status bootstrap_if_empty(Disk& disk, const RaftDriver::Config& config);

// Checks the format of a data directory without bootstrapping it, for a member that joins an
// existing cluster. Returns FailedPrecondition if the format is unsupported, or the error from
// reading the snapshots or the log. Not thread-safe.
absl::Status check_data_directory(Disk& disk, const RaftDriver::Config& config);

}  // namespace bookstore::order_executor
