#include "order_executor/storage/hard_state_store.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"
#include "order_executor/storage/wal_format.h"

namespace bookstore::order_executor {
namespace {

constexpr std::string_view kPromiseMagic = "BKPROM\r\n";
constexpr uint32_t kPromiseVersion = 1;
constexpr size_t kPromiseSize = 8 + 4 + 6 * 8;
// A record must be written atomically. A torn record reads as corrupt, and a failed sync followed
// by a crash could leave one in each file.
static_assert(kPromiseSize <= kTearUnit);

constexpr uint64_t kLost = 1, kAlone = 2;

std::string name_of(int slot) {
  return absl::StrCat("promise-", slot, ".bin");
}

struct Written {
  uint64_t sequence = 0;
  Promises::Kept kept;
};

std::string encode(const Written& written) {
  base::ByteWriter out;
  out.raw(kPromiseMagic);
  out.u32(kPromiseVersion);
  out.u64(written.sequence);
  out.u64(written.kept.term);
  out.u64(written.kept.vote);
  out.u64((written.kept.lost_after ? kLost : 0) | (written.kept.alone ? kAlone : 0));
  out.u64(written.kept.lost_after.value_or(0));
  const uint64_t sum = base::hash64(out.bytes());
  out.u64(sum);
  BOOKSTORE_CHECK(out.bytes().size() == kPromiseSize, out.bytes().size());
  return out.take();
}

std::optional<Written> decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  Written written;
  if (in.raw(kPromiseMagic.size()) != kPromiseMagic || in.u32() != kPromiseVersion)
    return std::nullopt;
  written.sequence = in.u64();
  written.kept.term = in.u64();
  written.kept.vote = in.u64();
  const uint64_t flags = in.u64();
  const uint64_t lost_after = in.u64();
  written.kept.alone = (flags & kAlone) != 0;
  if (in.u64() != base::hash64(bytes.substr(0, kPromiseSize - 8)) || !in.finished())
    return std::nullopt;
  if ((flags & kLost) != 0) written.kept.lost_after = lost_after;
  return written;
}

}  // namespace

absl::StatusOr<bool> Promises::made(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  return std::any_of(names.begin(), names.end(), [](const std::string& name) {
    return name == name_of(0) || name == name_of(1);
  });
}

absl::StatusOr<std::unique_ptr<Promises>> Promises::open(Disk& disk) {
  std::unique_ptr<Promises> promises(new Promises(disk));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.list());
  int missing = 0;
  int damaged = 0;
  for (int slot = 0; slot < 2; ++slot) {
    auto& file = promises->files_[slot];
    if (std::find(names.begin(), names.end(), name_of(slot)) == names.end()) {
      ++missing;
      continue;
    }
    BOOKSTORE_ASSIGN_OR_RETURN(file, disk.open(name_of(slot)));
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string bytes, file->read(0, kPromiseSize));
    const auto written = decode(bytes);
    if (all_zeros(bytes)) {
      ++missing;  // A crash occurred between creating the file and its first write.
    } else if (!written || written->sequence % 2 != static_cast<uint64_t>(slot)) {
      ++damaged;
    } else if (written->sequence >= promises->sequence_) {
      promises->sequence_ = written->sequence;
      promises->kept_ = written->kept;
    }
  }
  if (damaged == 2) {
    return absl::DataLossError(
        absl::StrCat("both ", name_of(0), " and ", name_of(1),
                     " are damaged, so the term and vote are unknown: restore the directory from a "
                     "backup, or remove this member from the cluster and let it join again with an "
                     "empty directory"));
  }
  promises->may_be_outdated_ = damaged + missing > 0;
  for (int slot = 0; slot < 2; ++slot) {
    if (promises->files_[slot] == nullptr) BOOKSTORE_RETURN_IF_ERROR(promises->make(slot));
  }
  if (missing > 0) BOOKSTORE_RETURN_IF_ERROR(disk.sync_directory());
  // Write the state to both files, so that either one can be lost later.
  BOOKSTORE_RETURN_IF_ERROR(promises->keep(promises->kept_));
  BOOKSTORE_RETURN_IF_ERROR(promises->keep(promises->kept_));
  return promises;
}

absl::Status Promises::make(int slot) {
  BOOKSTORE_ASSIGN_OR_RETURN(files_[slot], disk_.create(name_of(slot)));
  BOOKSTORE_RETURN_IF_ERROR(files_[slot]->preallocate(kPromiseSize));
  return files_[slot]->sync();
}

absl::Status Promises::keep(const Kept& kept) {
  kept_ = kept;
  ++sequence_;
  DiskFile& file = *files_[sequence_ % 2];
  BOOKSTORE_RETURN_IF_ERROR(file.write(0, encode({sequence_, kept})));
  return file.sync();
}

}  // namespace bookstore::order_executor
