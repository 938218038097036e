#pragma once

#include <google/protobuf/message_lite.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "causality/vector_clock.h"
#include "checkers/order_lifecycle.h"

// Conversions between this project's types and gRPC's metadata, statuses and buffers. Internal to
// rpc.
namespace bookstore::rpc {

inline constexpr char kOrderKey[] = "bookstore-order-bin";  // Request: order id, epoch, clock.
inline constexpr char kClockKey[] = "bookstore-clock-bin";  // Reply trailer: clock delta.
inline constexpr char kTraceKey[] = "traceparent";          // W3C Trace Context, level 1.

grpc::Status to_grpc(const absl::Status& status);
absl::Status from_grpc(const grpc::Status& status);

// Serialises `message` into a buffer that is zeroed when gRPC releases it. Some messages contain a
// card number, and gRPC frees memory without clearing it.
grpc::ByteBuffer to_buffer(const google::protobuf::MessageLite& message);
// Parses `buffer` and then zeroes it in place, even if parsing fails. Returns false on failure. If
// the network split the message, a final fragment of less than 24 bytes is a copy made by gRPC; its
// original is overwritten by the connection's next message.
[[nodiscard]] bool from_buffer(const grpc::ByteBuffer& buffer,
                               google::protobuf::MessageLite* message);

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
