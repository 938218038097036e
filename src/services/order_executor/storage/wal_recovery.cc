#include "order_executor/storage/wal_recovery.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/status.h"

// Reads and replays the log at startup. The rules are in wal.h.
namespace bookstore::order_executor {
namespace {

std::string lacks_segment(uint64_t number) {
  return absl::StrCat("is missing its segment ", segment_name(number));
}

raft::EntryKind kind_of(RecordType type) {
  if (type == RecordType::kConfChange) return raft::EntryKind::kConfChange;
  return type == RecordType::kConfChangeV2 ? raft::EntryKind::kConfChangeV2
                                           : raft::EntryKind::kNormal;
}

}  // namespace

absl::Status WalRecovery::run() {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<uint64_t> numbers, segments());
  BOOKSTORE_ASSIGN_OR_RETURN(const std::optional<WalBreak> damage, read_segments(numbers));
  if (damage && single_member()) {
    return absl::DataLossError(
        absl::StrCat("the order log ", damage->problem, ", so acknowledged entries may be lost"));
  }
  if (damage) BOOKSTORE_RETURN_IF_ERROR(quarantine_damage(*damage, numbers));
  if (wal_.segments_.empty()) {
    const uint64_t highest = numbers.empty() ? 0 : numbers.back();
    BOOKSTORE_RETURN_IF_ERROR(
        restart_after_snapshot(std::max(highest, wal_.options_.newest.number)));
  } else {
    BOOKSTORE_RETURN_IF_ERROR(make_tail_durable());
    // The previous process may have crashed between renaming a segment and syncing the directory.
    BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
    wal_.capacity_ = bytes_.size();
    wal_.synced_index_ = wal_.last_index_;
    BOOKSTORE_RETURN_IF_ERROR(catch_up_with_snapshot());
  }
  wal_.restore_reserve();
  recovered_.hard_state = wal_.hard_state_;
  recovered_.last_index = wal_.last_index_;
  recovered_.last_term = wal_.last_term_;
  return absl::OkStatus();
}

absl::StatusOr<std::vector<uint64_t>> WalRecovery::segments() {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk_.list());
  std::vector<uint64_t> numbers;
  for (const std::string& name : names) {
    // The member's identity and its replaced logs are in the same directory.
    if (name.starts_with("identity") || name.starts_with("replaced-")) continue;
    if (const auto number = segment_number(name)) {
      numbers.push_back(*number);
    } else if (name.find(kWalCopyInfix) != std::string::npos) {
      ++recovered_.suspect_copies;
    } else if (name.ends_with(".tmp") || name == Wal::kReserveName) {
      // A temporary file is left by a crash before its rename and holds no acknowledged data. The
      // spare segment may be incomplete and is allocated again.
      BOOKSTORE_RETURN_IF_ERROR(disk_.remove(name));
    }
  }
  std::sort(numbers.begin(), numbers.end());
  return numbers;
}

absl::StatusOr<std::optional<WalBreak>> WalRecovery::read_segments(
    const std::vector<uint64_t>& numbers) {
  const uint64_t newest = wal_.options_.newest.number;
  if (numbers.empty()) {
    const bool existed = newest > 0 || (snapshot_index() > 0 && !wal_.options_.is_new);
    return existed ? std::optional(break_here("is missing all its segments")) : std::nullopt;
  }
  for (size_t i = 0; i < numbers.size(); ++i) {
    if (numbers[i] != numbers[0] + i) return break_here(lacks_segment(numbers[0] + i));
    // Prefetch the next segment while this one is replayed.
    if (i + 1 < numbers.size()) disk_.prefetch(segment_name(numbers[i + 1]));
    const bool last = i + 1 == numbers.size() && numbers[i] >= newest;
    BOOKSTORE_ASSIGN_OR_RETURN(auto damage, read_segment(numbers[i], i == 0, last));
    if (damage) return damage;
  }
  if (numbers.back() < newest) return break_here(lacks_segment(numbers.back() + 1));
  return std::nullopt;
}

WalBreak WalRecovery::break_here(std::string problem) const {
  return {wal_.segment_, wal_.offset_, std::move(problem)};
}

absl::Status WalRecovery::open_segment(uint64_t number) {
  name_ = segment_name(number);
  last_batch_ = {};
  BOOKSTORE_ASSIGN_OR_RETURN(wal_.file_, disk_.open(name_));
  BOOKSTORE_ASSIGN_OR_RETURN(const uint64_t size, wal_.file_->size());
  BOOKSTORE_ASSIGN_OR_RETURN(bytes_, wal_.file_->read(0, size));
  return absl::OkStatus();
}

