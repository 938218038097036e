#pragma once

#include <string>
#include <vector>

#include "order_executor/storage/wal.h"

namespace bookstore::order_executor {

// In the name of a copy of what was cut.
inline constexpr char kWalCopyInfix[] = ".cut-";

// Where the part of a log that can be read ends although something follows.
struct WalBreak {
  uint64_t segment = 0;
  uint64_t position = 0;  // of the first byte that is not part of it
};

// Reads a log at the start; the rules are in wal.h. Private to Wal.
class WalRecovery {
 public:
  WalRecovery(Disk& disk, Wal& wal, const Wal::Replay& replay, Wal::Recovered& recovered)
      : disk_(disk), wal_(wal), replay_(replay), recovered_(recovered) {}

  absl::Status run();

 private:
  struct Extent {
    size_t offset = 0;
    size_t size = 0;
  };

  bool alone() const { return !wal_.options_.on_loss; }
  // A member that was given its first snapshot may have died before its log began.
  bool may_be_behind_snapshot() const { return !alone() || wal_.options_.is_new; }
  uint64_t snapshot_index() const { return wal_.options_.snapshot_index; }

  absl::StatusOr<std::vector<uint64_t>> segments();
  absl::Status read_segments(const std::vector<uint64_t>& numbers);
  // Empty: read to its end.
  absl::StatusOr<std::optional<WalBreak>> read_segment(uint64_t number, bool first, bool last);
  absl::Status open_segment(uint64_t number);
  bool begin(const SegmentHeader& header);
  size_t read_batch(size_t position);
  bool take(const std::vector<Record>& records);

  std::string_view rest(size_t position) const;
  bool written_later(size_t position) const;
  bool never_acknowledged(size_t position) const;

  absl::Status cut(size_t position);
  absl::StatusOr<std::string> copy_rest(size_t position);
  absl::Status zeros_from(size_t position);
  absl::Status set_damage_aside(const WalBreak& damage, const std::vector<uint64_t>& numbers);
  absl::Status start_anew(const std::vector<uint64_t>& numbers);
  absl::Status make_tail_durable();
  absl::Status meet_snapshot();

  absl::Status hole(const WalBreak& damage) const;
  absl::Status no_beginning(uint64_t last_index) const;
  absl::Status short_of_snapshot() const;

  Disk& disk_;
  Wal& wal_;
  const Wal::Replay& replay_;
  Wal::Recovered& recovered_;
  std::string name_;   // of the segment being read
  std::string bytes_;  // its contents
  Extent last_batch_;  // in it
};

// The records between a batch's header and its trailer, and the sum of the last; empty when one of
// them is damaged.
std::optional<uint64_t> read_batch_body(std::string_view body, uint64_t chain,
                                        std::vector<Record>& records);

}  // namespace bookstore::order_executor
