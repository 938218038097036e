#include "order_executor/storage/snapshot_store.h"

#include <algorithm>
#include <charconv>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

constexpr std::string_view kSnapshotMagic = "BKSNAP\r\n";
constexpr size_t kHeaderSize = 8 + 4 + 8 + 8 + 8 + 8 + 8;
constexpr size_t kSnapshotsRetained = 2;
// Snapshots are synced in chunks of this size, so that WAL syncs do not wait for a whole snapshot.
constexpr size_t kSyncChunkSize = 1 << 20;

std::string encode_header(const Snapshot& snapshot) {
  base::ByteWriter out;
  out.raw(kSnapshotMagic);
  out.u32(snapshot.version);
  out.u64(snapshot.term);
  out.u64(snapshot.index);
  out.u64(snapshot.state.size());
  out.u64(base::hash64(snapshot.state));
  const uint64_t checksum = base::hash64(out.bytes());
  out.u64(checksum);
  BOOKSTORE_CHECK(out.bytes().size() == kHeaderSize, out.bytes().size());
  return out.take();
}

absl::Status remove_if_exists(Disk& disk, const std::string& name) {
  const absl::Status removed = disk.remove(name);
  return absl::IsNotFound(removed) ? absl::OkStatus() : removed;
}

}  // namespace

std::string snapshot_name(uint64_t index) {
  char name[40];
  std::snprintf(name, sizeof(name), "snapshot-%016llx.bin", static_cast<unsigned long long>(index));
  return name;
}

std::optional<uint64_t> snapshot_index(std::string_view name) {
  uint64_t index = 0;
  const std::string_view digits = name.substr(name.find('-') + 1);
  if (std::from_chars(digits.begin(), digits.end(), index, 16).ec != std::errc() ||
      snapshot_name(index) != name)
    return std::nullopt;
  return index;
}

absl::StatusOr<SnapshotStore::Loaded> SnapshotStore::load() {
  Loaded loaded;
  BOOKSTORE_ASSIGN_OR_RETURN(loaded.indexes, indexes());
  while (!loaded.indexes.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(loaded.newest, read(loaded.indexes.back()));
    if (loaded.newest) break;
    loaded.damaged.push_back(snapshot_name(loaded.indexes.back()));
    loaded.indexes.pop_back();
  }
  return loaded;
}

absl::Status SnapshotStore::quarantine(const std::vector<std::string>& damaged) {
  if (damaged.empty()) return absl::OkStatus();
  for (const std::string& name : damaged) {
    BOOKSTORE_RETURN_IF_ERROR(disk_.rename(name, name + ".damaged"));
  }
  return disk_.sync_directory();
}

absl::Status SnapshotStore::save(const Snapshot& snapshot) {
  const std::string name = snapshot_name(snapshot.index);
  const std::string temporary = name + ".tmp";
  absl::Status written = write(temporary, snapshot);
  if (!written.ok()) {
    // Best effort, to free the space on a full disk. Recovery also removes temporary files.
    (void)disk_.remove(temporary);
    return written;
  }
  BOOKSTORE_RETURN_IF_ERROR(disk_.rename(temporary, name));
  return disk_.sync_directory();
}

absl::Status SnapshotStore::write(const std::string& name, const Snapshot& snapshot) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk_.create(name));
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, encode_header(snapshot)));
  const std::string_view state = snapshot.state;
  for (size_t at = 0; at < state.size(); at += kSyncChunkSize) {
    BOOKSTORE_RETURN_IF_ERROR(file->write(kHeaderSize + at, state.substr(at, kSyncChunkSize)));
    BOOKSTORE_RETURN_IF_ERROR(file->sync());
  }
  return absl::OkStatus();
}

absl::Status SnapshotStore::prune(const std::vector<std::string>& segments) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<uint64_t> all, indexes());
  for (size_t i = 0; i + kSnapshotsRetained < all.size(); ++i) {
    BOOKSTORE_RETURN_IF_ERROR(remove_if_exists(disk_, snapshot_name(all[i])));
  }
  for (const std::string& segment : segments) {
    BOOKSTORE_RETURN_IF_ERROR(remove_if_exists(disk_, segment));
  }
  return disk_.sync_directory();
}

