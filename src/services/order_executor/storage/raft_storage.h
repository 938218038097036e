#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "order_executor/storage/hard_state_store.h"
#include "order_executor/storage/snapshot_store.h"
#include "order_executor/storage/wal.h"
#include "raft/log/memory_storage.h"

namespace bookstore::order_executor {

// The durable state of one Raft member: WAL, snapshots and HardStateStore in one directory, plus
// the in-memory copy that the Raft core reads. Used by RaftDriver.
//
// Not thread-safe, but its state is partitioned by thread: write() and wal() belong to the disk
// thread, save() may run on a snapshot thread, and all other methods belong to the Raft thread.
class RaftStorage {
 public:
  struct Options {
    uint64_t segment_size = 16 << 20;
    // Entries kept in memory before the latest snapshot, for followers that lag slightly.
    uint64_t retained_entries = 5'000;
  };

  // The end of an error message about a directory that cannot be used.
  static constexpr char kRejoinAdvice[] =
      "move the directory away and restart the member, which then rejoins its cluster; if no "
      "majority of the members has a log, also run './bookstore cluster force-new'";

  // Initialises an empty directory for an initial member of a new cluster. All initial members must
  // use the same `config` and `state`, the encoded state machine before any entry. Returns
  // FailedPrecondition if the directory is not empty.
  static absl::Status bootstrap(Disk& disk, const raft::ConfState& config, std::string_view state);
  // Recovers the state in `disk`, which must outlive the result, and appends messages for the
  // operator to `notes`. A directory that was never bootstrapped opens as a joining member, which
  // waits for a snapshot. Returns DataLoss if the term and vote cannot be determined, if a snapshot
  // cannot be decoded, or if a member that has always been the only one, and so has no peer to
  // repair from, has lost entries (storage/wal.h).
  static absl::StatusOr<std::unique_ptr<RaftStorage>> open(Disk& disk, const Options& options,
                                                           std::vector<std::string>& notes);

  // Returns the log as the Raft core reads it. Raft thread only.
  const raft::Storage& storage() const { return memory_; }
  raft::SnapshotPtr newest_snapshot() const { return memory_.snapshot(); }
  // Removes and returns the chunks of a leader's snapshot that were received before the restart.
  std::vector<SnapshotChunk> take_chunks() { return std::exchange(chunks_, {}); }
  // If set, acknowledged entries after this index may have been lost.
  const std::optional<raft::Index>& lost_after() const { return lost_after_; }

  // A batch of the Raft core's storage messages, in order, made durable with one WAL sync. Only the
  // first message may carry a snapshot.
  struct Write {
    std::vector<raft::Message> appends;
    // Clears lost_after(), because the Raft core has finished log repair.
    bool repaired = false;
    // Removes segments with no entries after this index, and old snapshots. 0 removes nothing.
    raft::Index prune_to = 0;
    // Tries to allocate the WAL's spare segment again after the disk was full.
    bool try_reserve = false;
    // Received chunks of a leader's snapshot, in arrival order.
    std::vector<SnapshotChunk> chunks;

    // Returns false if the WAL is unchanged, as when the messages only carry responses.
    bool syncs_log() const;
  };
  // Makes `write` durable. Disk thread only. The caller must not write again after an error.
  absl::Status write(const Write& write);
  // Applies `write` to the in-memory copy after write() has succeeded. Raft thread only.
  void written(const Write& write);

  // save() writes a locally created snapshot and may run on its own thread. Afterwards, call
  // saved() on the Raft thread. It returns the value for Write::prune_to, which is the index of the
  // previous snapshot: the log is retained from there in case the new snapshot becomes corrupt. It
  // returns 0 if a newer snapshot has arrived from the leader meanwhile.
  absl::Status save(const raft::Snapshot& snapshot);
  raft::Index saved(const raft::SnapshotPtr& snapshot);

  // Disk thread only.
  const Wal& wal() const { return *wal_; }

 private:
  RaftStorage(Disk& disk, const Options& options)
      : options_(options), snapshots_(disk), partial_(disk), disk_(disk) {}
  absl::Status recover(std::vector<std::string>& notes);
  absl::Status load_snapshot(std::vector<std::string>& notes);
  absl::Status open_log(std::vector<std::string>& notes);
  bool single_member() const { return hard_state_store_->stored().single_member; }
  absl::Status connect_to_snapshot(const Wal::Recovered& recovered);
  absl::Status record_loss(raft::Index after);
  HardStateStore::StoredState infer_stored_state(const Wal::Recovered& recovered,
                                                 std::vector<std::string>& notes) const;
  absl::Status reconcile(const Wal::Recovered& recovered, HardStateStore::StoredState stored);
  absl::Status clear_single_member();
  absl::Status record_newest_segment();
  absl::Status save_hard_state(const Write& write, const std::optional<HardState>& hard_state);
  absl::Status prune(raft::Index to);

  const Options options_;
  // Used by the Raft thread.
  raft::MemoryStorage memory_;
  std::optional<raft::Index> lost_after_;
  std::vector<SnapshotChunk> chunks_;
  // Used by the disk thread.
  SnapshotStore snapshots_;
  PartialSnapshot partial_;
  Disk& disk_;
  std::unique_ptr<HardStateStore> hard_state_store_;
  std::unique_ptr<Wal> wal_;
};

}  // namespace bookstore::order_executor