// Checks that the open segment continues the previous one or, if it is the first, the snapshot. The
// first segment initialises the log position.
std::optional<WalBreak> WalRecovery::read_header(uint64_t number, bool first) {
  const auto header = decode_segment_header(bytes_);
  // The header is synced before the segment is renamed into place, so an invalid one is corruption
  // and not a torn write.
  if (!header || header->number != number) {
    return break_here(absl::StrCat("has a missing or damaged header in ", name_));
  }
  if (first && header->last_index > snapshot_index()) {
    return break_here(absl::StrCat("begins after entry ", header->last_index, " in ", name_,
                                   ", and no readable snapshot covers the earlier entries"));
  }
  if (first) {
    wal_.chain_ = header->chain;
    wal_.last_index_ = header->last_index;
    wal_.last_term_ = header->last_term;
  } else if (header->chain != wal_.chain_ || header->last_index != wal_.last_index_) {
    return break_here(absl::StrCat("ends at entry ", wal_.last_index_, " in ",
                                   segment_name(wal_.segment_), ", which ", name_,
                                   " does not continue"));
  }
  wal_.segment_ = number;
  wal_.segments_[number] = header->last_index;
  return std::nullopt;
}

absl::StatusOr<std::optional<WalBreak>> WalRecovery::read_segment(uint64_t number, bool first,
                                                                  bool last) {
  BOOKSTORE_RETURN_IF_ERROR(open_segment(number));
  if (auto damage = read_header(number, first)) return damage;
  size_t position = kSegmentHeaderSize;
  while (const size_t batch_size = read_batch(position)) {
    last_batch_ = {position, batch_size};
    position += batch_size;
  }
  wal_.offset_ = position;
  if (last && is_shortened(position)) {
    return break_here(absl::StrCat("has only ", bytes_.size(), " bytes in ", name_,
                                   ", which was preallocated with more"));
  }
  if (all_zeros(remaining_bytes(position))) return std::nullopt;
  if (!last || has_later_batch(position) || (!never_acknowledged(position) && !single_member())) {
    return break_here(absl::StrCat("is damaged in ", name_, " at byte ", position));
  }
  BOOKSTORE_RETURN_IF_ERROR(truncate_tail(position));
  return std::nullopt;
}

// Returns true if the last segment, whose valid batches end at `position`, has lost its end.
bool WalRecovery::is_shortened(size_t position) const {
  const Wal::Options& options = wal_.options_;
  if (wal_.segment_ == options.newest.number && options.newest.size > 0) {
    return bytes_.size() < options.newest.size;
  }
  // The size was not recorded, and segment_size may have changed. A smaller segment that ends
  // exactly after a batch may therefore be complete.
  if (bytes_.size() >= options.segment_size) return false;
  if (position == bytes_.size()) return options.hard_state_missing;
  return !all_zeros(remaining_bytes(position)) && ends_inside_batch(position);
}

bool WalRecovery::ends_inside_batch(size_t position) const {
  const std::string_view bytes = remaining_bytes(position);
  if (bytes.size() < kBatchHeaderSize) return true;
  const auto header = read_batch_header(bytes);
  return header && header->header.chain == wal_.chain_ &&
         header->size + header->header.body_size + kTrailerSize > bytes.size();
}

std::string_view WalRecovery::remaining_bytes(size_t position) const {
  return std::string_view(bytes_).substr(std::min(position, bytes_.size()));
}

// Replays the batch at `position` and returns its size in bytes, or 0 if it is not valid.
size_t WalRecovery::read_batch(size_t position) {
  const std::string_view bytes = remaining_bytes(position);
  const auto header = read_batch_header(bytes);
  if (!header || header->header.chain != wal_.chain_) return 0;
  const uint64_t body_size = header->header.body_size;
  if (body_size > bytes.size() || bytes.size() - body_size < kBatchHeaderSize + kTrailerSize) {
    return 0;
  }
  std::vector<Record> records;
  const auto chain =
      read_batch_body(bytes.substr(header->size, body_size), header->checksum, records);
  if (!chain) return 0;
  const auto trailer = read_record(bytes.substr(header->size + body_size), *chain);
  if (!trailer || trailer->record.type != RecordType::kTrailer) return 0;
  if (!replay_records(records)) return 0;
  wal_.chain_ = trailer->checksum;
  return header->size + body_size + trailer->size;
}

