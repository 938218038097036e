#include "order_executor/storage/raft_storage.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "raft/codec.h"

namespace bookstore::order_executor {
namespace {

// Term and index of the bootstrap snapshot that all initial members share.
constexpr raft::EntryId kBootstrapEntry{1, 1};

constexpr char kUnknownTerm[] =
    "the order log is damaged and a hard state file is damaged or missing, so this member's term "
    "and vote are unknown";

Snapshot file_of(const raft::Snapshot& snapshot) {
  return {snapshot.last_included.index, snapshot.last_included.term, raft::encode(snapshot)};
}

std::optional<HardState> hard_state_of(const std::vector<raft::Message>& appends) {
  std::optional<HardState> newest;
  for (const raft::Message& append : appends) {
    if (append.term != 0) newest = HardState{append.term, append.vote, append.commit};
  }
  return newest;
}

// Returns true if the write contains a snapshot or a configuration change. This is conservative: it
// does not check whether a peer is actually added.
bool may_add_peers(const RaftStorage::Write& write) {
  return std::any_of(write.appends.begin(), write.appends.end(), [](const raft::Message& append) {
    return append.snapshot != nullptr ||
           std::any_of(append.entries.begin(), append.entries.end(),
                       [](const raft::Entry& entry) { return entry.is_conf_change(); });
  });
}

}  // namespace

absl::Status RaftStorage::bootstrap(Disk& disk, const raft::ConfState& config,
                                    std::string_view state) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  if (!names.empty()) {
    return absl::FailedPreconditionError("the directory of the order log is not empty");
  }
  return SnapshotStore(disk).save(file_of({kBootstrapEntry, config, raft::Payload(state)}));
}

absl::StatusOr<std::unique_ptr<RaftStorage>> RaftStorage::open(Disk& disk, const Options& options,
                                                               std::vector<std::string>& notes) {
  std::unique_ptr<RaftStorage> log(new RaftStorage(disk, options));
  absl::Status recovered = log->recover(notes);
  if (recovered.ok()) return log;
  if (!absl::IsDataLoss(recovered)) return recovered;
  // The advice is the same for a single-member log, because its cluster may have grown since.
  return absl::DataLossError(absl::StrCat(recovered.message(), "; ", kRejoinAdvice));
}

absl::Status RaftStorage::recover(std::vector<std::string>& notes) {
  BOOKSTORE_ASSIGN_OR_RETURN(hard_state_store_, HardStateStore::open(disk_));
  BOOKSTORE_RETURN_IF_ERROR(load_snapshot(notes));
  chunks_ = partial_.load();
  if (!chunks_.empty() && chunks_.front().last_entry.index <= memory_.last_index()) {
    partial_.remove();
    chunks_.clear();
  }
  return open_log(notes);
}

absl::Status RaftStorage::load_snapshot(std::vector<std::string>& notes) {
  BOOKSTORE_ASSIGN_OR_RETURN(const SnapshotStore::Loaded loaded, snapshots_.load());
  if (!loaded.newest && !loaded.damaged.empty() && single_member()) {
    return absl::DataLossError(
        "the order log has no readable snapshot, so accepted orders are missing");
  }
  for (const std::string& name : loaded.damaged) {
    notes.push_back(absl::StrCat("the snapshot ", name, " is damaged and was quarantined"));
  }
  BOOKSTORE_RETURN_IF_ERROR(snapshots_.quarantine(loaded.damaged));
  if (!loaded.newest) return absl::OkStatus();
  auto snapshot = raft::decode_snapshot(loaded.newest->state);
  if (!snapshot || !snapshot->valid() || snapshot->last_included.index != loaded.newest->index) {
    return absl::DataLossError(
        absl::StrCat("the snapshot ", snapshot_name(loaded.newest->index),
                     " has a valid checksum, but this version cannot decode it"));
  }
  const bool installed = memory_.install(std::make_shared<raft::Snapshot>(std::move(*snapshot)));
  BOOKSTORE_CHECK(installed, "cannot install a snapshot into empty storage");
  return absl::OkStatus();
}

absl::Status RaftStorage::clear_single_member() {
  HardStateStore::StoredState stored = hard_state_store_->stored();
  if (!std::exchange(stored.single_member, false)) return absl::OkStatus();
  return hard_state_store_->save_to_both(stored);
}

absl::Status RaftStorage::record_loss(raft::Index after) {
  if (hard_state_store_->may_be_outdated()) return absl::DataLossError(kUnknownTerm);
  HardStateStore::StoredState stored = hard_state_store_->stored();
  // If an earlier loss has not been repaired yet, keep the lower index.
  stored.lost_after = std::min(stored.lost_after.value_or(after), after);
  return hard_state_store_->save(stored);
}

