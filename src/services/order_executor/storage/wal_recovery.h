#pragma once

#include <string>
#include <vector>

#include "order_executor/storage/wal.h"

namespace bookstore::order_executor {

// Part of the file name of a copy of truncated data.
inline constexpr char kWalCopyInfix[] = ".cut-";

// The location of corruption in a log. Segment and position are 0 if no segment is readable.
struct WalBreak {
  uint64_t segment = 0;
  uint64_t position = 0;  // Offset of the first unreadable byte in the segment.
  std::string problem;    // The error text that follows "the order log".
};

// Reads the write-ahead log at startup: replays its entries, truncates a torn last batch, and
// handles other corruption by failing (single member) or quarantining the remainder (member with
// peers); see storage/wal.h. Used only by Wal::open(). Not thread-safe.
class WalRecovery {
 public:
  WalRecovery(Disk& disk, Wal& wal, const Wal::Replay& replay, Wal::Recovered& recovered)
      : disk_(disk), wal_(wal), replay_(replay), recovered_(recovered) {}

  // Leaves the Wal ready to append. Returns DataLoss if the log is unusable, or the disk's error.
  absl::Status run();

 private:
  struct Extent {
    size_t offset = 0;
    size_t size = 0;
  };

  bool single_member() const { return !wal_.options_.on_loss; }
  // A member may have crashed after saving a snapshot but before its log reached that snapshot.
  bool may_be_behind_snapshot() const { return !single_member() || wal_.options_.is_new; }
  uint64_t snapshot_index() const { return wal_.options_.snapshot_index; }

  absl::StatusOr<std::vector<uint64_t>> segments();
  // Replays the segments up to the first corruption, and returns its location if there is one.
  absl::StatusOr<std::optional<WalBreak>> read_segments(const std::vector<uint64_t>& numbers);
  // Replays one segment. Returns the location of corruption, or nullopt if there is none left.
  absl::StatusOr<std::optional<WalBreak>> read_segment(uint64_t number, bool first, bool last);
  absl::Status open_segment(uint64_t number);
  std::optional<WalBreak> read_header(uint64_t number, bool first);
  // Returns a break at the end of the batches that have been replayed.
  WalBreak break_here(std::string problem) const;
  size_t read_batch(size_t position);
  bool replay_records(const std::vector<Record>& records);

  std::string_view remaining_bytes(size_t position) const;
  bool has_later_batch(size_t position) const;
  bool is_shortened(size_t position) const;
  bool ends_inside_batch(size_t position) const;
  bool never_acknowledged(size_t position) const;

  absl::Status truncate_tail(size_t position);
  absl::StatusOr<std::string> copy_tail(size_t position);
  absl::Status zero_fill_from(size_t position);
  absl::Status quarantine_damage(const WalBreak& damage, const std::vector<uint64_t>& numbers);
  absl::Status restart_after_snapshot(uint64_t after_segment);
  absl::Status make_tail_durable();
  absl::Status catch_up_with_snapshot();

  Disk& disk_;
  Wal& wal_;
  const Wal::Replay& replay_;
  Wal::Recovered& recovered_;
  std::string name_;   // Name of the segment being read.
  std::string bytes_;  // Contents of that segment.
  Extent last_batch_;  // Last valid batch in that segment.
};

// Appends the records of a batch body to `records`. Returns the checksum of the last record, or
// nullopt if a record is corrupt.
std::optional<uint64_t> read_batch_body(std::string_view body, uint64_t chain,
                                        std::vector<Record>& records);

}  // namespace bookstore::order_executor
