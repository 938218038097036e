#include "order_executor/storage/wal.h"

#include <iterator>

#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

constexpr size_t kHardStateSize = 3 * 8;
// A retry fails with probability 1/256 or less, and only if the batch's last byte is alone in its
// tear unit.
constexpr uint32_t kEncodeAttemptsMax = 256;

std::string encode_hard_state(const HardState& state) {
  base::ByteWriter out;
  out.u64(state.term);
  out.u64(state.vote);
  out.u64(state.commit);
  return out.take();
}

RecordType type_of(raft::EntryKind kind) {
  switch (kind) {
    case raft::EntryKind::kNormal:
      return RecordType::kEntry;
    case raft::EntryKind::kConfChange:
      return RecordType::kConfChange;
    case raft::EntryKind::kConfChangeV2:
      return RecordType::kConfChangeV2;
  }
  return RecordType::kEntry;
}

size_t body_size(const Wal::Batch& batch) {
  size_t size = batch.hard_state ? kRecordHeaderSize + kHardStateSize : 0;
  if (batch.restart) size += kRecordHeaderSize;
  for (const Wal::EntryView& entry : batch.entries) {
    size += kRecordHeaderSize + entry.payload.size();
  }
  BOOKSTORE_CHECK(size < uint64_t{1} << 32, size);
  return size;
}

}  // namespace

absl::Status Wal::append(const std::optional<HardState>& hard_state,
                         const std::vector<LogEntry>& entries) {
  std::vector<EntryView> views;
  views.reserve(entries.size());
  uint64_t next = last_index_;
  for (const LogEntry& entry : entries) {
    BOOKSTORE_CHECK(entry.index == ++next, "entry ", entry.index, " as ", next);
    views.push_back({entry.term, entry.index, entry.kind, entry.payload});
  }
  return append({hard_state, std::nullopt, views});
}

absl::Status Wal::append(const Batch& batch) {
  if (!health_.ok()) return health_;
  uint64_t last = batch.restart ? batch.restart->index : last_index_;
  for (const EntryView& entry : batch.entries) {
    BOOKSTORE_CHECK(entry.index > 0 && entry.index <= last + 1, "entry ", entry.index, " after ",
                    last);
    last = entry.index;
  }
  // Roll early if the batch would exceed the preallocated segment, because a full disk can only
  // write to preallocated space.
  const uint64_t size = kBatchHeaderSize + body_size(batch) + kTrailerSize;
  const bool has_batches = offset_ > kSegmentHeaderSize + kBatchHeaderSize + kHardStateSize + 100;
  if (options_.keep_reserve && has_batches && offset_ + size > capacity_) {
    health_ = roll();
    if (!health_.ok()) return health_;
  }
  const absl::Status written = write_batch(encode_batch(batch, offset_));
  if (!written.ok()) {
    health_ = base::annotate(written, "the order log stopped at its first disk error");
    return health_;
  }
  ++counters_.batches;
  counters_.entries += batch.entries.size();
  return absl::OkStatus();
}

std::string Wal::encode_batch(const Batch& batch, uint64_t offset) {
  const size_t size = body_size(batch);
  const uint64_t chain = chain_;
  const uint64_t term_before = last_term_;
  const uint64_t index_before = last_index_;
  std::string out;
  out.reserve(kBatchHeaderSize + size + kTrailerSize);
  // The header contains the number of all-zero units, which is known only after encoding, and every
  // checksum depends on the header. So encode until the count is consistent, usually once. If a
  // checksum's last byte is alone in a unit and happens to be zero, the next attempt yields
  // different checksums. The count must be exact: an upper bound would hide the loss of that byte.
  uint32_t zeros = 0;
  for (uint32_t attempt = 0; attempt < kEncodeAttemptsMax; ++attempt) {
    out.clear();
    const std::string header =
        encode_batch_header({synced_index_, static_cast<uint32_t>(size), zeros, attempt, chain});
    chain_ =
        append_record({RecordType::kBatchHeader, term_before, index_before, header}, chain, out);
    append_body(batch, out);
    chain_ = append_record({RecordType::kTrailer, last_term_, last_index_, {}}, chain_, out);
    const uint32_t counted = zero_units(offset, out);
    if (counted == zeros) return out;
    zeros = counted;
  }
  BOOKSTORE_CHECK(false, "no consistent encoding for a batch of ", size, " bytes at ", offset);
}