absl::Status RaftStorage::open_log(std::vector<std::string>& notes) {
  const HardStateStore::StoredState stored = hard_state_store_->stored();
  Wal::Options options;
  options.segment_size = options_.segment_size;
  options.snapshot_index = memory_.last_index();
  options.snapshot_term = *memory_.term(memory_.last_index());
  options.keep_reserve = true;
  // A new member starts from the bootstrap snapshot, or from nothing with its whole log to repair.
  options.is_new = stored.term == 0 ? options.snapshot_index <= kBootstrapEntry.index
                                    : options.snapshot_index == 0 && stored.lost_after == 0u;
  options.newest = stored.newest_segment;
  if (options.newest.number == 0 && !options.is_new) options.newest.number = 1;
  options.hard_state_missing = stored.term == 0 && hard_state_store_->may_be_outdated();
  if (!single_member() && !options.hard_state_missing) {
    options.on_loss = [this](raft::Index after) { return record_loss(after); };
  }
  const auto replay = [this](const LogEntry& record) {
    raft::Entry entry{record.term, record.index, record.kind, raft::Payload(record.payload)};
    memory_.append({&entry, 1});
  };
  Wal::Recovered recovered;
  BOOKSTORE_ASSIGN_OR_RETURN(wal_, Wal::open(disk_, options, replay, recovered));
  notes.insert(notes.end(), recovered.notes.begin(), recovered.notes.end());
  if (options.hard_state_missing && recovered.suspect_copies > 0) {
    return absl::DataLossError(kUnknownTerm);
  }
  BOOKSTORE_RETURN_IF_ERROR(connect_to_snapshot(recovered));
  if (memory_.last_index() > wal_->last_index()) memory_.truncate_to(wal_->last_index());
  return reconcile(recovered, stored.term == 0 ? infer_stored_state(recovered, notes)
                                               : hard_state_store_->stored());
}

// Derives the contents of HardStateStore from the log, on the first start in this directory or
// after the loss of its files.
HardStateStore::StoredState RaftStorage::infer_stored_state(const Wal::Recovered& recovered,
                                                            std::vector<std::string>& notes) const {
  HardStateStore::StoredState stored = hard_state_store_->stored();
  const raft::Snapshot& snapshot = *memory_.snapshot();
  std::vector<raft::Entry> entries;
  if (memory_.last_index() >= memory_.first_index()) {
    (void)memory_.read(memory_.first_index(), memory_.last_index() + 1, raft::kNoLimit, &entries);
  }
  stored.single_member =
      snapshot.config.voters.size() == 1 &&
      snapshot.config == raft::ConfState{.voters = {snapshot.config.voters[0]}} &&
      std::ranges::none_of(entries, &raft::Entry::is_conf_change);
  // The term is stored before any entry, so the files were lost, and with them any record of an
  // unfinished repair or of later segments.
  if (!stored.single_member && !entries.empty() && !stored.lost_after) {
    stored.lost_after =
        std::clamp(recovered.hard_state.commit, snapshot.last_included.index, memory_.last_index());
    notes.push_back(absl::StrCat("the hard state files are missing; entries after ",
                                 *stored.lost_after, " must be confirmed by the other members"));
  }
  return stored;
}

// After a loss, the entries beyond the snapshot may be stale: the lost records may have overwritten
// them. Discard them unless the recovered commit index has reached the snapshot.
absl::Status RaftStorage::connect_to_snapshot(const Wal::Recovered& recovered) {
  const raft::EntryId snapshot = memory_.snapshot()->last_included;
  if (!hard_state_store_->stored().lost_after || recovered.hard_state.commit >= snapshot.index) {
    return absl::OkStatus();
  }
  return wal_->append({std::nullopt, snapshot, {}});
}

// Merges the hard state from the WAL with the copy in HardStateStore.
absl::Status RaftStorage::reconcile(const Wal::Recovered& recovered,
                                    HardStateStore::StoredState stored) {
  HardState state = recovered.hard_state;
  if (stored.term > state.term || (stored.term == state.term && state.vote == raft::kNoNode)) {
    state.term = stored.term;
    state.vote = stored.vote;
  }
  // The term is never below that of an entry. Only the bootstrap snapshot precedes its term.
  const raft::Term last_term = *memory_.term(memory_.last_index());
  if (last_term > std::max(state.term, kBootstrapEntry.term)) {
    state.term = last_term;
    state.vote = raft::kNoNode;
  }
  if (std::max(state.term, stored.lost_after.value_or(0)) > raft::kCounterMax) {
    return absl::DataLossError("the hard state of the order log is out of range");
  }
  // A truncated batch may have started a term that participants have received as a fence.
  // HardStateStore has that term unless a file was missing or corrupt; in that case, skip one term
  // for each such batch.
  if (single_member() && recovered.suspect_copies > 0 && hard_state_store_->may_be_outdated()) {
    state.term += recovered.suspect_copies;
    state.vote = raft::kNoNode;
  }
  // The commit index may point into the lost entries. It advances again when they are repaired.
  state.commit = std::clamp(state.commit, memory_.first_index() - 1, memory_.last_index());
  lost_after_ = stored.lost_after;
  memory_.set_hard_state({state.term, state.vote, state.commit});
  stored.term = state.term;
  stored.vote = state.vote;
  stored.newest_segment = wal_->newest();
  return hard_state_store_->save_to_both(stored);
}

