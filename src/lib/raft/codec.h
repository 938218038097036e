#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "raft/message.h"

namespace bookstore::raft {

// The bytes of what goes between nodes (base/bytes.h; first byte: version). Equal entries must have
// equal bytes, which protobuf does not promise. A decoder is empty on anything
// that its encoder cannot have made; it never allocates more than a small multiple of what it got.
// Whether a message makes sense is not its business: Node::step judges that.

// Not for messages to storage threads, which stay in the process.
std::string encode(const Message& message);
std::optional<Message> decode_message(std::string_view bytes);

std::string encode(const Snapshot& snapshot);
std::optional<Snapshot> decode_snapshot(std::string_view bytes);

}  // namespace bookstore::raft