void Wal::append_body(const Batch& batch, std::string& out) {
  if (batch.hard_state) {
    hard_state_ = *batch.hard_state;
    const std::string payload = encode_hard_state(*batch.hard_state);
    chain_ = append_record({RecordType::kHardState, hard_state_.term, last_index_, payload}, chain_,
                           out);
  }
  if (batch.restart) {
    last_index_ = batch.restart->index;
    last_term_ = batch.restart->term;
    chain_ = append_record({RecordType::kRestart, last_term_, last_index_, {}}, chain_, out);
  }
  for (const EntryView& entry : batch.entries) {
    chain_ =
        append_record({type_of(entry.kind), entry.term, entry.index, entry.payload}, chain_, out);
    last_index_ = entry.index;
    last_term_ = entry.term;
  }
}

absl::Status Wal::write_batch(const std::string& batch) {
  BOOKSTORE_RETURN_IF_ERROR(file_->write(offset_, batch));
  BOOKSTORE_RETURN_IF_ERROR(file_->sync());
  synced_index_ = last_index_;
  offset_ += batch.size();
  counters_.bytes += batch.size();
  // Roll after a batch, so that the existence of a segment proves that all earlier segments are
  // durable.
  if (offset_ < capacity_) return absl::OkStatus();
  const absl::Status rolled = roll();
  // This batch is durable and may be acknowledged. Only later appends fail.
  if (!rolled.ok()) health_ = base::annotate(rolled, "the order log cannot start a new segment");
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<DiskFile>> Wal::new_segment(const std::string& temporary) {
  auto file = disk_.create(temporary);
  absl::Status ready = file.status();
  if (ready.ok()) ready = (*file)->preallocate(options_.segment_size);
  if (ready.ok()) return file;
  if (!absl::IsResourceExhausted(ready) || !has_reserve_) return ready;
  // The spare segment has never been written, so it reads as zeros like any new segment.
  has_reserve_ = false;
  BOOKSTORE_RETURN_IF_ERROR(disk_.rename(kReserveName, temporary));
  return disk_.open(temporary);
}

absl::Status Wal::roll() {
  const uint64_t number = segment_ + 1;
  const std::string name = segment_name(number);
  const std::string temporary = name + ".tmp";
  BOOKSTORE_ASSIGN_OR_RETURN(auto file, new_segment(temporary));
  std::string start = encode_segment_header({number, last_index_, last_term_, chain_});
  // Every segment starts with the hard state, because earlier segments may be removed.
  if (!(hard_state_ == HardState())) {
    start += encode_batch({hard_state_, std::nullopt, {}}, start.size());
  }
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, start));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  BOOKSTORE_RETURN_IF_ERROR(disk_.rename(temporary, name));
  BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  file_ = std::move(file);
  segment_ = number;
  capacity_ = options_.segment_size;
  segments_[number] = last_index_;
  offset_ = start.size();
  ++counters_.segments;
  return absl::OkStatus();
}

void Wal::restore_reserve() {
  if (!options_.keep_reserve || has_reserve_) return;
  const auto reserve = [this]() -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk_.create(kReserveName));
    BOOKSTORE_RETURN_IF_ERROR(file->preallocate(options_.segment_size));
    BOOKSTORE_RETURN_IF_ERROR(file->sync());
    return disk_.sync_directory();
  };
  has_reserve_ = reserve().ok();
  if (!has_reserve_) (void)disk_.remove(kReserveName);  // Free a partial allocation.
}

std::vector<std::string> Wal::segments_up_to(uint64_t index) const {
  std::vector<std::string> names;
  for (auto segment = segments_.begin(); segment != segments_.end(); ++segment) {
    const auto next = std::next(segment);
    if (next == segments_.end() || next->second > index) break;
    names.push_back(segment_name(segment->first));
  }
  return names;
}

void Wal::forget_segments(const std::vector<std::string>& segments) {
  for (const std::string& name : segments) segments_.erase(*segment_number(name));
}

}  // namespace bookstore::order_executor
