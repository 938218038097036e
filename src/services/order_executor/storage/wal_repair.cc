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

// Zero-fills the segment from `position`, so that the next recovery finds a clean end.
absl::Status WalRecovery::zero_fill_from(size_t position) {
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->truncate(position));
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->sync());
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->preallocate(wal_.options_.segment_size));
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
  recovered_.notes.push_back(absl::StrCat(
      "the order log is damaged in ", segment_name(damage.segment), " at byte ", damage.position,
      "; entries after ", last_intact_index, " must be fetched from the other members"));
  for (const uint64_t number : numbers) {
    if (number < damage.segment || (number == damage.segment && damage.position > 0)) continue;
    const std::string name = segment_name(number);
    BOOKSTORE_RETURN_IF_ERROR(disk_.rename(name, name + kDamagedSuffix));
    wal_.segments_.erase(number);
  }
  if (damage.position == 0) return restart_after_snapshot(numbers);
  BOOKSTORE_RETURN_IF_ERROR(open_segment(damage.segment));
  BOOKSTORE_RETURN_IF_ERROR(copy_tail(damage.position).status());
  wal_.segment_ = damage.segment;
  wal_.offset_ = damage.position;
  return zero_fill_from(damage.position);
}

// Starts an empty log after the snapshot, with a new segment number. Used if no segment is
// readable.
absl::Status WalRecovery::restart_after_snapshot(const std::vector<uint64_t>& numbers) {
  BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  wal_.segment_ = numbers.back();
  wal_.segments_.clear();
  wal_.chain_ = 0;
  wal_.last_index_ = wal_.synced_index_ = snapshot_index();
  wal_.last_term_ = wal_.options_.snapshot_term;
  last_batch_ = {};
  return wal_.roll();
}

absl::Status WalRecovery::corruption_error(const WalBreak& damage) const {
  return absl::DataLossError(
      absl::StrCat("the order log is damaged in ", segment_name(damage.segment), " at byte ",
                   damage.position, ", after entry ", wal_.last_index_,
                   ", and acknowledged entries are affected; the log was not modified: ",
                   "restore the directory from a backup"));
}

absl::Status WalRecovery::missing_prefix_error(uint64_t last_index) const {
  return absl::DataLossError(absl::StrCat(
      "the order log begins after entry ", last_index,
      snapshot_index() == 0
          ? std::string(", and no readable snapshot covers the earlier entries")
          : absl::StrCat(", but the newest readable snapshot ends at entry ", snapshot_index()),
      ", so accepted orders are lost; restore the directory from a backup"));
}

// A snapshot covers only entries that were synced to the log, so the log has lost its tail.
absl::Status WalRecovery::behind_snapshot_error() const {
  return absl::DataLossError(absl::StrCat(
      "the order log ends at entry ", wal_.last_index_, ", but its snapshot ends at entry ",
      snapshot_index(), ", so entries are lost; restore the directory from a backup"));
}

}  // namespace bookstore::order_executor
