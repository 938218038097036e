#include "rpc/clean_up.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bookstore/clean_up/v1/clean_up.rpc.h"
#include "rpc/call_context.h"

namespace bookstore::rpc {

std::string key_text(const common::v1::OrderKey& order) {
  return key_text(order.order_id(), {order.attempt(), order.restart()});
}

std::string key_text(const std::string& order_id, checkers::Epoch epoch) {
  return absl::StrCat(order_id, "/", epoch.attempt, "/", epoch.restart);
}

absl::Status check_same_order(const ServerCall& call, const common::v1::OrderKey& order) {
  const OrderScope& scope = call.order();
  const bool same = scope.order_id.empty() ||
                    (scope.order_id == order.order_id() && scope.epoch.attempt == order.attempt() &&
                     scope.epoch.restart == order.restart());
  if (!order.order_id().empty() && same) return absl::OkStatus();
  return make_error(absl::StatusCode::kInvalidArgument, "order_mismatch",
                    "the message and its metadata name different orders, or none");
}

absl::Status unknown_order() {
  return make_error(absl::StatusCode::kFailedPrecondition, "unknown_order",
                    "the order was not initialised here", true);
}

absl::Status too_many_orders() {
  return make_error(absl::StatusCode::kResourceExhausted, "too_many_orders",
                    "too many orders are being checked here", true, 1'000);
}

namespace {

namespace wire = ::bookstore::clean_up::v1;
using causality::VectorClock;
using checkers::OrderLifecycle;
using checkers::OrderRegistry;

constexpr int kOrdersMax = 32;

absl::Status invalid_list_size() {
  return make_error(absl::StatusCode::kInvalidArgument, "list_too_long",
                    "the request must list 1 to 32 orders");
}

absl::Status bad_order() {
  return make_error(absl::StatusCode::kInvalidArgument, "bad_order",
                    "each order needs an id, an attempt and a valid vector clock");
}

wire::SealOutcome outcome_of(const absl::StatusOr<OrderRegistry::Sealed>& sealed) {
  if (!sealed.ok()) return wire::SEAL_OUTCOME_FULL;
  switch (sealed->outcome) {
    case OrderLifecycle::SealResult::kSealed:
      return wire::SEAL_OUTCOME_SEALED;
    case OrderLifecycle::SealResult::kBusy:
      return wire::SEAL_OUTCOME_BUSY;
    case OrderLifecycle::SealResult::kCleared:
      return wire::SEAL_OUTCOME_CLEARED;
    case OrderLifecycle::SealResult::kUnknown:
      break;
  }
  return wire::SEAL_OUTCOME_UNKNOWN;
}

wire::ClearOutcome outcome_of(const absl::StatusOr<OrderRegistry::Cleared>& cleared) {
  if (!cleared.ok()) return wire::CLEAR_OUTCOME_FULL;
  switch (cleared->outcome) {
    case OrderLifecycle::ClearResult::kCleared:
      return wire::CLEAR_OUTCOME_CLEARED;
    case OrderLifecycle::ClearResult::kConflict:
      return wire::CLEAR_OUTCOME_CONFLICT;
    case OrderLifecycle::ClearResult::kUnknown:
      break;
  }
  return wire::CLEAR_OUTCOME_UNKNOWN;
}

absl::StatusOr<wire::SealReply> seal(OrderRegistry& registry, const wire::SealRequest& request) {
  if (request.orders().empty() || request.orders_size() > kOrdersMax) return invalid_list_size();
  wire::SealReply reply;
  for (const wire::SealOrder& order : request.orders()) {
    const auto incoming = VectorClock::decode(order.clock());
    if (!incoming || order.order_id().empty() || order.attempt() == 0) return bad_order();
    auto sealed = registry.seal(order.order_id(), order.attempt(), *incoming);
    wire::SealedOrder& result = *reply.add_orders();
    result.set_order_id(order.order_id());
    result.set_outcome(outcome_of(sealed));
    if (result.outcome() != wire::SEAL_OUTCOME_SEALED) continue;
    result.set_clock(sealed->clock.encode());
    result.set_host(std::move(sealed->host));
    result.set_events(std::move(sealed->events));
  }
  return reply;
}

absl::StatusOr<wire::ClearReply> clear(OrderRegistry& registry, const wire::ClearRequest& request) {
  if (request.orders().empty() || request.orders_size() > kOrdersMax) return invalid_list_size();
  wire::ClearReply reply;
  for (const wire::ClearOrder& order : request.orders()) {
    const auto final = VectorClock::decode(order.final_clock());
    if (!final || order.order_id().empty() || order.attempt() == 0) return bad_order();
    const auto cleared = registry.clear(order.order_id(), order.attempt(), *final);
    wire::ClearedOrder& result = *reply.add_orders();
    result.set_order_id(order.order_id());
    result.set_outcome(outcome_of(cleared));
    if (result.outcome() == wire::CLEAR_OUTCOME_CONFLICT) result.set_clock(cleared->clock.encode());
  }
  return reply;
}

void export_metrics(const OrderRegistry& registry, telemetry::Registry& metrics) {
  metrics.export_gauge("bookstore_order_registry_orders",
                       "Active or sealed orders in the registry.", {},
                       [&registry] { return static_cast<double>(registry.size()); });
  metrics.export_gauge("bookstore_order_registry_tombstones", "Tombstones of cleared orders.", {},
                       [&registry] { return static_cast<double>(registry.tombstones()); });
  const auto count = [&](const char* event, uint64_t OrderRegistry::Counters::*counter) {
    metrics.export_counter("bookstore_order_registry_events_total",
                           "Order registry events, by type.", {{"event", event}},
                           [&registry, counter] { return registry.counters().*counter; });
  };
  count("sealed", &OrderRegistry::Counters::sealed);
  count("cleared", &OrderRegistry::Counters::cleared);
  count("unknown", &OrderRegistry::Counters::unknown);
  count("busy", &OrderRegistry::Counters::busy);
  count("conflict", &OrderRegistry::Counters::conflicts);
  count("rejected_late", &OrderRegistry::Counters::rejected_late);
  count("rejected_stale", &OrderRegistry::Counters::rejected_stale);
  count("rejected_full", &OrderRegistry::Counters::full);
  count("idle_expired", &OrderRegistry::Counters::idle);
}

}  // namespace

void add_clean_up(Server& server, checkers::OrderRegistry& registry, telemetry::Registry& metrics,
                  OnDropped on_dropped) {
  if (on_dropped) registry.on_dropped(std::move(on_dropped));
  // These handlers never block, so they run directly on gRPC's threads.
  server.handle_async(
      wire::kSeal, [&registry](const auto&, const wire::SealRequest& request, const auto& respond) {
        respond(seal(registry, request));
      });
  server.handle_async(wire::kClear,
                      [&registry](const auto&, const wire::ClearRequest& request,
                                  const auto& respond) { respond(clear(registry, request)); });
  export_metrics(registry, metrics);
}

}  // namespace bookstore::rpc
