#include "order_executor/storage/partial_snapshot.h"

#include "base/bytes.h"
#include "base/status.h"

namespace bookstore::order_executor {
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
