#include "rpc/wire.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"
#include "bookstore/common/v1/common.pb.h"
#include "rpc/call_context.h"
#include "rpc/tsan_annotations.h"

namespace bookstore::rpc {
namespace {

constexpr char kDetailUrl[] = "type.googleapis.com/bookstore.common.v1.ErrorDetail";

void zero_and_free(void* bytes, size_t size) {
  const GrpcCallbackScope callback_scope;
  ::explicit_bzero(bytes, size);
  std::free(bytes);
}

// Writing is safe because each message has its own part of the connection's receive buffer.
void zero(const grpc::Slice& slice) {
  ::explicit_bzero(const_cast<uint8_t*>(slice.begin()), slice.size());
}

bool parse(const std::vector<grpc::Slice>& slices, google::protobuf::MessageLite* message) {
  if (slices.size() == 1) {
    return message->ParseFromArray(slices[0].begin(), static_cast<int>(slices[0].size()));
  }
  std::string bytes;
  size_t size = 0;
  for (const grpc::Slice& slice : slices) size += slice.size();
  bytes.reserve(size);  // Reallocation would leave unzeroed copies.
  for (const grpc::Slice& slice : slices) {
    bytes.append(reinterpret_cast<const char*>(slice.begin()), slice.size());
  }
  const bool parsed = message->ParseFromString(bytes);
  ::explicit_bzero(bytes.data(), bytes.size());
  return parsed;
}

}  // namespace

absl::Status make_error(absl::StatusCode status_code, std::string_view code,
                        std::string_view message, bool retryable, int64_t retry_after_ms) {
  absl::Status status(status_code, base::absl_view(message));
  common::v1::ErrorDetail detail;
  detail.set_code(std::string(code));
  detail.set_retryable(retryable);
  detail.set_retry_after_ms(retry_after_ms);
  status.SetPayload(kDetailUrl, absl::Cord(detail.SerializeAsString()));
  return status;
}

std::optional<ErrorDetail> error_detail_of(const absl::Status& status) {
  const auto payload = status.GetPayload(kDetailUrl);
  common::v1::ErrorDetail detail;
  if (!payload || !detail.ParseFromString(std::string(*payload))) return {};
  return ErrorDetail{detail.code(), detail.retryable(), detail.retry_after_ms()};
}

std::optional<int64_t> circuit_open_retry_after_ms(const absl::Status& status) {
  const auto error_detail = error_detail_of(status);
  if (!error_detail || error_detail->code != kCircuitOpen) return std::nullopt;
  return error_detail->retry_after_ms;
}

grpc::Status to_grpc(const absl::Status& status) {
  if (status.ok()) return grpc::Status::OK;
  const auto payload = status.GetPayload(kDetailUrl);
  return grpc::Status(static_cast<grpc::StatusCode>(status.code()), base::str(status.message()),
                      payload ? std::string(*payload) : std::string());
}

absl::Status from_grpc(const grpc::Status& status) {
  if (status.ok()) return absl::OkStatus();
  absl::Status result(static_cast<absl::StatusCode>(status.error_code()), status.error_message());
  if (!status.error_details().empty()) {
    result.SetPayload(kDetailUrl, absl::Cord(status.error_details()));
  }
  return result;
}

grpc::ByteBuffer to_buffer(const google::protobuf::MessageLite& message) {
  const size_t size = message.ByteSizeLong();
  void* bytes = std::malloc(std::max<size_t>(size, 1));
  BOOKSTORE_CHECK(bytes != nullptr, "no memory for a message of ", size, " bytes");
  auto* const start = static_cast<uint8_t*>(bytes);
  const uint8_t* const end = message.SerializeWithCachedSizesToArray(start);
  BOOKSTORE_CHECK(end == start + size, "the message changed while it was serialised");
  const grpc::Slice slice(bytes, size, zero_and_free);
  return grpc::ByteBuffer(&slice, 1);
}

bool from_buffer(const grpc::ByteBuffer& buffer, google::protobuf::MessageLite* message) {
  std::vector<grpc::Slice> slices;
  if (!buffer.Dump(&slices).ok()) return false;
  const bool parsed = parse(slices, message);
  for (const grpc::Slice& slice : slices) zero(slice);
  return parsed;
}

std::string encode_order(const OrderMetadata& order) {
  // This runs for every call, so the result is built with a single concatenation.
  base::ByteWriter length, epoch;
  length.varint(order.order_id.size());
  epoch.varint(order.epoch.attempt);
  epoch.varint(order.epoch.restart);
  return absl::StrCat(length.bytes(), order.order_id, epoch.bytes(), order.clock.encode());
}

std::optional<OrderMetadata> decode_order(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::optional<OrderMetadata> order(std::in_place);
  order->order_id = reader.string();
  order->epoch.attempt = static_cast<uint32_t>(reader.varint());
  order->epoch.restart = static_cast<uint32_t>(reader.varint());
  const auto clock = causality::VectorClock::decode(reader.raw(reader.remaining()));
  if (!reader.ok() || !clock || order->order_id.empty()) return {};
  order->clock = *clock;
  return order;
}

std::string encode_reply_clock(const causality::VectorClock& clock,
                               const causality::VectorClock& incoming) {
  return clock.delta_since(incoming).encode();
}

}  // namespace bookstore::rpc
