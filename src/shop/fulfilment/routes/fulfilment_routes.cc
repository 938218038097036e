#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "checkout/pricing.h"
#include "fulfilment/plan.h"
#include "fulfilment/record_json.h"
#include "fulfilment/routes/routes.h"
#include "fulfilment/store.h"
#include "orders/routes/order_request.h"
#include "validation/address.h"

namespace bookstore::fulfilment_routes {
namespace {

using order_routes::order_id_of;
using order_routes::read_body_fields;

// With the database calls, a request ends before the 10 s timeout of the CLI.
constexpr base::DurationMs kFreshListTimeoutMs = 4'000;
constexpr size_t kFulfilmentLinesMax = 100;
constexpr int64_t kFulfilmentCopiesMax = 99;

// --- Request bodies. Invalid fields are recorded in the reader. ---

// Calls `read(reader, book_id, quantity)` for each element of `lines`, if that field is present.
template <class Read>
void read_fulfilment_lines(checkout::FieldReader& reader, const Read& read) {
  if (reader.find("lines") == nullptr) return;
  const json::Array* const lines = reader.array("lines", 1, kFulfilmentLinesMax);
  for (size_t i = 0; lines != nullptr && i < lines->size(); ++i) {
    auto line = reader.element("lines", i, (*lines)[i]);
    if (!line) continue;
    const std::string book_id = line->code("book_id", 64);
    read(*line, book_id, static_cast<uint32_t>(line->integer("quantity", 1, kFulfilmentCopiesMax)));
    line->reject_unknown_fields();
  }
}

// The URL becomes a link in pages and e-mails, so other schemes such as javascript: are unsafe.
bool is_tracking_url(const std::string& url) {
  const size_t host = absl::StartsWithIgnoreCase(url, "https://")  ? 8
                      : absl::StartsWithIgnoreCase(url, "http://") ? 7
                                                                   : url.size();
  return host < url.size() && std::ranges::all_of(url, absl::ascii_isgraph);
}

std::string read_provider_refund_id(checkout::FieldReader& reader) {
  return reader.code("provider_refund_id", 255);
}

fulfilment::ShipmentRequest read_tracking(checkout::FieldReader& reader) {
  // Tracking data are read as codes, because a parcel number can look like a card number.
  fulfilment::ShipmentRequest request{
      .carrier = reader.text("carrier", 100),
      .tracking_number = reader.optional_code("tracking_number", 100),
      .tracking_url = reader.optional_code("tracking_url", 500)};
  if (!request.tracking_url.empty() && !is_tracking_url(request.tracking_url))
    reader.reject("tracking_url", "invalid", "Must be an http or https URL without spaces.");
  return request;
}

fulfilment::ShipmentRequest read_shipment_request(checkout::FieldReader& reader) {
  fulfilment::ShipmentRequest request = read_tracking(reader);
  read_fulfilment_lines(reader, [&](auto&, const std::string& book_id, uint32_t quantity) {
    request.lines.push_back({book_id, quantity});
  });
  return request;
}

orders::ShippingAddress read_destination(checkout::FieldReader& reader) {
  orders::ShippingAddress destination{reader.text("name", 200), checkout::read_address(reader)};
  reader.reject_unknown_fields();
  const orders::Address& to = destination.address;
  if (to.line1.empty() || to.country.empty()) return destination;  // Already rejected.
  for (const auto& error : validation::check_address(
           {to.line1, to.line2, to.city, to.region, to.postal_code, to.country}))
    reader.reject(error.pointer.substr(1), std::string(error.code), std::string(error.detail));
  return destination;
}

fulfilment::RecipientRequest read_recipient_request(checkout::FieldReader& reader) {
  fulfilment::RecipientRequest request;
  if (auto address = reader.optional_object("shipping_address"))
    request.destination = read_destination(*address);
  if (reader.find("email") != nullptr) {
    request.email = checkout::read_email(reader);
    if (!validation::plausible_email(*request.email))
      reader.reject("email", "invalid", "Must be an address such as name@example.com.");
  }
  reader.reject_empty_fields();
  return request;
}

// A preview needs no reason.
fulfilment::RefundRequest read_refund_request(checkout::FieldReader& reader, bool preview) {
  fulfilment::RefundRequest request;
  request.reason = preview ? reader.optional_text("reason", 500) : reader.text("reason", 500);
  request.all = reader.optional_flag("all").value_or(false);
  request.restock = reader.optional_flag("restock").value_or(false);
  request.delivery = reader.optional_flag("delivery").value_or(false);
  request.disputed = reader.optional_flag("disputed");
  read_fulfilment_lines(reader, [&](auto& line, const std::string& book_id, uint32_t quantity) {
    request.lines.push_back({book_id, quantity, line.optional_flag("returned"),
                             line.optional_flag("restock").value_or(false)});
  });
  const bool by_amount = reader.find("amount") != nullptr;
  const bool by_line = reader.find("lines") != nullptr || request.delivery;
  if (by_amount) request.amount_minor = reader.integer("amount", 1, selling::kAmountMaxMinor);
  if (by_amount + by_line + request.all != 1) {
    reader.reject(request.all ? "all" : "amount", "invalid",
                  "Give exactly one of: all; lines, delivery or both; amount.");
  }
  if (request.restock && !request.all)
    reader.reject("restock", "invalid", "Applies only to `all`. Each line has its own `restock`.");
  if (reader.find("provider_refund_id") != nullptr) {
    request.provider_refund_id = read_provider_refund_id(reader);
    if (request.disputed) reader.reject("disputed", "invalid", "Does not apply to a booking.");
  }
  if (reader.find("book_id") != nullptr) {
    request.book_id = reader.code("book_id", 64);
    if (!by_amount) reader.reject("book_id", "invalid", "Applies only to `amount`.");
  }
  return request;
}

int64_t read_order_version(checkout::FieldReader& reader) {
  return reader.integer("version", 1, selling::kAmountMaxMinor);
}

// Reads the order's id from the path and its version from the body. `read` reads the other fields.
absl::StatusOr<fulfilment::Target> read_target(api::Call& call,
                                               const order_routes::ReadFields& read) {
  fulfilment::Target target;
  BOOKSTORE_ASSIGN_OR_RETURN(target.order_id, order_id_of(call));
  BOOKSTORE_RETURN_IF_ERROR(read_body_fields(call, [&](checkout::FieldReader& reader) {
    target.version = read_order_version(reader);
    read(reader);
  }));
  return target;
}

// Returns the canonical form of the request's body. Must be called before the body is taken.
std::string canonical_body_of(const http::Request& request) {
  const auto body = json::parse(request.body);
  return body.ok() ? json::write_canonical(*body) : "";
}

absl::StatusOr<std::string> require_idempotency_key(const api::Call& call) {
  const std::string_view key = call.request().header("Idempotency-Key");
  if (checkout::valid_idempotency_key(key)) return std::string(key);
  return api::problem(key.empty() ? "idempotency_key_missing" : "idempotency_key_invalid", "",
                      {{"header:Idempotency-Key", key.empty() ? "required" : "invalid",
                        "Send 1 to 255 visible ASCII characters, such as a UUID."}});
}

// --- Responses ---

// Returns the rejection's problem, which names the field if the rejection has one.
absl::Status rejection_problem(const fulfilment::Rejection& rejection) {
  std::vector<http::ProblemError> errors;
  if (!rejection.pointer.empty())
    errors.push_back({rejection.pointer, std::string(rejection.code), rejection.detail});
  return api::problem(rejection.problem, rejection.detail, errors);
}

api::Result outcome_response(api::Call& call, const absl::StatusOr<fulfilment::Outcome>& outcome,
                             int status) {
  BOOKSTORE_RETURN_IF_ERROR(outcome.status());
  if (outcome->rejection) return rejection_problem(*outcome->rejection);
  json::Object body;
  if (!outcome->id.empty()) body["id"] = outcome->id;
  if (status != 200) call.extend_audit_target(outcome->id);
  body["fulfilment"] = fulfilment::fulfilment_json(outcome->record, call.clock().wall_ms());
  return http::json_response(status, body);
}

// --- Routes ---

constexpr api::Response kWrongState{
    409, "The order's state does not allow the request. Nothing was changed."};

constexpr api::Route kGetFulfilment{
    .method = "GET",
    .path = "/admin/v1/orders/{id}/fulfilment",
    .id = "getFulfilment",
    .summary = "Get an order's shipments and refunds",
    .description =
        "Returns the shipments, refunds and disputes of a completed order, and what is left to "
        "ship and refund.",
    .scope = operators::kRead,
    .audit = "order.read",
    .parameters = {{"id", "OrderId"}},
    .responses = {{200, "The order's fulfilment.", "Fulfilment"}, kWrongState},
    .problems = {"no_such_order", "order_not_completed"},
};

api::JsonResult show_fulfilment(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto record, read_completed_record(call, order_id));
  return json::Value(fulfilment::fulfilment_json(record, call.clock().wall_ms()));
}

constexpr api::Route kCreateShipment{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/shipments",
    .id = "createShipment",
    .summary = "Record a shipment",
    .description =
        "Records that some or all copies were shipped. The buyer can no longer cancel the order.",
    .scope = operators::kOrders,
    .audit = "order.ship",
    .parameters =
        {{"id", "OrderId"},
         {.name = "Idempotency-Key",
          .schema =
              R"({"type": "string", "minLength": 1, "maxLength": 255, "pattern": "^[!-~]+$"})",
          .description = "A unique key for each intended shipment of this order. A repeat with the "
                         "same body returns the first id and changes nothing.",
          .required = true}},
    .body = {"ShipmentRequest"},
    .responses =
        {{201, "The shipment is recorded.", "FulfilmentResult"},
         kWrongState,
         {422,
          "A field is invalid or exceeds what is left, or the key was used for another request."}},
    .problems = {"idempotency_key_missing", "idempotency_key_invalid", "no_such_order",
                 "order_not_completed", "stale_version", "action_refused", "order_disputed",
                 "key_reused"},
};

api::Result post_shipment(api::Call& call) {
  const std::string body = canonical_body_of(call.request());
  fulfilment::ShipmentRequest request;
  const auto read = [&](auto& reader) { request = read_shipment_request(reader); };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, read_target(call, read));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string key, require_idempotency_key(call));
  return outcome_response(
      call, fulfilment::ship(call.pool(), target, {key, body}, request, call.deadline()), 201);
}

