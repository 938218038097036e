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

absl::Status save_first_snapshot(Disk& disk, raft::EntryId first, std::vector<raft::NodeId> voters,
                                 const OrderStateMachine& state) {
  const raft::Snapshot snapshot{.last_included = first,
                                .config = {.voters = std::move(voters)},
                                .data = raft::Payload(state.encode())};
  return SnapshotStore(disk).save({first.index, first.term, raft::encode(snapshot)});
}

absl::Status save_first_hard_state(Disk& disk, const HardStateStore::StoredState& state) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto store, HardStateStore::open(disk));
  return store->save(state);
}

}  // namespace

absl::Status bootstrap_first_member(Disk& disk, const RaftDriver::Config& config,
                                    raft::EntryId first, const OrderStateMachine& state) {
  BOOKSTORE_RETURN_IF_ERROR(save_first_snapshot(disk, first, {config.raft.id}, state));
  const Wal::Options options{.segment_size = config.log.segment_size,
                             .snapshot_index = first.index,
                             .snapshot_term = first.term,
                             .is_new = true};
  Wal::Recovered empty;
  BOOKSTORE_RETURN_IF_ERROR(Wal::open(
                                disk, options, [](const LogEntry&) {}, empty)
                                .status());
  return save_first_hard_state(disk, {.term = first.term, .single_member = true});
}

absl::Status bootstrap_learner(Disk& disk, raft::Term term) {
  return save_first_hard_state(disk, {.term = term, .lost_after = 0});
}

absl::Status bootstrap_if_empty(Disk& disk, const RaftDriver::Config& config,
                                std::vector<raft::NodeId> voters) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool bootstrapped, holds_data(disk, config));
  if (bootstrapped) return absl::OkStatus();
  if (voters.empty()) voters.push_back(config.raft.id);
  return save_first_snapshot(disk, {1, 1}, std::move(voters), OrderStateMachine());
}

absl::Status check_data_directory(Disk& disk, const RaftDriver::Config& config) {
  return holds_data(disk, config).status();
}

}  // namespace bookstore::order_executor
