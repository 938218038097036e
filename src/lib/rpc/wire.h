#pragma once

#include <google/protobuf/message_lite.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include "absl/status/status.h"

// How our types travel inside gRPC. Private to rpc: the only header here that shows gRPC.
namespace bookstore::rpc {

inline constexpr char kOrderKey[] = "bookstore-order-bin";  // request: order id, epoch, clock
inline constexpr char kClockKey[] = "bookstore-clock-bin";  // reply, trailing: what it adds to that
inline constexpr char kTraceKey[] = "traceparent";          // W3C Trace Context, level 1

grpc::Status to_grpc(const absl::Status& status);
absl::Status from_grpc(const grpc::Status& status);

// Some messages carry a card number, and gRPC lets go of its memory as it is: the next reader of
// that memory would find the number. So what is written here is zeroed once it is sent...
grpc::ByteBuffer to_buffer(const google::protobuf::MessageLite& message);
// ...and what arrived is zeroed where it lies once it is read, whether it was readable or not. A
// last piece of less than 24 bytes, where the network cut a message, is gRPC's copy; the
// connection's next message overwrites the original.
[[nodiscard]] bool from_buffer(const grpc::ByteBuffer& buffer,
                               google::protobuf::MessageLite* message);

}  // namespace bookstore::rpc
