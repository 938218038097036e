#include "order_executor/storage/hard_state_store.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

constexpr std::string_view kHardStateMagic = "BKHARD\r\n";
constexpr uint32_t kHardStateVersion = 1;
constexpr size_t kSlotRecordSize = 8 + 4 + 6 * 8;
// A record must be written atomically. A torn record reads as corrupt, and a failed sync followed
// by a crash could leave one in each file.
static_assert(kSlotRecordSize <= kTearUnit);

constexpr uint64_t kLostFlag = 1, kSingleMemberFlag = 2;
constexpr int kSegmentSizeShift = 2, kSegmentNumberShift = 32;
constexpr uint64_t kSegmentSizeMax = (uint64_t{1} << (kSegmentNumberShift - kSegmentSizeShift)) - 1;

std::string name_of(int slot) {
  return absl::StrCat("hard-state-", slot, ".bin");
}

struct SlotRecord {
  uint64_t sequence = 0;
  HardStateStore::StoredState stored;
};

std::string encode(const SlotRecord& record) {
  base::ByteWriter out;
  out.raw(kHardStateMagic);
  out.u32(kHardStateVersion);
  out.u64(record.sequence);
  out.u64(record.stored.term);
  out.u64(record.stored.vote);
  const SegmentExtent& segment = record.stored.newest_segment;
  out.u64((record.stored.lost_after ? kLostFlag : 0) |
          (record.stored.single_member ? kSingleMemberFlag : 0) |
          std::min(segment.size, kSegmentSizeMax) << kSegmentSizeShift |
          segment.number << kSegmentNumberShift);
  out.u64(record.stored.lost_after.value_or(0));
  const uint64_t checksum = base::hash64(out.bytes());
  out.u64(checksum);
  BOOKSTORE_CHECK(out.bytes().size() == kSlotRecordSize, out.bytes().size());
  return out.take();
}

std::optional<SlotRecord> decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  SlotRecord record;
  if (in.raw(kHardStateMagic.size()) != kHardStateMagic || in.u32() != kHardStateVersion)
    return std::nullopt;
  record.sequence = in.u64();
  record.stored.term = in.u64();
  record.stored.vote = in.u64();
  const uint64_t flags = in.u64();
  const uint64_t lost_after = in.u64();
  record.stored.single_member = (flags & kSingleMemberFlag) != 0;
  record.stored.newest_segment = {flags >> kSegmentNumberShift,
                                  flags >> kSegmentSizeShift & kSegmentSizeMax};
  if (in.u64() != base::hash64(bytes.substr(0, kSlotRecordSize - 8)) || !in.finished())
    return std::nullopt;
  if ((flags & kLostFlag) != 0) record.stored.lost_after = lost_after;
  return record;
}

}  // namespace

absl::StatusOr<bool> HardStateStore::exists(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  return std::any_of(names.begin(), names.end(), [](const std::string& name) {
    return name == name_of(0) || name == name_of(1);
  });
}

absl::StatusOr<std::unique_ptr<HardStateStore>> HardStateStore::open(Disk& disk) {
  std::unique_ptr<HardStateStore> store(new HardStateStore(disk));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  int missing = 0;
  int damaged = 0;
  for (int slot = 0; slot < 2; ++slot) {
    auto& file = store->files_[slot];
    if (std::find(names.begin(), names.end(), name_of(slot)) == names.end()) {
      ++missing;
      continue;
    }
    BOOKSTORE_ASSIGN_OR_RETURN(file, disk.open(name_of(slot)));
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string bytes, file->read(0, kSlotRecordSize));
    const auto record = decode(bytes);
    if (all_zeros(bytes)) {
      ++missing;  // A crash occurred between creating the file and its first write.
    } else if (!record || record->sequence % 2 != static_cast<uint64_t>(slot)) {
      ++damaged;
    } else if (record->sequence >= store->sequence_) {
      store->sequence_ = record->sequence;
      store->stored_ = record->stored;
    }
  }
  if (damaged == 2) {
    return absl::DataLossError(absl::StrCat("both ", name_of(0), " and ", name_of(1),
                                            " are damaged, so the term and vote are unknown"));
  }
  store->may_be_outdated_ = damaged + missing > 0;
  return store;
}

absl::Status HardStateStore::create_slot(int slot) {
  BOOKSTORE_ASSIGN_OR_RETURN(files_[slot], disk_.create(name_of(slot)));
  BOOKSTORE_RETURN_IF_ERROR(files_[slot]->preallocate(kSlotRecordSize));
  return files_[slot]->sync();
}

absl::Status HardStateStore::save(const StoredState& stored) {
  return saved_ ? write_next_slot(stored) : save_to_both(stored);
}

absl::Status HardStateStore::save_to_both(const StoredState& stored) {
  if (!std::exchange(saved_, true) && may_be_outdated_) {
    for (int slot = 0; slot < 2; ++slot) {
      if (files_[slot] == nullptr) BOOKSTORE_RETURN_IF_ERROR(create_slot(slot));
    }
    BOOKSTORE_RETURN_IF_ERROR(disk_.sync_directory());
  }
  BOOKSTORE_RETURN_IF_ERROR(write_next_slot(stored));
  return write_next_slot(stored);
}

absl::Status HardStateStore::write_next_slot(const StoredState& stored) {
  stored_ = stored;
  ++sequence_;
  DiskFile& file = *files_[sequence_ % 2];
  BOOKSTORE_RETURN_IF_ERROR(file.write(0, encode({sequence_, stored})));
  return file.sync();
}

}  // namespace bookstore::order_executor
