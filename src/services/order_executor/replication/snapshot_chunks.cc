#include "order_executor/replication/snapshot_chunks.h"

#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::order_executor {
namespace {

constexpr uint8_t kChunkVersion = 0xC1;
constexpr uint8_t kAnswerVersion = 0xA1;

std::string sealed(base::ByteWriter out) {
  const uint64_t sum = base::hash64(out.bytes());
  out.u64(sum);
  return out.take();
}

// Verifies and strips the trailing checksum. Returns empty on a mismatch.
std::optional<std::string_view> unsealed(std::string_view bytes) {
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
  out.varint(chunk.at.term);
  out.varint(chunk.at.index);
  out.varint(chunk.total_size);
  out.u64(chunk.total_sum);
  out.varint(chunk.offset);
  out.string(chunk.bytes);
  out.varint(chunk.term);
  return sealed(std::move(out));
}

std::optional<SnapshotChunk> decode_snapshot_chunk(std::string_view bytes) {
  const auto content = unsealed(bytes);
  if (!content) return std::nullopt;
  base::ByteReader in(*content);
  if (in.u8() != kChunkVersion) return std::nullopt;
  SnapshotChunk chunk;
  chunk.at.term = in.varint();
  chunk.at.index = in.varint();
  chunk.total_size = in.varint();
  chunk.total_sum = in.u64();
  chunk.offset = in.varint();
  chunk.bytes = in.string();
  chunk.term = in.varint();
  if (!in.finished()) return std::nullopt;
  return chunk;
}

std::string encode(const SnapshotChunkAnswer& answer) {
  base::ByteWriter out;
  out.u8(kAnswerVersion);
  out.varint(answer.at.term);
  out.varint(answer.at.index);
  out.u64(answer.total_sum);
  out.varint(answer.offset);
  return sealed(std::move(out));
}

std::optional<SnapshotChunkAnswer> decode_snapshot_chunk_answer(std::string_view bytes) {
  const auto content = unsealed(bytes);
  if (!content) return std::nullopt;
  base::ByteReader in(*content);
  if (in.u8() != kAnswerVersion) return std::nullopt;
  SnapshotChunkAnswer answer;
  answer.at.term = in.varint();
  answer.at.index = in.varint();
  answer.total_sum = in.u64();
  answer.offset = in.varint();
  if (!in.finished()) return std::nullopt;
  return answer;
}

SnapshotSender::SnapshotSender(raft::EntryId at, raft::Term term, std::string bytes,
                               uint64_t chunk_size)
    : at_(at),
      term_(term),
      bytes_(std::move(bytes)),
      sum_(base::hash64(bytes_)),
      chunk_size_(chunk_size) {
  BOOKSTORE_CHECK(!bytes_.empty() && chunk_size > 0, at.index);
}

std::optional<SnapshotChunk> SnapshotSender::next() {
  if (under_way_ || finished()) return std::nullopt;
  under_way_ = true;
  return SnapshotChunk{at_,  bytes_.size(), sum_, offset_, bytes_.substr(offset_, chunk_size_),
                       term_};
}

void SnapshotSender::on_answer(const SnapshotChunkAnswer& answer) {
  if (answer.at != at_ || answer.total_sum != sum_ || answer.offset > bytes_.size()) return;
  // The offset can decrease if the receiver restarted or the snapshot's checksum did not match.
  offset_ = answer.offset;
  under_way_ = false;
}

std::optional<SnapshotChunkAnswer> SnapshotReceiver::on_chunk(const SnapshotChunk& chunk) {
  if (chunk.total_size > size_max_ || chunk.offset > chunk.total_size ||
      chunk.bytes.size() > chunk.total_size - chunk.offset || chunk.at.index < at_.index) {
    return std::nullopt;
  }
  if (chunk.at != at_ || chunk.total_sum != total_sum_ || chunk.total_size != total_size_) {
    at_ = chunk.at;
    total_size_ = chunk.total_size;
    total_sum_ = chunk.total_sum;
    received_.clear();
    complete_ = taken_ = false;
  }
  if (!complete_ && chunk.offset == received_.size()) {
    received_ += chunk.bytes;
    if (received_.size() == total_size_) {
      complete_ = base::hash64(received_) == total_sum_;
      if (!complete_) received_.clear();
    }
  }
  return SnapshotChunkAnswer{at_, total_sum_, complete_ ? total_size_ : received_.size()};
}

std::optional<std::string> SnapshotReceiver::take() {
  if (!complete_ || taken_) return std::nullopt;
  taken_ = true;
  return std::exchange(received_, {});
}

}  // namespace bookstore::order_executor
