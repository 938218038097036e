#include <functional>

#include "api/customer_auth.h"
#include "fulfilment/record.h"
#include "fulfilment/record_json.h"
#include "fulfilment/routes/routes.h"
#include "fulfilment/store.h"
#include "orders/routes/order_request.h"

namespace bookstore::fulfilment_routes {
namespace {

using order_routes::or_no_such_order;
using order_routes::order_id_of;
using order_routes::read_body_fields;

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
json::Object buyer_refund_json(const fulfilment::Record& record, const fulfilment::Refund& refund) {
  return {{"id", refund.id},
          {"created_at", base::format_rfc3339(refund.created_at_ms)},
          {"amount", fulfilment::money_json(record, refund.amount.gross_minor)},
          {"status", is_paid(record, refund) ? "paid" : "pending"}};
}

http::Response buyer_fulfilment_response(const fulfilment::Record& record) {
  const fulfilment::Balance balance = fulfilment::balance_of(record);
  json::Array shipments, refunds;
  for (const auto& shipment : record.shipments)
    if (!shipment.voided) shipments.push_back(buyer_shipment_json(shipment));
  for (const auto& refund : record.refunds) {
    if (refund.amount.gross_minor > 0) refunds.push_back(buyer_refund_json(record, refund));
  }
  json::Object body{{"order_id", record.order.id.value},
                    {"version", record.order.revision},
                    {"status", fulfilment::to_text(balance.status)},
                    {"shipments", std::move(shipments)},
                    {"refunds", std::move(refunds)},
                    {"can_withdraw", fulfilment::can_withdraw(record)}};
  if (!record.withdrawals.empty()) {
    const fulfilment::Withdrawal& newest = record.withdrawals.back();
    body["withdrawal"] = {{"declared_at", base::format_rfc3339(newest.declared_at_ms)},
                          {"note", newest.note}};
  }
  http::Response response = http::json_response(200, body);
  response.headers.set("Cache-Control", "no-store");
  return response;
}

// --- Handlers ---

using PaidOrderHandler = std::function<api::Result(const fulfilment::Record&, api::Call&)>;

// Calls `handler` on a database thread if the order in the path is the shopper's and is completed.
// Otherwise responds with an error.
api::DeferredResult with_paid_order(api::Call& call, const api::Shopper& shopper,
                                    const PaidOrderHandler& handler) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  return call.dispatch([shopper, order_id, handler](api::Call& resumed) -> api::Result {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto viewer,
                               order_routes::viewer_of_order(resumed, shopper, order_id));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto record,
        or_no_such_order(fulfilment::read_record(resumed.pool(), order_id, resumed.deadline())));
    if (!viewer.owns(record.order)) return api::problem("not_your_order");
    if (record.order.state != orders::State::kCompleted) return api::problem("order_not_completed");
    return handler(record, resumed);
  });
}

constexpr api::Route kGetBuyerFulfilment{
    .method = "GET",
    .path = "/v1/orders/{id}/fulfilment",
    .id = "getBuyerFulfilment",
    .tag = "orders",
    .summary = "Get an order's shipments and refunds",
    .description =
        "Returns what has happened to a completed order since its payment. Only for the order's "
        "customer.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"}},
    .ignores_unknown_parameters = true,
    .responses = {{200, "The order's shipments, refunds and withdrawal.", "BuyerFulfilment"},
                  {401, "The token is missing, invalid or expired."}},
    .problems = {"not_your_order", "no_such_order", "order_not_completed"},
};

api::DeferredResult show_buyer_fulfilment(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shopper,
                             api::authenticate_shopper(call, api::TokenPolicy::kRequired));
  return with_paid_order(call, shopper, [](const auto& record, api::Call&) {
    return buyer_fulfilment_response(record);
  });
}