constexpr api::Route kCorrectTracking{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/shipments/{shipment}/tracking",
    .id = "correctTracking",
    .summary = "Correct a shipment's tracking data",
    .description =
        "Replaces the carrier, the tracking number and the link. If that changes anything, the "
        "buyer gets the shipment's e-mail again.",
    .scope = operators::kOrders,
    .audit = "shipment.correct",
    .parameters = {{"id", "OrderId"}, {"shipment", "string"}},
    .body = {"TrackingRequest"},
    .responses = {{200, "The action succeeded.", "FulfilmentResult"}, kWrongState},
    .problems = {"no_such_order", "no_such_shipment", "order_not_completed", "stale_version",
                 "action_refused"},
};

api::Result post_tracking(api::Call& call) {
  fulfilment::ShipmentRequest request;
  const auto read = [&](checkout::FieldReader& reader) { request = read_tracking(reader); };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, read_target(call, read));
  const auto outcome = fulfilment::correct_tracking(call.pool(), target, call.path("shipment"),
                                                    request, call.deadline());
  return outcome_response(call, outcome, 200);
}

constexpr api::Route kVoidShipment{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/shipments/{shipment}/void",
    .id = "voidShipment",
    .summary = "Void a shipment",
    .description =
        "Returns the shipment's books to the packing list. Those of a lost parcel are taken from "
        "the stock again. The buyer still cannot cancel the order.",
    .scope = operators::kOrders,
    .audit = "shipment.void",
    .parameters = kCorrectTracking.parameters,
    .body = {"ShipmentVoidRequest"},
    .responses = kCorrectTracking.responses,
    .problems = kCorrectTracking.problems,
};

