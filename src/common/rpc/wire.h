#pragma once

#include <google/protobuf/message_lite.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include "absl/status/status.h"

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

}  // namespace bookstore::rpc