absl::Status RaftStorage::record_newest_segment() {
  HardStateStore::StoredState stored = hard_state_store_->stored();
  if (stored.newest_segment == wal_->newest()) return absl::OkStatus();
  stored.newest_segment = wal_->newest();
  return hard_state_store_->save_to_both(stored);
}

absl::Status RaftStorage::save_hard_state(const Write& write,
                                          const std::optional<HardState>& hard_state) {
  if (may_add_peers(write)) BOOKSTORE_RETURN_IF_ERROR(clear_single_member());
  HardStateStore::StoredState stored = hard_state_store_->stored();
  if (hard_state) {
    stored.term = hard_state->term;
    stored.vote = hard_state->vote;
  }
  if (write.repaired) stored.lost_after.reset();
  return stored == hard_state_store_->stored() ? absl::OkStatus() : hard_state_store_->save(stored);
}

bool RaftStorage::Write::syncs_log() const {
  return std::ranges::any_of(appends, [](const raft::Message& append) {
    return append.term != 0 || append.snapshot != nullptr || !append.entries.empty();
  });
}

absl::Status RaftStorage::write(const Write& write) {
  for (const SnapshotChunk& chunk : write.chunks) partial_.add(chunk);
  Wal::Batch batch;
  batch.hard_state = hard_state_of(write.appends);
  // Save the hard state first, so that the WAL never has a newer term or vote than HardStateStore.
  BOOKSTORE_RETURN_IF_ERROR(save_hard_state(write, batch.hard_state));
  std::vector<Wal::EntryView> views;
  for (const raft::Message& append : write.appends) {
    for (const raft::Entry& entry : append.entries) {
      views.push_back({entry.term, entry.index, entry.kind, entry.data.bytes()});
    }
  }
  batch.entries = views;
  if (!write.appends.empty() && write.appends.front().snapshot != nullptr) {
    const raft::Snapshot& snapshot = *write.appends.front().snapshot;
    // The snapshot must be durable before the WAL refers to it.
    BOOKSTORE_RETURN_IF_ERROR(snapshots_.save(file_of(snapshot)));
    partial_.remove();
    batch.restart = snapshot.last_included;
  }
  if (write.syncs_log()) {
    BOOKSTORE_RETURN_IF_ERROR(wal_->append(batch));
    BOOKSTORE_RETURN_IF_ERROR(record_newest_segment());
  }
  if (write.try_reserve) wal_->restore_reserve();
  return write.prune_to == 0 ? absl::OkStatus() : prune(write.prune_to);
}

absl::Status RaftStorage::prune(raft::Index to) {
  const std::vector<std::string> segments = wal_->segments_up_to(to);
  BOOKSTORE_RETURN_IF_ERROR(snapshots_.prune(segments));
  wal_->forget_segments(segments);
  wal_->restore_reserve();
  return absl::OkStatus();
}

void RaftStorage::written(const Write& write) {
  for (const raft::Message& append : write.appends) {
    if (append.term != 0) memory_.set_hard_state({append.term, append.vote, append.commit});
    if (append.snapshot != nullptr) (void)memory_.install(append.snapshot);
    memory_.append(append.entries);
  }
  if (write.repaired) lost_after_.reset();
}

absl::Status RaftStorage::save(const raft::Snapshot& snapshot) {
  return snapshots_.save(file_of(snapshot));
}

raft::Index RaftStorage::saved(const raft::SnapshotPtr& snapshot) {
  const raft::Index before = memory_.snapshot()->last_included.index;
  if (snapshot->last_included.index <= before)
    return 0;  // A newer snapshot has arrived from the leader.
  memory_.set_snapshot(snapshot);
  if (snapshot->last_included.index > options_.retained_entries) {
    (void)memory_.compact(snapshot->last_included.index - options_.retained_entries);
  }
  return before;
}

}  // namespace bookstore::order_executor
