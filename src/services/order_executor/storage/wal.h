#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "order_executor/storage/disk.h"
#include "order_executor/storage/wal_format.h"
#include "raft/message.h"

namespace bookstore::order_executor {

struct LogEntry {
  uint64_t term = 0;
  uint64_t index = 0;
  std::string payload;
  raft::EntryKind kind = raft::EntryKind::kNormal;
  friend bool operator==(const LogEntry&, const LogEntry&) = default;
};

// Term, vote and commit index. Stored in a single record, so it is updated atomically.
using raft::HardState;

// The write-ahead log that stores the order executor's Raft entries and hard state
// (docs/protocol.md L1, L2): a chain of checksummed records in preallocated segments. append()
// syncs once per batch. See wal_format.h for the encoding.
//
// Recovery depends on whether unreadable data can have been acknowledged. A torn last batch cannot,
// and is truncated. A batch is torn if its trailer is all zeros or beyond the preallocated space,
// or if it has more all-zero 64-byte blocks than its header states. Any other unreadable data may
// have been acknowledged, and so may the contents of a missing or shortened segment. The header of
// the next segment proves that a segment is complete; for the newest one, Options::newest does.
//   - A single member has no peer to repair from, so open() fails. If only the last batch is
//     corrupt, it truncates that batch, keeps a copy next to the log and adds a note.
//   - A member with peers first records the possible loss (Options::on_loss), then truncates the
//     log at the corruption and keeps a copy of the remainder. The corrupt records may have
//     overwritten earlier entries, so only entries up to the recovered commit index or the snapshot
//     are trusted. The member must not vote until its peers have repaired its log.
//
// Not thread-safe.
class Wal {
 public:
  struct Options {
    // In bytes.
    uint64_t segment_size = 16 << 20;
    // The last entry covered by the snapshot. Entries up to it are not replayed. The log must start
    // at or before this position and, for a single member, extend at least to it.
    uint64_t snapshot_index = 0;
    uint64_t snapshot_term = 0;
    // Durably records, outside the WAL, that acknowledged entries after `after` may be lost. If
    // unset, the single-member recovery rules apply.
    std::function<absl::Status(uint64_t after)> on_loss = {};
    // True if nothing was ever written after the snapshot, so the log may not exist yet.
    bool is_new = false;
    // Preallocates one spare segment (kReserveName), so that a full disk leaves time to transfer
    // leadership and free space.
    bool keep_reserve = false;
    // The last value of newest() that the caller stored outside the WAL.
    SegmentExtent newest = {};
    // True if the caller has no stored state at all.
    bool hard_state_missing = false;
  };
  struct Recovered {
    HardState hard_state;
    uint64_t last_index = 0;
    uint64_t last_term = 0;  // Term of the last entry.
    // Number of copies of truncated batches that may have been acknowledged, from this or an
    // earlier recovery. Each may contain a term that was already used.
    uint64_t suspect_copies = 0;
    std::vector<std::string> notes;  // Messages for the operator.
  };
  using Replay = std::function<void(const LogEntry&)>;

  static constexpr char kReserveName[] = "wal-reserve";

  // Recovers the log in `disk`, which must outlive it. Calls `replay` for every durable entry after
  // the snapshot. An entry with an index that was already replayed overwrites that entry and all
  // later ones. Returns DataLoss if the log is unusable; see the class comment.
  static absl::StatusOr<std::unique_ptr<Wal>> open(Disk& disk, Options options,
                                                   const Replay& replay, Recovered& recovered);

  // A non-owning entry. The payload must remain valid until append() returns.
  struct EntryView {
    uint64_t term = 0;
    uint64_t index = 0;
    raft::EntryKind kind = raft::EntryKind::kNormal;
    std::string_view payload;
  };
  struct Batch {
    std::optional<HardState> hard_state;
    // If set, a durable snapshot at this entry replaces the whole log.
    std::optional<raft::EntryId> restart;
    // Must leave no index gaps. An entry with an existing index overwrites the log from there.
    std::span<const EntryView> entries;
  };
  // Appends `batch`, which is durable when this returns OK. After the first failure, every call
  // fails until the process restarts, because the contents of the disk are unknown after a failed
  // write or sync.
  absl::Status append(const Batch& batch);
  // As above, but `entries` must directly continue the log (CHECKed).
  absl::Status append(const std::optional<HardState>& hard_state,
                      const std::vector<LogEntry>& entries);

  // Returns the names of the segments that have no entries after `index`, oldest first. The caller
  // removes the files in this order and then calls forget_segments(). If a crash leaves some of
  // them behind, recovery skips their entries.
  std::vector<std::string> segments_up_to(uint64_t index) const;
  void forget_segments(const std::vector<std::string>& segments);

  // Returns the segment that is being written. No crash makes it shorter. If it has changed, the
  // caller must store it durably before it acknowledges anything.
  SegmentExtent newest() const { return {segment_, std::max(capacity_, offset_)}; }
  uint64_t last_index() const { return last_index_; }
  // Returns OK, or the error that stopped the log.
  const absl::Status& health() const { return health_; }
  // Returns true if the disk is too full for a spare segment. The caller should reject new orders.
  bool on_reserve() const { return options_.keep_reserve && !has_reserve_; }
  // Tries to allocate the spare segment if it is missing. Ignores errors.
  void restore_reserve();

  struct Counters {
    uint64_t batches = 0, entries = 0, bytes = 0, segments = 0;
  };
  const Counters& counters() const { return counters_; }

 private:
  friend class WalRecovery;
  Wal(Disk& disk, Options options) : disk_(disk), options_(std::move(options)) {}

  // Encodes `batch` for writing at `offset`, and advances the checksum chain and the last entry.
  std::string encode_batch(const Batch& batch, uint64_t offset);
  absl::Status write_batch(const std::string& batch);
  // Starts the next segment. All earlier segments are durable at that point.
  absl::Status roll();
  absl::StatusOr<std::unique_ptr<DiskFile>> new_segment(const std::string& temporary);
  void append_body(const Batch& batch, std::string& out);

  Disk& disk_;
  const Options options_;
  std::unique_ptr<DiskFile> file_;
  uint64_t segment_ = 0;  // Segment number of file_.
  // Maps each segment number to the last entry index before that segment. The last one is file_.
  std::map<uint64_t, uint64_t> segments_;
  uint64_t capacity_ = 0;  // Preallocated size of file_, which may predate options_.
  uint64_t offset_ = 0;    // Offset of the next batch in file_.
  uint64_t chain_ = 0;     // Checksum of the last record.
  uint64_t last_index_ = 0;
  uint64_t last_term_ = 0;
  uint64_t synced_index_ = 0;  // last_index_ at the last sync.
  HardState hard_state_;
  bool has_reserve_ = false;
  absl::Status health_;
  Counters counters_;
};

}  // namespace bookstore::order_executor