constexpr api::Route kDeclareWithdrawal{
    .method = "POST",
    .path = "/v1/orders/{id}/withdrawal",
    .id = "declareWithdrawal",
    .tag = "orders",
    .summary = "Withdraw from a purchase",
    .description =
        "Declares the buyer's withdrawal after a shipment. The shop acknowledges it by e-mail, and "
        "an operator decides on the refund. A repeat with the same note changes nothing until "
        "the shop has acted. An order can have 20 withdrawals.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"}},
    .body = {.schema = "WithdrawalRequest", .required = false},
    .responses = {{200, "The order's shipments, refunds and withdrawal.", "BuyerFulfilment"},
                  {400, "The body is not valid JSON."},
                  {401, "The token is missing, invalid or expired."},
                  {409,
                   "The order is not completed, or has no shipped copy that could be returned."},
                  {422, "The body is invalid."}},
    .problems = {"malformed_json", "not_your_order", "no_such_order", "order_not_completed",
                 "action_refused", "unsupported_media_type", "validation_failed"},
};

api::DeferredResult withdraw_from_purchase(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shopper,
                             api::authenticate_shopper(call, api::TokenPolicy::kRequired));
  std::string note;
  const auto read = [&](checkout::FieldReader& body) {
    note = body.optional_text("note", kWithdrawalNoteMax);
  };
  BOOKSTORE_RETURN_IF_ERROR(read_body_fields(call, read));
  return with_paid_order(
      call, shopper, [note](const auto& record, api::Call& resumed) -> api::Result {
        BOOKSTORE_ASSIGN_OR_RETURN(const auto outcome,
                                   fulfilment::declare_withdrawal(resumed.pool(), record.order.id,
                                                                  note, resumed.deadline()));
        if (outcome.rejection)
          return api::problem(outcome.rejection->problem, outcome.rejection->detail);
        return buyer_fulfilment_response(outcome.record);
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

constexpr api::Route kGetBuyerReceipt{
    .method = "GET",
    .path = "/v1/orders/{id}/receipt",
    .id = "getBuyerReceipt",
    .tag = "orders",
    .summary = "Get an order's receipt",
    .description =
        "Returns the receipt of a completed order: as a printable page if `Accept` names "
        "`text/html`, and as JSON otherwise. Only for the order's customer.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters =
        {{"id", "OrderId"},
         {"language", "string",
          "The language of the page, such as `de`. The default is the order's language."}},
    .ignores_unknown_parameters = true,
    .responses = {{.status = 200,
                   .description = "The receipt. The response must not be stored.",
                   .schema = "Receipt",
                   .media = {"application/json", "text/html"}},
                  {401, "The token is missing, invalid or expired."}},
    .problems = {"not_your_order", "no_such_order", "order_not_completed"},
};

constexpr api::Route kOpenBuyerReceipt{
    .method = "POST",
    .path = "/v1/orders/{id}/receipt",
    .id = "openBuyerReceipt",
    .tag = "orders",
    .summary = "Open an order's receipt from an HTML form",
    .description =
        "Like `GET`, for a browser tab, which cannot send an `Authorization` header. The form "
        "sends the token as `access_token` (RFC 6750, 2.2). Other fields are ignored, and the "
        "request changes nothing.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = kGetBuyerReceipt.parameters,
    .body = {.schema = "ReceiptForm",
             .required = false,
             .media = {"application/x-www-form-urlencoded"}},
    .responses = kGetBuyerReceipt.responses,
    .problems = kGetBuyerReceipt.problems,
};

api::DeferredResult show_buyer_receipt(const CurrentShop& current_shop, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto shopper,
                             api::authenticate_shopper(call, api::TokenPolicy::kRequired,
                                                       access_token_of_form(call.take_body())));
  return with_paid_order(call, shopper, [current_shop](const auto& record, api::Call& resumed) {
    return receipt_response(current_shop(), resumed.request(), record);
  });
}

}  // namespace

void add_paid_order_routes(api::Routes& routes, const CurrentShop& current_shop) {
  routes.add(kGetBuyerFulfilment, show_buyer_fulfilment);
  routes.add(kDeclareWithdrawal, withdraw_from_purchase);
  routes.add(kGetBuyerReceipt, show_buyer_receipt, current_shop);
  routes.add(kOpenBuyerReceipt, show_buyer_receipt, current_shop);
}

}  // namespace bookstore::fulfilment_routes
