#include "orchestrator/orders_api/paid_order_routes.h"

#include <algorithm>

#include "fulfilment/record.h"
#include "fulfilment/store.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/packing/document_response.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

constexpr size_t kWithdrawalNoteMax = 500;  // Characters.

// --- The buyer's view. Its fields are listed here, so that a new field is private by default. ---

json::Object buyer_shipment_json(const fulfilment::Shipment& shipment) {
  json::Array lines;
  for (const fulfilment::ShipmentLine& line : shipment.lines)
    lines.push_back(json::Object{{"book_id", line.book_id}, {"quantity", line.quantity}});
  json::Object object{{"id", shipment.id},
                      {"created_at", base::format_rfc3339(shipment.created_at_ms)},
                      {"carrier", shipment.carrier}};
  if (!shipment.tracking_number.empty()) object["tracking_number"] = shipment.tracking_number;
  if (!shipment.tracking_url.empty()) object["tracking_url"] = shipment.tracking_url;
  object["lines"] = std::move(lines);
  return object;
}

// A failed refund is still owed (docs/protocol.md B3), so the buyer sees it as pending.
json::Object buyer_refund_json(const fulfilment::Refund& refund, const std::string& currency) {
  const bool paid = refund.status == fulfilment::RefundStatus::kSucceeded ||
                    refund.status == fulfilment::RefundStatus::kPaidOutside;
  return {{"id", refund.id},
          {"created_at", base::format_rfc3339(refund.created_at_ms)},
          {"amount", {{"currency", currency}, {"minor", refund.amount.gross_minor}}},
          {"status", paid ? "paid" : "pending"}};
}

http::Response buyer_fulfilment_response(const fulfilment::Record& record) {
  const fulfilment::Balance balance = fulfilment::balance_of(record);
  json::Array shipments, refunds;
  for (const auto& shipment : record.shipments) shipments.push_back(buyer_shipment_json(shipment));
  for (const auto& refund : record.refunds) {
    if (refund.amount.gross_minor > 0)
      refunds.push_back(buyer_refund_json(refund, record.order.total.currency));
  }
  const bool has_returnable_copy =
      std::ranges::any_of(balance.lines, [](const auto& line) { return line.returnable > 0; });
  json::Object body{{"order_id", record.order.id.value},
                    {"version", record.order.revision},
                    {"status", fulfilment::to_text(balance.status)},
                    {"shipments", std::move(shipments)},
                    {"refunds", std::move(refunds)},
                    {"can_withdraw", has_returnable_copy && !record.withdrawal}};
  if (record.withdrawal) {
    body["withdrawal"] = {{"declared_at", base::format_rfc3339(record.withdrawal->declared_at_ms)},
                          {"note", record.withdrawal->note}};
  }
  http::Response response = http::json_response(200, body);
  response.headers.set("Cache-Control", "no-store");
  return response;
}

// --- Handlers ---

// Calls `handler` on a database thread if the order in the path is the shopper's and is completed.
// Otherwise responds with an error.
void with_paid_order(const RouteContext& context, const std::shared_ptr<http::Exchange>& exchange,
                     const Shopper& shopper,
                     std::function<void(const fulfilment::Record&)> handler) {
  const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
  if (!order_id) return respond_error(*exchange, "no_such_order");
  run_on_database_thread(context, exchange, [&context, exchange, shopper, order_id, handler] {
    const auto viewer = viewer_of_order(*exchange, context, shopper, *order_id);
    if (!viewer) return;
    const auto record = fulfilment::read_record(
        context.pool, *order_id, context.deadline_after(RouteContext::kPurchaseTimeoutMs));
    if (absl::IsNotFound(record.status())) return respond_error(*exchange, "no_such_order");
    if (!record.ok()) return respond_database_error(*exchange, record.status());
    if (!viewer->owns(record->order)) return respond_error(*exchange, "not_your_order");
    if (record->order.state != orders::State::kCompleted)
      return respond_error(*exchange, "order_not_completed");
    handler(*record);
  });
}

void show_buyer_fulfilment(const RouteContext& context,
                           const std::shared_ptr<http::Exchange>& exchange) {
  const auto shopper = authenticate_shopper(*exchange, context, TokenPolicy::kRequired);
  if (!shopper) return;
  with_paid_order(context, exchange, *shopper, [exchange](const fulfilment::Record& record) {
    exchange->respond(buyer_fulfilment_response(record));
  });
}

void withdraw_from_purchase(const RouteContext& context,
                            const std::shared_ptr<http::Exchange>& exchange) {
  const auto shopper = authenticate_shopper(*exchange, context, TokenPolicy::kRequired);
  if (!shopper) return;
  std::string note;
  const auto read = [&](checkout::FieldReader& body) {
    note = body.optional_text("note", kWithdrawalNoteMax);
  };
  if (!read_body_fields(*exchange, read)) return;
  with_paid_order(context, exchange, *shopper, [&context, exchange, note](const auto& record) {
    const auto outcome =
        fulfilment::declare_withdrawal(context.pool, record.order.id, note,
                                       context.deadline_after(RouteContext::kPurchaseTimeoutMs));
    if (!outcome.ok()) return respond_database_error(*exchange, outcome.status());
    if (outcome->rejection)
      return respond_error(*exchange, outcome->rejection->problem, outcome->rejection->detail);
    exchange->respond(buyer_fulfilment_response(outcome->record));
  });
}

std::optional<std::string> access_token_of_form(std::string_view body) {
  const auto fields = http::parse_query(body);
  if (!fields) return std::nullopt;
  for (const auto& [name, value] : *fields) {
    if (name == "access_token") return value;
  }
  return std::nullopt;
}

void show_buyer_receipt(const RouteContext& context,
                        const std::shared_ptr<http::Exchange>& exchange) {
  const auto shopper = authenticate_shopper(*exchange, context, TokenPolicy::kRequired,
                                            access_token_of_form(exchange->take_body()));
  if (!shopper) return;
  with_paid_order(context, exchange, *shopper, [&context, exchange](const auto& record) {
    exchange->respond(receipt_response(context, exchange->request(), record));
  });
}

}  // namespace

void add_paid_order_routes(http::Router& router, const RouteContext& context) {
  router.add("GET", "/v1/orders/{id}/fulfilment",
             std::bind_front(show_buyer_fulfilment, std::cref(context)));
  router.add("POST", "/v1/orders/{id}/withdrawal",
             std::bind_front(withdraw_from_purchase, std::cref(context)));
  for (const char* method : {"GET", "POST"}) {
    router.add(method, "/v1/orders/{id}/receipt",
               std::bind_front(show_buyer_receipt, std::cref(context)),
               {"application/json", "text/html"});
  }
}

}  // namespace bookstore::orchestrator
