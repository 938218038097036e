// What is done about the part of a log that cannot be read; the rules are in wal.h.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/storage/wal_recovery.h"

namespace bookstore::order_executor {
namespace {

constexpr char kDamagedSuffix[] = ".damaged";

}  // namespace

absl::Status WalRecovery::cut(size_t position) {
  if (never_acknowledged(position)) {
    recovered_.notes.push_back(absl::StrCat("cut an unfinished batch after entry ",
                                            wal_.last_index_, " at the end of ", name_,
                                            ": it was never acknowledged"));
  } else {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string copy, copy_rest(position));
    ++recovered_.doubtful_copies;
    recovered_.notes.push_back(
        absl::StrCat("cut a damaged last batch after entry ", wal_.last_index_, " from ", name_,
                     "; whether it was acknowledged is not known, a copy is in ", copy));
  }
  return zeros_from(position);
}

// The name of the copy.
absl::StatusOr<std::string> WalRecovery::copy_rest(size_t position) {
  const std::string name = absl::StrCat(name_, kWalCopyInfix, position);
  BOOKSTORE_ASSIGN_OR_RETURN(auto copy, disk_.create(name));
  BOOKSTORE_RETURN_IF_ERROR(copy->write(0, rest(position)));
  BOOKSTORE_RETURN_IF_ERROR(copy->sync());
  BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  return name;
}

// Zeros behind the cut, so that the next recovery meets a clean end.
absl::Status WalRecovery::zeros_from(size_t position) {
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->truncate(position));
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->sync());
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->preallocate(wal_.options_.segment_size));
  return wal_.file_->sync();
}

// A member of a group goes on before the damage. First of all it is made durable that something may
// be lost: a start that finds the log cut short must know that it was.
absl::Status WalRecovery::set_damage_aside(const WalBreak& damage,
                                           const std::vector<uint64_t>& numbers) {
  // Entries behind what is known to be committed may have been replaced by what is damaged.
  const uint64_t committed = std::min(wal_.hard_state_.commit, wal_.last_index_);
  const uint64_t certain = std::max(committed, snapshot_index());
  BOOKSTORE_RETURN_IF_ERROR(wal_.options_.on_loss(certain));
  recovered_.notes.push_back(absl::StrCat(
      "the order log is damaged in ", segment_name(damage.segment), " at byte ", damage.position,
      "; what follows entry ", certain, " has to come from the other members"));
  for (const uint64_t number : numbers) {
    if (number < damage.segment || (number == damage.segment && damage.position > 0)) continue;
    const std::string name = segment_name(number);
    BOOKSTORE_RETURN_IF_ERROR(disk_.rename(name, name + kDamagedSuffix));
    wal_.segments_.erase(number);
  }
  if (damage.position == 0) return start_anew(numbers);
  BOOKSTORE_RETURN_IF_ERROR(open_segment(damage.segment));
  BOOKSTORE_RETURN_IF_ERROR(copy_rest(damage.position).status());
  wal_.segment_ = damage.segment;
  wal_.offset_ = damage.position;
  return zeros_from(damage.position);
}

// Nothing of the log can be read: it begins again after the snapshot, under new numbers.
absl::Status WalRecovery::start_anew(const std::vector<uint64_t>& numbers) {
  BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  wal_.segment_ = numbers.back();
  wal_.segments_.clear();
  wal_.chain_ = 0;
  wal_.last_index_ = wal_.synced_index_ = snapshot_index();
  wal_.last_term_ = wal_.options_.snapshot_term;
  last_batch_ = {};
  return wal_.roll();
}

absl::Status WalRecovery::hole(const WalBreak& damage) const {
  return absl::DataLossError(
      absl::StrCat("the order log is damaged in ", segment_name(damage.segment), " at byte ",
                   damage.position, ", after entry ", wal_.last_index_,
                   ", where entries were acknowledged; it is left untouched: ",
                   "restore the directory from a copy"));
}

absl::Status WalRecovery::no_beginning(uint64_t last_index) const {
  return absl::DataLossError(
      absl::StrCat("the order log begins after entry ", last_index,
                   snapshot_index() == 0
                       ? std::string(", and no snapshot that can be read holds what was before")
                       : absl::StrCat(", but the newest snapshot that can be read is of entry ",
                                      snapshot_index()),
                   "; restore the directory from a copy, accepted orders are missing"));
}

// What a snapshot holds was synced in the log before: the log has lost its end.
absl::Status WalRecovery::short_of_snapshot() const {
  return absl::DataLossError(absl::StrCat(
      "the order log ends at entry ", wal_.last_index_, ", the snapshot beside it is ", "of entry ",
      snapshot_index(), "; restore the directory from a copy, entries are missing"));
}

}  // namespace bookstore::order_executor
