#include "rpc/clean_up.h"

#include <string>
#include <utility>

#include "contracts/methods.h"
#include "rpc/error_detail.h"

namespace bookstore::rpc {
namespace {

namespace wire = contracts::clean_up;
using causality::Ledger;
using causality::OrderLife;
using causality::VectorClock;

constexpr int kOrdersMax = 32;

absl::Status too_long() {
  return refuse(absl::StatusCode::kInvalidArgument, "list_too_long", "the request must list 1 to 32 orders");
}

absl::Status bad_order() {
  return refuse(absl::StatusCode::kInvalidArgument, "bad_order",
                "each order needs an id, an attempt and a valid vector clock");
}

wire::SealOutcome outcome_of(const absl::StatusOr<Ledger::Sealed>& sealed) {
  if (!sealed.ok()) return wire::SEAL_OUTCOME_FULL;
  switch (sealed->verdict) {
    case OrderLife::Seal::kSealed:
      return wire::SEAL_OUTCOME_SEALED;
    case OrderLife::Seal::kBusy:
      return wire::SEAL_OUTCOME_BUSY;
    case OrderLife::Seal::kCleared:
      return wire::SEAL_OUTCOME_CLEARED;
    case OrderLife::Seal::kUnknown:
      break;
  }
  return wire::SEAL_OUTCOME_UNKNOWN;
}

wire::ClearOutcome outcome_of(const absl::StatusOr<Ledger::Cleared>& cleared) {
  if (!cleared.ok()) return wire::CLEAR_OUTCOME_FULL;
  switch (cleared->verdict) {
    case OrderLife::Clear::kCleared:
      return wire::CLEAR_OUTCOME_CLEARED;
    case OrderLife::Clear::kConflict:
      return wire::CLEAR_OUTCOME_CONFLICT;
    case OrderLife::Clear::kUnknown:
      break;
  }
  return wire::CLEAR_OUTCOME_UNKNOWN;
}

absl::StatusOr<wire::SealReply> seal(Ledger& ledger, const wire::SealRequest& request) {
  if (request.orders().empty() || request.orders_size() > kOrdersMax) return too_long();
  wire::SealReply reply;
  for (const wire::SealOrder& order : request.orders()) {
    const auto incoming = VectorClock::decode(order.clock());
    if (!incoming || order.order_id().empty() || order.attempt() == 0) return bad_order();
    auto sealed = ledger.seal(order.order_id(), order.attempt(), *incoming);
    wire::SealedOrder& answer = *reply.add_orders();
    answer.set_order_id(order.order_id());
    answer.set_outcome(outcome_of(sealed));
    if (answer.outcome() != wire::SEAL_OUTCOME_SEALED) continue;
    answer.set_clock(sealed->clock.encode());
    answer.set_host(std::move(sealed->host));
    answer.set_events(std::move(sealed->events));
  }
  return reply;
}

absl::StatusOr<wire::ClearReply> clear(Ledger& ledger, const wire::ClearRequest& request) {
  if (request.orders().empty() || request.orders_size() > kOrdersMax) return too_long();
  wire::ClearReply reply;
  for (const wire::ClearOrder& order : request.orders()) {
    const auto final = VectorClock::decode(order.final_clock());
    if (!final || order.order_id().empty() || order.attempt() == 0) return bad_order();
    const auto cleared = ledger.clear(order.order_id(), order.attempt(), *final);
    wire::ClearedOrder& answer = *reply.add_orders();
    answer.set_order_id(order.order_id());
    answer.set_outcome(outcome_of(cleared));
    if (answer.outcome() == wire::CLEAR_OUTCOME_CONFLICT) answer.set_clock(cleared->clock.encode());
  }
  return reply;
}

void export_metrics(const Ledger& ledger, telemetry::Registry& metrics) {
  metrics.export_level("bookstore_order_registry_orders", "Active or sealed orders in the registry.", {},
                       [&ledger] { return static_cast<double>(ledger.size()); });
  metrics.export_level("bookstore_order_registry_tombstones", "Tombstones of cleared orders.",
                       {}, [&ledger] { return static_cast<double>(ledger.tombstones()); });
  const auto count = [&](const char* what, uint64_t Ledger::Counters::*counter) {
    metrics.export_total("bookstore_order_registry_events_total", "Order registry events, by type.",
                         {{"event", what}},
                         [&ledger, counter] { return ledger.counters().*counter; });
  };
  count("sealed", &Ledger::Counters::sealed);
  count("cleared", &Ledger::Counters::cleared);
  count("unknown", &Ledger::Counters::unknown);
  count("busy", &Ledger::Counters::busy);
  count("conflict", &Ledger::Counters::conflicts);
  count("rejected_late", &Ledger::Counters::refused_late);
  count("rejected_stale", &Ledger::Counters::refused_stale);
  count("rejected_full", &Ledger::Counters::full);
  count("idle_expired", &Ledger::Counters::idle);
}

}  // namespace

void add_clean_up(Server& server, causality::Ledger& ledger, telemetry::Registry& metrics,
                  Forget forget) {
  if (forget) ledger.on_dropped(std::move(forget));
  // These handlers never block, so they run directly on gRPC's threads.
  server.handle_async(wire::kSeal, [&ledger](auto, const wire::SealRequest& request, auto respond) {
    respond(seal(ledger, request));
  });
  server.handle_async(wire::kClear, [&ledger](auto, const wire::ClearRequest& request,
                                              auto respond) { respond(clear(ledger, request)); });
  export_metrics(ledger, metrics);
}

}  // namespace bookstore::rpc
