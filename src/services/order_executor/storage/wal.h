#pragma once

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

// What a member of a cluster must never forget. Kept in one record, so never half of it.
using raft::HardState;

// The write-ahead log of the order executor (docs/protocol.md L1, L2): a chain of checksummed
// records in preallocated segments. append() returns after one sync of the whole batch. One thread.
//
// Recovery decides by what can have been acknowledged. A last batch that never reached the disk
// whole was not: its trailer's place holds zeros or end of file, or a sector of it holds zeros that
// were not written. It is cut. Everything else that cannot be read may have been acknowledged:
//   - alone, there is nobody to ask. Damage in front of anything that was written later is a hole:
//     open() refuses. Any other doubtful last batch is cut, but a copy stays beside the log and a
//     note says so.
//   - a member of a group says from where on it may have lost entries before anything is touched
//     (Options::on_loss), goes on before the damage, and keeps a copy of the rest. What was damaged
//     may have replaced entries before it, so certain are only those that the log knew to be
//     committed and those in the snapshot. Its peers have the rest; until it has them again it must
//     not vote.
class Wal {
 public:
  struct Options {
    uint64_t segment_size = 16 << 20;
    // A snapshot holds the entries up to here: they are not replayed, and the log may begin behind
    // them, but must reach them.
    uint64_t snapshot_index = 0;
    uint64_t snapshot_term = 0;
    // A member of a group: makes durable elsewhere that what it acknowledged after this entry may
    // be lost. Not set: alone.
    std::function<absl::Status(uint64_t after)> on_loss = {};
    // Nothing was ever written behind the snapshot, so there may be no log yet.
    bool is_new = false;
    // Space for one more segment is kept aside (kReserveName), so that a full disk leaves time to
    // hand over and to make room.
    bool keep_reserve = false;
  };
  struct Recovered {
    HardState hard_state;
    uint64_t last_index = 0;
    uint64_t last_term = 0;  // of the last entry
    // Copies of doubtful batches beside the log, made now or at an earlier start. Each may have
    // held a term that was acted on.
    uint64_t doubtful_copies = 0;
    std::vector<std::string> notes;  // one sentence for each thing an operator should know
  };
  using Replay = std::function<void(const LogEntry&)>;

  static constexpr char kReserveName[] = "wal-reserve";

  // `replay` gets every durable entry after the snapshot; an entry at or before the last one
  // replaces that and all after it. DataLoss when the log cannot be used (see above).
  static absl::StatusOr<std::unique_ptr<Wal>> open(Disk& disk, Options options,
                                                   const Replay& replay, Recovered& recovered);

  // Where an entry lies in memory; the payload must outlive the call.
  struct EntryView {
    uint64_t term = 0;
    uint64_t index = 0;
    raft::EntryKind kind = raft::EntryKind::kNormal;
    std::string_view payload;
  };
  struct Batch {
    std::optional<HardState> hard_state;
    // A snapshot of this entry is durable and replaces the log.
    std::optional<raft::EntryId> restart;
    // Each leaves no gap to what is before it; one at or before the last entry replaces the rest.
    std::span<const EntryView> entries;
  };
  // When this returns OK all of it is durable. The first failure poisons the log: nothing is
  // accepted any more until the process restarts, because what a failed write or sync left on the
  // disk is unknown.
  absl::Status append(const Batch& batch);
  absl::Status append(const std::optional<HardState>& hard_state,
                      const std::vector<LogEntry>& entries);

  // The segments that hold nothing after entry `index`, oldest first. Who removes their files (in
  // this order) says so with forget(); a start that finds some of them again skips what they hold.
  std::vector<std::string> segments_up_to(uint64_t index) const;
  void forget(const std::vector<std::string>& segments);

  uint64_t last_index() const { return last_index_; }
  // OK, or the failure that poisoned the log.
  const absl::Status& health() const { return health_; }
  // The disk is full and the log lives on its reserve: nothing new should be accepted.
  bool on_reserve() const { return options_.keep_reserve && !has_reserve_; }
  // Tries to set the reserve aside again; quiet when there is no room.
  void restore_reserve();

  struct Counters {
    uint64_t batches = 0, entries = 0, bytes = 0, segments = 0;
  };
  const Counters& counters() const { return counters_; }

 private:
  friend class WalRecovery;
  friend class WalDamage;
  Wal(Disk& disk, Options options) : disk_(disk), options_(std::move(options)) {}

  // For `offset_` of the current segment.
  std::string encode_batch(const Batch& batch);
  absl::Status write_batch(const std::string& batch);
  // Starts the next segment. Everything before it is durable then.
  absl::Status roll();
  absl::StatusOr<std::unique_ptr<DiskFile>> new_segment(const std::string& temporary);
  void append_body(const Batch& batch, std::string& out);

  Disk& disk_;
  const Options options_;
  std::unique_ptr<DiskFile> file_;
  uint64_t segment_ = 0;  // number of file_
  // By number: the last entry before the segment. The last one is file_.
  std::map<uint64_t, uint64_t> segments_;
  uint64_t offset_ = 0;  // where the next batch goes in file_
  uint64_t chain_ = 0;   // sum of the last record
  uint64_t last_index_ = 0;
  uint64_t last_term_ = 0;
  uint64_t synced_index_ = 0;  // of the log as it was last synced
  HardState hard_state_;
  bool has_reserve_ = false;
  absl::Status health_;
  Counters counters_;
};

}  // namespace bookstore::order_executor