api::Result post_shipment_void(api::Call& call) {
  std::string reason;
  const auto read = [&](checkout::FieldReader& reader) {
    reason = reader.code("reason", 40);
    if (!reason.empty() && reason != fulfilment::kNeverSent && reason != fulfilment::kParcelLost)
      reader.reject("reason", "unknown", "Must be never_sent or lost.");
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, read_target(call, read));
  const auto outcome = fulfilment::void_shipment(call.pool(), target, call.path("shipment"), reason,
                                                 call.deadline());
  return outcome_response(call, outcome, 200);
}

constexpr api::Route kCorrectRecipient{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/recipient",
    .id = "correctRecipient",
    .summary = "Correct the recipient or the e-mail address",
    .description =
        "A new destination must have the same tax and delivery price, and copies must be left to "
        "ship. A new e-mail address receives the confirmation, and the old one loses access to the "
        "order.",
    .scope = operators::kOrders,
    .audit = "order.correct",
    .parameters = {{"id", "OrderId"}},
    .body = {"RecipientRequest"},
    .responses = kCorrectTracking.responses,
    .problems = {"no_such_order", "order_not_completed", "stale_version", "action_refused"},
};

api::Result post_recipient(const CurrentShop& current_shop, api::Call& call) {
  fulfilment::RecipientRequest request;
  const auto read = [&](auto& reader) { request = read_recipient_request(reader); };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, read_target(call, read));
  const auto outcome = fulfilment::correct_recipient(call.pool(), target, request,
                                                     *current_shop().settings, call.deadline());
  return outcome_response(call, outcome, 200);
}

