#include "order_executor/replication/snapshot_chunks.h"

#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::order_executor {
namespace {

constexpr uint8_t kChunkVersion = 0xC1;
constexpr uint8_t kAckVersion = 0xA1;

std::string with_checksum(base::ByteWriter out) {
  const uint64_t checksum = base::hash64(out.bytes());
  out.u64(checksum);
  return out.take();
}

// Verifies and strips the trailing checksum. Returns empty on a mismatch.
std::optional<std::string_view> strip_checksum(std::string_view bytes) {
  if (bytes.size() < 8) return std::nullopt;
  const std::string_view content = bytes.substr(0, bytes.size() - 8);
  base::ByteReader in(bytes.substr(content.size()));
  if (in.u64() != base::hash64(content)) return std::nullopt;
  return content;
}

}  // namespace

std::string encode(const SnapshotChunk& chunk) {
  base::ByteWriter out;
  out.u8(kChunkVersion);
  out.varint(chunk.last_entry.term);
  out.varint(chunk.last_entry.index);
  out.varint(chunk.total_size);
  out.u64(chunk.total_checksum);
  out.varint(chunk.offset);
  out.string(chunk.bytes);
  out.varint(chunk.term);
  return with_checksum(std::move(out));
}

std::optional<SnapshotChunk> decode_snapshot_chunk(std::string_view bytes) {
  const auto content = strip_checksum(bytes);
  if (!content) return std::nullopt;
  base::ByteReader in(*content);
  if (in.u8() != kChunkVersion) return std::nullopt;
  SnapshotChunk chunk;
  chunk.last_entry.term = in.varint();
  chunk.last_entry.index = in.varint();
  chunk.total_size = in.varint();
  chunk.total_checksum = in.u64();
  chunk.offset = in.varint();
  chunk.bytes = in.string();
  chunk.term = in.varint();
  if (!in.finished()) return std::nullopt;
  return chunk;
}

std::string encode(const SnapshotChunkAck& ack) {
  base::ByteWriter out;
  out.u8(kAckVersion);
  out.varint(ack.last_entry.term);
  out.varint(ack.last_entry.index);
  out.u64(ack.total_checksum);
  out.varint(ack.offset);
  return with_checksum(std::move(out));
}

std::optional<SnapshotChunkAck> decode_snapshot_chunk_ack(std::string_view bytes) {
  const auto content = strip_checksum(bytes);
  if (!content) return std::nullopt;
  base::ByteReader in(*content);
  if (in.u8() != kAckVersion) return std::nullopt;
  SnapshotChunkAck ack;
  ack.last_entry.term = in.varint();
  ack.last_entry.index = in.varint();
  ack.total_checksum = in.u64();
  ack.offset = in.varint();
  if (!in.finished()) return std::nullopt;
  return ack;
}

SnapshotSender::SnapshotSender(raft::EntryId last_entry, raft::Term term, std::string bytes,
                               uint64_t chunk_size)
    : last_entry_(last_entry),
      term_(term),
      bytes_(std::move(bytes)),
      checksum_(base::hash64(bytes_)),
      chunk_size_(chunk_size) {
  BOOKSTORE_CHECK(!bytes_.empty() && chunk_size > 0, last_entry.index);
}

std::optional<SnapshotChunk> SnapshotSender::next() {
  if (in_flight_ || finished()) return std::nullopt;
  in_flight_ = true;
  return SnapshotChunk{
      last_entry_, bytes_.size(), checksum_, offset_, bytes_.substr(offset_, chunk_size_), term_};
}

void SnapshotSender::on_ack(const SnapshotChunkAck& ack) {
  if (ack.last_entry != last_entry_ || ack.total_checksum != checksum_ ||
      ack.offset > bytes_.size())
    return;
  // The offset can decrease if the receiver restarted or the snapshot's checksum did not match.
  offset_ = ack.offset;
  in_flight_ = false;
}

std::optional<SnapshotChunkAck> SnapshotReceiver::on_chunk(const SnapshotChunk& chunk) {
  if (chunk.total_size > size_max_ || chunk.offset > chunk.total_size ||
      chunk.bytes.size() > chunk.total_size - chunk.offset ||
      chunk.last_entry.index < last_entry_.index) {
    return std::nullopt;
  }
  if (chunk.last_entry != last_entry_ || chunk.total_checksum != total_checksum_ ||
      chunk.total_size != total_size_) {
    last_entry_ = chunk.last_entry;
    total_size_ = chunk.total_size;
    total_checksum_ = chunk.total_checksum;
    received_.clear();
    complete_ = taken_ = false;
  }
  if (!complete_ && chunk.offset == received_.size()) {
    received_ += chunk.bytes;
    if (received_.size() == total_size_) {
      complete_ = base::hash64(received_) == total_checksum_;
      if (!complete_) received_.clear();
    }
  }
  return SnapshotChunkAck{last_entry_, total_checksum_, complete_ ? total_size_ : received_.size()};
}

std::optional<std::string> SnapshotReceiver::take() {
  if (!complete_ || taken_) return std::nullopt;
  taken_ = true;
  return std::exchange(received_, {});
}

}  // namespace bookstore::order_executor
