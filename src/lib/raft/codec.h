#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "raft/message.h"

namespace bookstore::raft {

// Wire encoding of Raft messages and snapshots, built on base/bytes.h. The first byte is a format
// version. Protobuf is not used because equal entries must encode to equal bytes, which it does not
// guarantee.
//
// The decoders return nullopt for malformed input and allocate at most a small multiple of the
// input size. They check the encoding only; Node::step validates the content.

// Encodes a message for a peer. CHECK-fails on storage messages, which never leave the process.
std::string encode(const Message& message);
std::optional<Message> decode_message(std::string_view bytes);

std::string encode(const Snapshot& snapshot);
std::optional<Snapshot> decode_snapshot(std::string_view bytes);

}  // namespace bookstore::raft