std::optional<uint64_t> read_batch_body(std::string_view body, uint64_t chain,
                                        std::vector<Record>& records) {
  while (!body.empty()) {
    const auto read = read_record(body, chain);
    if (!read) return std::nullopt;
    records.push_back(read->record);
    chain = read->checksum;
    body.remove_prefix(read->size);
  }
  return chain;
}

// Replays the records of one batch. Returns false, without replaying any, if they are inconsistent
// with the log or the snapshot.
bool WalRecovery::replay_records(const std::vector<Record>& records) {
  uint64_t last = wal_.last_index_;
  for (const Record& record : records) {
    if (record.type == RecordType::kRestart) {
      // The records that follow depend on a snapshot that is no longer readable.
      if (record.index > snapshot_index()) return false;
      last = record.index;
    }
    if (!is_entry(record.type)) continue;
    if (record.index == 0 || record.index > last + 1) return false;
    last = record.index;
  }
  for (const Record& record : records) {
    if (record.type == RecordType::kHardState) {
      base::ByteReader in(record.payload);
      wal_.hard_state_ = {in.u64(), in.u64(), in.u64()};
    } else if (is_entry(record.type)) {
      if (record.index > snapshot_index()) {
        replay_({record.term, record.index, std::string(record.payload), kind_of(record.type)});
      }
    } else if (record.type != RecordType::kRestart) {
      continue;
    }
    if (record.type == RecordType::kHardState) continue;
    wal_.last_index_ = record.index;
    wal_.last_term_ = record.term;
  }
  return true;
}

// Returns true if there is a valid batch header after `position`. A batch is written only after all
// earlier ones were synced, so the data at `position` was durable.
bool WalRecovery::has_later_batch(size_t position) const {
  for (size_t at = position + 1; at + kBatchHeaderSize <= bytes_.size(); ++at) {
    if (read_batch_header(remaining_bytes(at))) return true;
  }
  return false;
}

// Returns true if the batch at `position` is provably torn: its trailer is missing, or it has more
// all-zero units than were written.
bool WalRecovery::never_acknowledged(size_t position) const {
  if (ends_inside_batch(position)) return true;
  const std::string_view bytes = remaining_bytes(position);
  const auto header = read_batch_header(bytes);
  // A header that spans two units may have lost one. An intact header has no all-zero unit.
  if (!header) return zero_units(position, bytes.substr(0, kBatchHeaderSize)) > 0;
  if (header->header.chain != wal_.chain_) return false;
  const uint64_t trailer = header->size + header->header.body_size;
  return all_zeros(bytes.substr(trailer, kTrailerSize)) ||
         zero_units(position, bytes.substr(0, trailer + kTrailerSize)) > header->header.zero_units;
}

// Rewrites and syncs the last batch. After a failed sync, the page cache may hold data that is
// marked clean but never reached the disk, and the caller will act on the replayed entries. Earlier
// batches were synced before the last one was written.
absl::Status WalRecovery::make_tail_durable() {
  if (last_batch_.size == 0 || last_batch_.offset + last_batch_.size != wal_.offset_) {
    return wal_.file_->sync();
  }
  BOOKSTORE_RETURN_IF_ERROR(wal_.file_->write(
      last_batch_.offset, std::string_view(bytes_).substr(last_batch_.offset, last_batch_.size)));
  return wal_.file_->sync();
}

// Handles a log that ends before the snapshot. A local snapshot covers only synced entries, so for
// a single member this is data loss. Other members may have crashed between saving a leader's
// snapshot and writing the restart record, which is then written here.
absl::Status WalRecovery::catch_up_with_snapshot() {
  if (wal_.last_index_ >= snapshot_index()) return absl::OkStatus();
  if (!may_be_behind_snapshot()) {
    return absl::DataLossError(absl::StrCat("the order log ends at entry ", wal_.last_index_,
                                            ", but its snapshot ends at entry ", snapshot_index(),
                                            ", so entries are lost"));
  }
  return wal_.append(
      {std::nullopt, raft::EntryId{wal_.options_.snapshot_term, snapshot_index()}, {}});
}

absl::StatusOr<std::unique_ptr<Wal>> Wal::open(Disk& disk, Options options, const Replay& replay,
                                               Recovered& recovered) {
  std::unique_ptr<Wal> wal(new Wal(disk, std::move(options)));
  BOOKSTORE_RETURN_IF_ERROR(WalRecovery(disk, *wal, replay, recovered).run());
  return wal;
}

// Handles the unreadable parts of a log during recovery.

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
  std::string name = absl::StrCat(name_, kWalCopyInfix, position);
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