api::Result preview_refund(api::Call& call, const fulfilment::Target& target,
                           const fulfilment::RefundRequest& request) {
  call.extend_audit_target("preview");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto record, read_completed_record(call, target.order_id));
  if (const auto stale = fulfilment::check_version(record, target.version))
    return rejection_problem(*stale);
  const auto planned = fulfilment::plan_refund(record, request);
  if (const auto* rejection = std::get_if<fulfilment::Rejection>(&planned))
    return rejection_problem(*rejection);
  const auto& plan = std::get<fulfilment::RefundPlan>(planned);
  const selling::Part amount = plan.refund.attempts.empty() ? selling::Part() : plan.refund.amount;
  const int64_t charged_back_minor = plan.rest
                                         ? plan.rest->amount.gross_minor
                                         : plan.refund.amount.gross_minor - amount.gross_minor;
  return http::json_response(
      200, json::Object{{"amount", fulfilment::money_json(record, amount.gross_minor)},
                        {"tax", fulfilment::money_json(record, amount.tax_minor)},
                        {"charged_back", fulfilment::money_json(record, charged_back_minor)}});
}

constexpr api::Route kCreateRefund{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/refunds",
    .id = "createRefund",
    .summary = "Refund an order",
    .description =
        "Records a refund and restocks in one transaction. The provider pays it afterwards. An "
        "open withdrawal is closed once nothing is left to refund. What a lost dispute has "
        "returned is not sent again, and is recorded as a refund with the status `charged_back`.",
    .scope = operators::kOrders,
    .audit = "order.refund",
    .parameters =
        {{"id", "OrderId"},
         {"Idempotency-Key",
          R"({"type": "string", "minLength": 1, "maxLength": 255, "pattern": "^[!-~]+$"})",
          "A unique key for each intended refund of this order. A repeat with the same body "
          "returns the first id and changes nothing. Required unless `preview` is true."}},
    .body = {"RefundRequest"},
    .responses =
        {{200, "The preview.", "RefundResult"},
         {202, "The refund is recorded.", "RefundResult"},
         kWrongState,
         {422,
          "A field is invalid or exceeds what is left, or the key was used for another request."}},
    .problems = {"idempotency_key_missing", "idempotency_key_invalid", "no_such_order",
                 "order_not_completed", "stale_version", "action_refused", "order_disputed",
                 "key_reused"},
};

api::Result post_refund(api::Call& call) {
  const std::string body = canonical_body_of(call.request());
  fulfilment::RefundRequest request;
  bool preview = false;
  const auto read = [&](checkout::FieldReader& reader) {
    preview = reader.optional_flag("preview").value_or(false);
    request = read_refund_request(reader, preview);
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, read_target(call, read));
  if (preview) return preview_refund(call, target, request);
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string key, require_idempotency_key(call));
  return outcome_response(
      call, fulfilment::refund(call.pool(), target, {key, body}, request, call.deadline()), 202);
}

constexpr api::Route kCloseWithdrawal{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/withdrawal/close",
    .id = "closeWithdrawal",
    .summary = "Close a withdrawal",
    .description = "Closes the buyer's open withdrawals without a further refund.",
    .scope = operators::kOrders,
    .audit = "withdrawal.close",
    .parameters = {{"id", "OrderId"}},
    .body = {"OrderVersionRequest"},
    .responses = {{200, "The action succeeded.", "FulfilmentResult"}, kWrongState},
    .problems = {"no_such_order", "order_not_completed", "stale_version", "action_refused"},
};

api::Result post_withdrawal_closure(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, read_target(call, [](auto&) {}));
  return outcome_response(call, fulfilment::close_withdrawal(call.pool(), target, call.deadline()),
                          200);
}

api::Result apply_refund_action(const RefundServices& services, api::Call& call,
                                const fulfilment::Target& target, const std::string& refund_id,
                                fulfilment::RefundAction action) {
  const auto act = [&] {
    return fulfilment::act_on_refund(call.pool(), target, refund_id, action, call.deadline());
  };
  const auto outcome = act();
  if (!outcome.ok() || !outcome->rejection ||
      outcome->rejection->code != fulfilment::kCodeNotListed)
    return outcome_response(call, outcome, 200);
  // If the list changes anything, the version is stale and the operator must decide again (B3).
  const auto synced = sync_refunds(services, outcome->record, kFreshListTimeoutMs);
  if (!synced.ok()) {
    return api::problem("payment_unavailable",
                        "The provider's refunds could not be listed. Nothing was changed.");
  }
  action.provider_listed = true;
  return outcome_response(call, act(), 200);
}

