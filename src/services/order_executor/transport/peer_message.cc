#include "order_executor/transport/peer_message.h"

#include "raft/codec.h"

namespace bookstore::order_executor {
namespace {

enum class PeerMessageKind : char { kMessage = 'm', kChunk = 'c', kChunkAck = 'a' };

template <class T>
std::optional<RaftDriver::Content> content_of(std::optional<T> decoded) {
  if (!decoded) return std::nullopt;
  return RaftDriver::Content(std::move(*decoded));
}

}  // namespace

std::string encode_peer_message(const RaftDriver::Content& content) {
  const auto tagged = [](PeerMessageKind kind, const std::string& bytes) {
    return static_cast<char>(kind) + bytes;
  };
  if (const auto* message = std::get_if<raft::Message>(&content)) {
    return tagged(PeerMessageKind::kMessage, raft::encode(*message));
  }
  if (const auto* chunk = std::get_if<SnapshotChunk>(&content)) {
    return tagged(PeerMessageKind::kChunk, encode(*chunk));
  }
  return tagged(PeerMessageKind::kChunkAck, encode(std::get<SnapshotChunkAck>(content)));
}

std::optional<RaftDriver::Content> decode_peer_message(std::string_view bytes) {
  if (bytes.empty()) return std::nullopt;
  const std::string_view content = bytes.substr(1);
  switch (static_cast<PeerMessageKind>(bytes[0])) {
    case PeerMessageKind::kMessage:
      return content_of(raft::decode_message(content));
    case PeerMessageKind::kChunk:
      return content_of(decode_snapshot_chunk(content));
    case PeerMessageKind::kChunkAck:
      return content_of(decode_snapshot_chunk_ack(content));
  }
  return std::nullopt;
}

}  // namespace bookstore::order_executor
