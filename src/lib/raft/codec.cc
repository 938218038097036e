#include "raft/codec.h"

#include "base/bytes.h"
#include "base/check.h"

namespace bookstore::raft {
namespace {

constexpr uint8_t kMessageVersion = 1;
enum Flag : uint8_t { kReject = 1, kByTransfer = 2, kHasSnapshot = 4 };
constexpr uint8_t kFlags = 7;
// Minimum encoded size of an entry: one byte each for term, index, kind and length.
constexpr uint64_t kEntryBytesMin = 4;

void write(const std::vector<NodeId>& ids, base::ByteWriter& out) {
  out.varint(ids.size());
  for (const NodeId id : ids) out.varint(id);
}

bool read(base::ByteReader& in, std::vector<NodeId>& ids) {
  const uint64_t count = in.varint();
  if (count > in.remaining()) return false;
  ids.reserve(count);
  for (uint64_t i = 0; i < count; ++i) ids.push_back(in.varint());
  return in.ok();
}

void write(const Snapshot& snapshot, base::ByteWriter& out) {
  out.varint(snapshot.last_included.term);
  out.varint(snapshot.last_included.index);
  write(snapshot.config.voters, out);
  write(snapshot.config.voters_outgoing, out);
  write(snapshot.config.learners, out);
  write(snapshot.config.learners_next, out);
  out.u8(snapshot.config.auto_leave ? 1 : 0);
  out.string(snapshot.data.bytes());
}

bool read(base::ByteReader& in, Snapshot& snapshot) {
  snapshot.last_included.term = in.varint();
  snapshot.last_included.index = in.varint();
  ConfState& config = snapshot.config;
  if (!read(in, config.voters) || !read(in, config.voters_outgoing) || !read(in, config.learners) ||
      !read(in, config.learners_next)) {
    return false;
  }
  const uint8_t auto_leave = in.u8();
  config.auto_leave = auto_leave == 1;
  const uint64_t size = in.varint();
  if (auto_leave > 1 || size > in.remaining()) return false;
  snapshot.data = Payload(in.raw(size));
  return in.ok();
}

void write(const Entry& entry, base::ByteWriter& out) {
  out.varint(entry.term);
  out.varint(entry.index);
  out.u8(static_cast<uint8_t>(entry.kind));
  out.string(entry.data.bytes());
}

bool read(base::ByteReader& in, Entry& entry) {
  entry.term = in.varint();
  entry.index = in.varint();
  const uint8_t kind = in.u8();
  const uint64_t size = in.varint();
  if (kind > static_cast<uint8_t>(EntryKind::kConfChangeV2) || size > in.remaining()) return false;
  entry.kind = static_cast<EntryKind>(kind);
  entry.data = Payload(in.raw(size));
  return in.ok();
}

}  // namespace

std::string encode(const Message& message) {
  BOOKSTORE_CHECK(!is_local(message.type) && message.responses.empty(),
                  "cannot encode a local storage message");
  base::ByteWriter out;
  out.u8(kMessageVersion);
  out.u8(static_cast<uint8_t>(message.type));
  out.u8(static_cast<uint8_t>((message.reject ? kReject : 0) |
                              (message.by_transfer ? kByTransfer : 0) |
                              (message.snapshot != nullptr ? kHasSnapshot : 0)));
  for (const uint64_t field :
       {message.from, message.to, message.term, message.log_term, message.index, message.commit,
        message.vote, message.reject_hint, message.read_round, message.known_commit.term,
        message.known_commit.index}) {
    out.varint(field);
  }
  out.varint(message.entries.size());
  for (const Entry& entry : message.entries) write(entry, out);
  if (message.snapshot != nullptr) write(*message.snapshot, out);
  return out.take();
}

std::optional<Message> decode_message(std::string_view bytes) {
  base::ByteReader in(bytes);
  const uint8_t version = in.u8();
  const uint8_t type = in.u8();
  const uint8_t flags = in.u8();
  if (version != kMessageVersion || type >= kMessageTypes || flags > kFlags) return std::nullopt;
  Message message;
  message.type = static_cast<MessageType>(type);
  if (is_local(message.type)) return std::nullopt;
  message.reject = (flags & kReject) != 0;
  message.by_transfer = (flags & kByTransfer) != 0;
  for (uint64_t* field :
       {&message.from, &message.to, &message.term, &message.log_term, &message.index,
        &message.commit, &message.vote, &message.reject_hint, &message.read_round,
        &message.known_commit.term, &message.known_commit.index}) {
    *field = in.varint();
  }
  const uint64_t count = in.varint();
  if (count > in.remaining() / kEntryBytesMin) return std::nullopt;
  message.entries.resize(count);
  for (Entry& entry : message.entries) {
    if (!read(in, entry)) return std::nullopt;
  }
  if ((flags & kHasSnapshot) != 0) {
    auto snapshot = std::make_shared<Snapshot>();
    if (!read(in, *snapshot)) return std::nullopt;
    message.snapshot = std::move(snapshot);
  }
  if (!in.finished()) return std::nullopt;
  return message;
}

std::string encode(const Snapshot& snapshot) {
  base::ByteWriter out;
  out.u8(kMessageVersion);
  write(snapshot, out);
  return out.take();
}

std::optional<Snapshot> decode_snapshot(std::string_view bytes) {
  base::ByteReader in(bytes);
  Snapshot snapshot;
  if (in.u8() != kMessageVersion || !read(in, snapshot) || !in.finished()) return std::nullopt;
  return snapshot;
}

}  // namespace bookstore::raft
