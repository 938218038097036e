#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "order_executor/replication/raft_driver.h"

namespace bookstore::order_executor {

// The wire encoding of a message between members: a type byte followed by a Raft message, a
// snapshot chunk or a chunk acknowledgement. decode_peer_message() returns empty for invalid input.
std::string encode_peer_message(const RaftDriver::Content& content);
std::optional<RaftDriver::Content> decode_peer_message(std::string_view bytes);

}  // namespace bookstore::order_executor