absl::StatusOr<std::vector<uint64_t>> SnapshotStore::indexes() {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk_.list());
  std::vector<uint64_t> indexes;
  for (const std::string& name : names) {
    if (const auto index = snapshot_index(name)) indexes.push_back(*index);
  }
  std::sort(indexes.begin(), indexes.end());
  return indexes;
}

absl::StatusOr<std::optional<Snapshot>> SnapshotStore::read(uint64_t index) {
  const std::string name = snapshot_name(index);
  BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk_.open(name));
  BOOKSTORE_ASSIGN_OR_RETURN(const uint64_t file_size, file->size());
  BOOKSTORE_ASSIGN_OR_RETURN(std::string bytes, file->read(0, file_size));
  base::ByteReader in(bytes);
  if (in.raw(kSnapshotMagic.size()) != kSnapshotMagic) return std::nullopt;
  Snapshot snapshot;
  snapshot.version = in.u32();
  snapshot.term = in.u64();
  snapshot.index = in.u64();
  const uint64_t size = in.u64();
  const uint64_t state_checksum = in.u64();
  const uint64_t header_checksum = in.u64();
  if (!in.ok() ||
      header_checksum != base::hash64(std::string_view(bytes).substr(0, kHeaderSize - 8))) {
    return std::nullopt;
  }
  if (snapshot.version != Snapshot::kVersion) {
    return absl::FailedPreconditionError(
        absl::StrCat("the snapshot ", name, " has an unsupported format: it has version ",
                     snapshot.version, ", and this executor reads version ", Snapshot::kVersion));
  }
  bytes.erase(0, kHeaderSize);
  if (snapshot.index != index || bytes.size() != size || base::hash64(bytes) != state_checksum) {
    return std::nullopt;
  }
  snapshot.state = std::move(bytes);
  return snapshot;
}

namespace {

constexpr char kPartialName[] = "snapshot.part";

absl::Status append(Disk& disk, bool first_chunk, uint64_t at, const std::string& bytes) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file,
                             first_chunk ? disk.create(kPartialName) : disk.open(kPartialName));
  BOOKSTORE_RETURN_IF_ERROR(file->write(at, bytes));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  return first_chunk ? disk.sync_directory() : absl::OkStatus();
}

absl::StatusOr<std::string> read_all(Disk& disk) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.open(kPartialName));
  BOOKSTORE_ASSIGN_OR_RETURN(const uint64_t size, file->size());
  return file->read(0, size);
}

}  // namespace

std::vector<SnapshotChunk> PartialSnapshot::load() {
  std::vector<SnapshotChunk> chunks;
  size_ = 0;
  const auto bytes = read_all(disk_);
  if (!bytes.ok()) return chunks;
  base::ByteReader in(*bytes);
  while (in.remaining() > 0) {
    const uint32_t size = in.u32();
    const auto chunk = decode_snapshot_chunk(in.raw(size));
    if (!in.ok() || !chunk) break;
    chunks.push_back(*chunk);
    size_ = bytes->size() - in.remaining();
  }
  return chunks;
}

void PartialSnapshot::add(const SnapshotChunk& chunk) {
  const bool first_chunk = chunk.offset == 0;
  if (!first_chunk && size_ == 0) return;  // The earlier chunks were not stored.
  if (first_chunk) size_ = 0;
  base::ByteWriter out;
  const std::string encoded = encode(chunk);
  out.u32(static_cast<uint32_t>(encoded.size()));
  out.raw(encoded);
  if (!append(disk_, first_chunk, size_, out.bytes()).ok()) return remove();
  size_ += out.bytes().size();
}

void PartialSnapshot::remove() {
  if (size_ == 0) return;
  size_ = 0;
  disk_.remove(kPartialName).IgnoreError();
}

}  // namespace bookstore::order_executor
