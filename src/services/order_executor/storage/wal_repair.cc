// Handles the unreadable parts of a log during recovery. The rules are in wal.h.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/storage/wal_recovery.h"

namespace bookstore::order_executor {
namespace {

constexpr char kDamagedSuffix[] = ".damaged";

}  // namespace

absl::Status WalRecovery::truncate_tail(size_t position) {
  if (never_acknowledged(position)) {
    recovered_.notes.push_back(absl::StrCat("truncated a torn batch after entry ", wal_.last_index_,
                                            " at the end of ", name_,
                                            ": it was never acknowledged"));
  } else {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string copy, copy_tail(position));
    ++recovered_.suspect_copies;
    recovered_.notes.push_back(
        absl::StrCat("truncated a damaged last batch after entry ", wal_.last_index_, " from ",
                     name_, "; it may have been acknowledged, and a copy is in ", copy));
  }
  return zero_fill_from(position);
}

// Copies the current segment from `position` on to a new file and returns the file's name.
absl::StatusOr<std::string> WalRecovery::copy_tail(size_t position) {
  const std::string name = absl::StrCat(name_, kWalCopyInfix, position);
  BOOKSTORE_ASSIGN_OR_RETURN(auto copy, disk_.create(name));
  BOOKSTORE_RETURN_IF_ERROR(copy->write(0, remaining_bytes(position)));
  BOOKSTORE_RETURN_IF_ERROR(copy->sync());
  BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  return name;
}

// Zero-fills the segment from `position`, so that the next recovery finds a clean end. The file
// keeps its size, because a shortened segment counts as a loss.
absl::Status WalRecovery::zero_fill_from(size_t position) {
  const size_t size = remaining_bytes(position).find_last_not_of('\0') + 1;
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->write(position, std::string(size, '\0')));
  return wal_.file_->sync();
}

// Truncates the log of a member with peers at the corruption and quarantines the remainder. The
// loss is recorded first, because after a crash the truncated log would look valid.
absl::Status WalRecovery::quarantine_damage(const WalBreak& damage,
                                            const std::vector<uint64_t>& numbers) {
  // The corrupt records may have overwritten any entry after the recovered commit index.
  const uint64_t committed = std::min(wal_.hard_state_.commit, wal_.last_index_);
  const uint64_t last_intact_index = std::max(committed, snapshot_index());
  BOOKSTORE_RETURN_IF_ERROR(wal_.options_.on_loss(last_intact_index));
  recovered_.notes.push_back(
      absl::StrCat("the order log ", damage.problem, "; acknowledged entries after ",
                   last_intact_index, " may be lost and must be fetched from the other members"));
  for (const uint64_t number : numbers) {
    if (wal_.segments_.contains(number)) continue;
    const std::string name = segment_name(number);
    BOOKSTORE_RETURN_IF_ERROR(disk_.rename(name, name + kDamagedSuffix));
  }
  if (damage.position == 0) return absl::OkStatus();
  BOOKSTORE_RETURN_IF_ERROR(open_segment(damage.segment));
  if (all_zeros(remaining_bytes(damage.position))) return absl::OkStatus();
  BOOKSTORE_RETURN_IF_ERROR(copy_tail(damage.position).status());
  return zero_fill_from(damage.position);
}

// Starts an empty log after the snapshot, with a new segment number. Used if no segment is
// readable.
absl::Status WalRecovery::restart_after_snapshot(uint64_t after_segment) {
  BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  wal_.segment_ = after_segment;
  wal_.last_index_ = wal_.synced_index_ = snapshot_index();
  wal_.last_term_ = wal_.options_.snapshot_term;
  return wal_.roll();
}

}  // namespace bookstore::order_executor
