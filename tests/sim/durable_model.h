#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "order_executor/storage/raft_storage.h"
#include "raft/log/storage.h"

namespace bookstore::sim {

// A reference model of the data that one node's disk has acknowledged: the hard state and the term
// of each log entry. The simulator keeps it across crashes and compares it with the state that a
// restart recovers.
class DurableModel {
 public:
  // Replaces the model with the contents of `storage`.
  void load(const raft::Storage& storage);
  // Applies a write that the disk has acknowledged.
  void write(const order_executor::RaftStorage::Write& write);
  // Drops the entries up to and including `to`.
  void compact(raft::Index to);
  // Records that corruption has reduced the log to `found`. The previous contents stay visible to
  // contains(), because other nodes still rely on their acknowledgement.
  void mark_corrupted(DurableModel found);
  bool is_corrupted() const { return before_corruption_ != nullptr; }

  const raft::HardState& hard_state() const { return hard_; }
  raft::Index last() const { return snapshot_id_.index + terms_.size(); }
  // Returns the highest index that existed at any point during the last write, even if the same
  // write replaced that entry. The acknowledgement of such an entry to an earlier leader is sent
  // only after this write.
  raft::Index peak_index() const { return peak_index_; }
  // Returns true if the entry is in the log, is covered by the snapshot, or was present before the
  // log was corrupted.
  bool contains(raft::EntryId id) const;
  std::optional<raft::Term> term(raft::Index index) const;

  // Describes the first item of this model, up to and including entry `until`, that `found` lacks.
  // Returns an empty string if nothing is missing. A snapshot is often the only proof that its
  // entries are committed, so `needs_commit` must be false if the snapshot was corrupted.
  std::string missing_in(const DurableModel& found, raft::Index until, bool needs_commit) const;

 private:
  raft::HardState hard_;
  raft::EntryId snapshot_id_;
  std::vector<raft::Term> terms_;
  raft::Index peak_index_ = 0;
  std::shared_ptr<const DurableModel> before_corruption_;  // The model before the corruption.
};

}  // namespace bookstore::sim
