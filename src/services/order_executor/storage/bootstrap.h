#pragma once

#include "absl/status/status.h"
#include "order_executor/replication/raft_driver.h"
#include "order_executor/state_machine/order_state_machine.h"

namespace bookstore::order_executor {

// These functions prepare a data directory. None is thread-safe.

// Writes the first snapshot, at `first`, of a cluster whose only voter is `config.raft.id`. The
// directory must hold no log, and must be emptied again after a crash.
absl::Status bootstrap_first_member(Disk& disk, const RaftDriver::Config& config,
                                    raft::EntryId first, const OrderStateMachine& state);

// Prepares a directory without a log for a member that a leader has admitted in `term`. The member
// then rejects earlier leaders, and does not vote until it has the leader's whole log.
absl::Status bootstrap_learner(Disk& disk, raft::Term term);

// Bootstraps a cluster that has no database, for benchmarks and tests. Its voters are `voters`, or
// only `config.raft.id`. Does nothing if the directory holds data, and can be repeated after a
// crash. Returns the errors of check_data_directory().
absl::Status bootstrap_if_empty(Disk& disk, const RaftDriver::Config& config,
                                std::vector<raft::NodeId> voters = {});

// Returns FailedPrecondition if the directory has an unsupported format, or the error from reading
// the snapshots or the log.
absl::Status check_data_directory(Disk& disk, const RaftDriver::Config& config);

}  // namespace bookstore::order_executor
