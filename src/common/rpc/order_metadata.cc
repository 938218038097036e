#include "rpc/order_metadata.h"

#include "absl/strings/str_cat.h"
#include "base/bytes.h"

namespace bookstore::rpc {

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
