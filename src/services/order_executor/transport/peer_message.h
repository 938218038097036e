#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "order_executor/replication/raft_driver.h"

namespace bookstore::order_executor {

// What one member sends another, as bytes: a letter of the protocol, a piece of a snapshot, or the
// answer to one. Empty on anything that encode() cannot have made.
std::string encode_letter(const Member::Content& content);
std::optional<Member::Content> decode_letter(std::string_view bytes);

}  // namespace bookstore::order_executor
