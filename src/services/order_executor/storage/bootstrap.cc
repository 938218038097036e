#include "order_executor/storage/bootstrap.h"

#include <algorithm>

#include "base/status.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "order_executor/storage/hard_state_store.h"
#include "raft/codec.h"

namespace bookstore::order_executor {
namespace {

// Returns whether the directory has a hard state or a readable snapshot. Log entries without either
// are an unsupported format. An interrupted bootstrap can leave a log without entries.
absl::StatusOr<bool> holds_data(Disk& disk, const RaftDriver::Config& config) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool has_hard_state, HardStateStore::exists(disk));
  if (has_hard_state) return true;
  BOOKSTORE_ASSIGN_OR_RETURN(const SnapshotStore::Loaded snapshots, SnapshotStore(disk).load());
  if (snapshots.newest) return true;
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  if (std::ranges::none_of(names, [](const auto& name) { return bool(segment_number(name)); })) {
    return false;
  }
  const auto ignore_entry = [](const LogEntry&) {};
  Wal::Recovered log;
  BOOKSTORE_RETURN_IF_ERROR(
      Wal::open(disk, {.segment_size = config.log.segment_size}, ignore_entry, log).status());
  if (log.last_index == 0) return false;
  return absl::FailedPreconditionError(
      "the order log has an unsupported format: it has entries, but no snapshot and no hard state");
}

}  // namespace

absl::Status bootstrap_if_empty(Disk& disk, const RaftDriver::Config& config) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool bootstrapped, holds_data(disk, config));
  if (bootstrapped) return absl::OkStatus();
  const raft::Snapshot initial{.last_included = {1, 1},
                               .config = {.voters = {config.raft.id}},
                               .data = raft::Payload(OrderStateMachine().encode())};
  return SnapshotStore(disk).save(
      {initial.last_included.index, initial.last_included.term, raft::encode(initial)});
}

absl::Status check_data_directory(Disk& disk, const RaftDriver::Config& config) {
  return holds_data(disk, config).status();
}

}  // namespace bookstore::order_executor
