#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "causality/vector_clock.h"
#include "checkers/order_lifecycle.h"

namespace bookstore::rpc {

// The gRPC request metadata of a call that concerns an order: the order, its epoch (which run of
// the order's checks this is) and the sender's vector clock.
struct OrderMetadata {
  std::string order_id;
  checkers::Epoch epoch;
  causality::VectorClock clock;
};
std::string encode_order(const OrderMetadata& order);
// Returns empty if `bytes` is malformed or has no order id.
std::optional<OrderMetadata> decode_order(std::string_view bytes);

// Encodes the reply's clock as a delta: only the entries of `clock` that are ahead of `incoming`,
// the clock that the caller sent.
std::string encode_reply_clock(const causality::VectorClock& clock,
                               const causality::VectorClock& incoming);

}  // namespace bookstore::rpc