constexpr api::Route kRetryRefund{
    .method = "POST",
    .path = "/admin/v1/refunds/{id}/retry",
    .id = "retryRefund",
    .summary = "Retry a refund",
    .description =
        "Starts a new attempt to pay a `failed` or `unknown` refund. After `unknown`, 24 hours "
        "must have passed, and the provider is read again first.",
    .scope = operators::kOrders,
    .audit = "refund.retry",
    .parameters = {{"id", "string"}},
    .body = {"OrderVersionRequest"},
    .responses = {{200, "The action succeeded.", "FulfilmentResult"}, kWrongState},
    .problems = {"no_such_refund", "order_not_completed", "stale_version", "action_refused",
                 "order_disputed", "payment_unavailable"},
};

constexpr api::Route kRecordRefundPaidOutside{
    .method = "POST",
    .path = "/admin/v1/refunds/{id}/paid-outside",
    .id = "recordRefundPaidOutside",
    .summary = "Record a refund as paid outside",
    .description =
        "Records that a `failed` or `unknown` refund was paid by other means. After `unknown`, 24 "
        "hours must have passed, and the provider is read again first.",
    .scope = operators::kOrders,
    .audit = "refund.paid_outside",
    .parameters = {{"id", "string"}},
    .body = {"OrderVersionRequest"},
    .responses = {{200, "The action succeeded.", "FulfilmentResult"}, kWrongState},
    .problems = {"no_such_refund", "order_not_completed", "stale_version", "action_refused",
                 "payment_unavailable"},
};

constexpr api::Route kAssignRefund{
    .method = "POST",
    .path = "/admin/v1/refunds/{id}/assign",
    .id = "assignRefund",
    .summary = "Assign an unmatched refund",
    .description =
        "Records that one of the order's unmatched refunds has paid this refund. If it has paid "
        "only a part, the rest becomes a new refund that is still owed. If it is larger, a new "
        "refund of its amount replaces the money of this one.",
    .scope = operators::kOrders,
    .audit = "refund.assign",
    .parameters = {{"id", "string"}},
    .body = {"RefundAssignment"},
    .responses = {{200, "The action succeeded.", "FulfilmentResult"}, kWrongState},
    .problems = {"no_such_refund", "order_not_completed", "stale_version", "action_refused"},
};

api::Result post_refund_action(const RefundServices& services, fulfilment::RefundAction::Kind kind,
                               api::Call& call) {
  const std::string& refund_id = call.path("id");
  if (!std::ranges::all_of(refund_id, absl::ascii_isgraph))  // PostgreSQL would reject the text.
    return api::problem("no_such_refund");
  int64_t version = 0;
  fulfilment::RefundAction action{kind};
  BOOKSTORE_RETURN_IF_ERROR(read_body_fields(call, [&](checkout::FieldReader& reader) {
    version = read_order_version(reader);
    if (kind == fulfilment::RefundAction::Kind::kAssign)
      action.provider_refund_id = read_provider_refund_id(reader);
  }));
  const auto order_id = fulfilment::order_of_refund(call.pool(), refund_id, call.deadline());
  if (absl::IsNotFound(order_id.status())) return api::problem("no_such_refund");
  BOOKSTORE_RETURN_IF_ERROR(order_id.status());
  return apply_refund_action(services, call, {*order_id, version}, refund_id, action);
}

}  // namespace

absl::StatusOr<fulfilment::Record> read_completed_record(const api::Call& call,
                                                         const ids::OrderId& order_id) {
  auto record = fulfilment::read_record(call.pool(), order_id, call.deadline());
  if (record.ok() && record->order.state != orders::State::kCompleted)
    return api::problem("order_not_completed");
  return order_routes::or_no_such_order(std::move(record));
}

void add_fulfilment_routes(api::Routes& routes, const RefundServices& services,
                           const CurrentShop& current_shop) {
  using Kind = fulfilment::RefundAction::Kind;
  routes.add(kGetFulfilment, show_fulfilment);
  routes.add(kCreateShipment, post_shipment);
  routes.add(kCorrectTracking, post_tracking);
  routes.add(kVoidShipment, post_shipment_void);
  routes.add(kCorrectRecipient, post_recipient, current_shop);
  routes.add(kCreateRefund, post_refund);
  routes.add(kCloseWithdrawal, post_withdrawal_closure);
  routes.add(kRetryRefund, post_refund_action, services, Kind::kRetry);
  routes.add(kRecordRefundPaidOutside, post_refund_action, services, Kind::kPaidOutside);
  routes.add(kAssignRefund, post_refund_action, services, Kind::kAssign);
}

}  // namespace bookstore::fulfilment_routes
