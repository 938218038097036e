#include "order_executor/transport/peer_message.h"

#include "raft/codec.h"

namespace bookstore::order_executor {
namespace {

enum class LetterKind : char { kMessage = 'm', kChunk = 'c', kChunkAnswer = 'a' };

template <class T>
std::optional<Member::Content> content_of(std::optional<T> decoded) {
  if (!decoded) return std::nullopt;
  return Member::Content(std::move(*decoded));
}

}  // namespace

std::string encode_letter(const Member::Content& content) {
  const auto sealed = [](LetterKind kind, const std::string& bytes) {
    return static_cast<char>(kind) + bytes;
  };
  if (const auto* message = std::get_if<raft::Message>(&content)) {
    return sealed(LetterKind::kMessage, raft::encode(*message));
  }
  if (const auto* chunk = std::get_if<SnapshotChunk>(&content)) {
    return sealed(LetterKind::kChunk, encode(*chunk));
  }
  return sealed(LetterKind::kChunkAnswer, encode(std::get<SnapshotChunkAnswer>(content)));
}

std::optional<Member::Content> decode_letter(std::string_view bytes) {
  if (bytes.empty()) return std::nullopt;
  const std::string_view content = bytes.substr(1);
  switch (static_cast<LetterKind>(bytes[0])) {
    case LetterKind::kMessage:
      return content_of(raft::decode_message(content));
    case LetterKind::kChunk:
      return content_of(decode_snapshot_chunk(content));
    case LetterKind::kChunkAnswer:
      return content_of(decode_snapshot_chunk_answer(content));
  }
  return std::nullopt;
}

}  // namespace bookstore::order_executor
