#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "order_executor/storage/hard_state_store.h"
#include "order_executor/storage/partial_snapshot.h"
#include "order_executor/storage/snapshot_store.h"
#include "order_executor/storage/wal.h"
#include "raft/log/memory_storage.h"

namespace bookstore::order_executor {

// The durable half of a member of a group: log, snapshots and promises on one disk, and in memory
// what the consensus core reads of them. Two threads may use it: the disk functions (write, save)
// on one, the rest on the core's; neither touches what the other does.
class GroupLog {
 public:
  struct Options {
    uint64_t segment_size = 16 << 20;
    // Entries that stay in memory behind a snapshot, for members that are a little behind.
    uint64_t kept_entries = 5'000;
  };

  // Makes an empty directory a founding member's: all founders must be given the same. The state is
  // the machine's before any entry. FailedPrecondition where there is a member already.
  static absl::Status found(Disk& disk, const raft::ConfState& config, std::string_view state);
  // A directory that was never founded is that of a member to be: it waits to be told the state.
  // DataLoss when what the member has promised the others cannot be known any more. Who is its
  // group's only member, and always was, has nobody to ask: its log is cut or refused as wal.h says
  // for one that is alone.
  static absl::StatusOr<std::unique_ptr<GroupLog>> open(Disk& disk, const Options& options,
                                                        std::vector<std::string>& notes);

  // What the core reads; its thread only.
  const raft::Storage& storage() const { return image_; }
  raft::SnapshotPtr newest_snapshot() const { return image_.snapshot(); }
  // What had arrived of a leader's snapshot before this start; once.
  std::vector<SnapshotChunk> take_pieces() { return std::exchange(pieces_, {}); }
  // What was acknowledged after this entry may not be here any more.
  const std::optional<raft::Index>& lost_after() const { return lost_after_; }

  // Messages to the core's storage thread, in order, made durable with one sync. At most the first
  // carries a snapshot.
  struct Write {
    std::vector<raft::Message> appends;
    // The loss that the core has learnt to be repaired is forgotten.
    bool repaired = false;
    // Segments and snapshots that are not needed from here back are removed; 0: none.
    raft::Index prune_to = 0;
    // Space for the log's reserve may be there again.
    bool try_reserve = false;
    // Of a leader's snapshot, as they arrived.
    std::vector<SnapshotChunk> pieces;
  };
  // On the disk's thread. The first error is final.
  absl::Status write(const Write& write);
  // On the core's, after that.
  void written(const Write& write);

  // A snapshot of our own. On a thread of its own; then saved() on the core's, which returns from
  // where back the log is needless now (Write::prune_to): the log reaches back to the snapshot
  // before this one, should this one be damaged one day.
  absl::Status save(const raft::Snapshot& snapshot);
  raft::Index saved(const raft::SnapshotPtr& snapshot);

  // Disk's thread.
  const Wal& wal() const { return *wal_; }

 private:
  GroupLog(Disk& disk, const Options& options)
      : options_(options), snapshots_(disk), partial_(disk), disk_(disk) {}
  absl::Status recover(std::vector<std::string>& notes);
  absl::Status load_snapshot(std::vector<std::string>& notes);
  absl::Status open_log(std::vector<std::string>& notes);
  bool alone() const { return promises_->kept().alone; }
  absl::Status connect_to_snapshot(const Wal::Recovered& recovered);
  absl::Status reconcile(const Wal::Recovered& recovered);
  // In both files: the one that is damaged next must not bring the old word back.
  absl::Status keep_alone(bool alone);
  absl::Status keep_promises(const Write& write, const std::optional<HardState>& hard_state);
  absl::Status prune(raft::Index to);

  const Options options_;
  // The core's thread.
  raft::MemoryStorage image_;
  std::optional<raft::Index> lost_after_;
  std::vector<SnapshotChunk> pieces_;
  // The disk's thread.
  SnapshotStore snapshots_;
  PartialSnapshot partial_;
  Disk& disk_;
  std::unique_ptr<Promises> promises_;
  std::unique_ptr<Wal> wal_;
};

}  // namespace bookstore::order_executor
