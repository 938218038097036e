#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "order_executor/storage/disk.h"
#include "order_executor/storage/wal_format.h"

namespace bookstore::order_executor {

// Second copy of the Raft hard state (term and vote) outside the WAL, together with a record of
// possibly lost log entries. Used by RaftStorage. If the term were only in the WAL, one corrupt
// record could make a member forget it, accept entries from a deposed leader, and so help to commit
// entries that a newer leader lacks (docs/adr/0025).
//
// Two files hold one record each. They are written alternately and synced, so one is always intact:
//   magic[8], version u32, sequence u64, term u64, vote u64,
//   flags u64, lost after u64, checksum u64
// The flags are: bit 0, entries lost; bit 1, single member; bits 2-31 and 32-63, size and number of
// the newest WAL segment.
// Both are preallocated, so a full disk cannot prevent a member from voting or stepping down.
//
// Not thread-safe.
class HardStateStore {
 public:
  struct StoredState {
    uint64_t term = 0;
    uint64_t vote = 0;
    // If set, acknowledged entries after this index may have been lost.
    std::optional<uint64_t> lost_after;
    // True if this has always been the cluster's only member, so no peer can repair its log.
    bool single_member = false;
    // Wal::newest(), which reveals a missing or shortened last segment.
    SegmentExtent newest_segment = {};
    friend bool operator==(const StoredState&, const StoredState&) = default;
  };

  // Returns true if either file exists, which means that a member has used this directory.
  static absl::StatusOr<bool> exists(Disk& disk);
  // Loads the newest intact record. Writes nothing, so that a start that fails because of a missing
  // or corrupt file fails again. Returns DataLoss if both files are corrupt. `disk` must outlive
  // the store.
  static absl::StatusOr<std::unique_ptr<HardStateStore>> open(Disk& disk);

  const StoredState& stored() const { return stored_; }
  // Returns true if a file was missing or corrupt at open(). It may have held the newer record.
  bool may_be_outdated() const { return may_be_outdated_; }
  // Writes and syncs `stored`. The first call acts like save_to_both(). After an error, the process
  // must restart.
  absl::Status save(const StoredState& stored);
  // Writes `stored` to both files, so that losing one cannot restore an older value. Creates
  // missing files.
  absl::Status save_to_both(const StoredState& stored);

 private:
  explicit HardStateStore(Disk& disk) : disk_(disk) {}
  absl::Status create_slot(int slot);
  absl::Status write_next_slot(const StoredState& stored);

  Disk& disk_;
  std::unique_ptr<DiskFile> files_[2];
  uint64_t sequence_ = 0;  // Sequence number of the newest record, in files_[sequence_ % 2].
  StoredState stored_;
  bool may_be_outdated_ = false;
  bool saved_ = false;
};

}  // namespace bookstore::order_executor
