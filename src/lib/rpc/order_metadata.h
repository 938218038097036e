#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "causality/order_lifecycle.h"
#include "causality/vector_clock.h"

namespace bookstore::rpc {

// What a call about an order says in its metadata: which order, which of its attempts, and what its
// sender knows.
struct OrderMetadata {
  std::string order_id;
  causality::Epoch epoch;
  causality::VectorClock clock;
};
std::string encode_order(const OrderMetadata& order);
// Empty on anything encode_order() cannot have made.
std::optional<OrderMetadata> decode_order(std::string_view bytes);

// What the reply carries: what its caller cannot know already, having sent `incoming`.
std::string encode_reply_clock(const causality::VectorClock& clock,
                               const causality::VectorClock& incoming);

}  // namespace bookstore::rpc
