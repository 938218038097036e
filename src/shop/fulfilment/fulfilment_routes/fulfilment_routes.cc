#include "orchestrator/admin_api/fulfilment/fulfilment_routes.h"

#include <algorithm>
#include <functional>

#include "absl/strings/ascii.h"
#include "checkout/pricing.h"
#include "fulfilment/record_json.h"
#include "fulfilment/store.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/fulfilment/fulfilment_request.h"
#include "orchestrator/admin_api/fulfilment/refund_worker.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

// With the database calls, a request ends before the 10 s timeout of bookstorectl.
constexpr base::DurationMs kFreshListTimeoutMs = 4'000;

base::Deadline fulfilment_deadline(const RouteContext& context) {
  return context.deadline_after(RouteContext::kAdminTimeoutMs);
}

int64_t read_order_version(checkout::FieldReader& reader) {
  return reader.integer("version", 1, shop::kAmountMaxMinor);
}

// Returns the canonical form of the request's body. Must be called before the body is taken.
std::string canonical_body_of(const http::Request& request) {
  const auto body = json::parse(request.body);
  return body.ok() ? json::write_canonical(*body) : "";
}

// Returns the Idempotency-Key, or responds with an error and returns nullopt.
std::optional<std::string> require_idempotency_key(http::Exchange& exchange) {
  const std::string_view key = exchange.request().header("Idempotency-Key");
  if (checkout::valid_idempotency_key(key)) return std::string(key);
  respond_error(exchange, key.empty() ? "idempotency_key_missing" : "idempotency_key_invalid", "",
                {{"header:Idempotency-Key", key.empty() ? "required" : "invalid",
                  "Send 1 to 255 visible ASCII characters, such as a UUID."}});
  return std::nullopt;
}

void respond_outcome(const RouteContext& context, http::Exchange& exchange,
                     const absl::StatusOr<fulfilment::Outcome>& outcome, int status) {
  if (!outcome.ok()) return respond_database_error(exchange, outcome.status());
  if (outcome->rejection) return respond_rejection(exchange, *outcome->rejection);
  json::Object body;
  if (!outcome->id.empty()) body["id"] = outcome->id;
  if (status != 200) extend_audit_target(exchange, outcome->id);
  body["fulfilment"] = fulfilment::fulfilment_json(outcome->record, context.clock.wall_ms());
  exchange.respond(http::json_response(status, body));
}

// Returns the record of a completed order, or responds with an error and returns nullopt.
std::optional<fulfilment::Record> require_completed_record(const RouteContext& context,
                                                           http::Exchange& exchange,
                                                           const ids::OrderId& order_id) {
  auto record = fulfilment::read_record(context.pool, order_id, fulfilment_deadline(context));
  if (record.ok() && record->order.state == orders::State::kCompleted) return *std::move(record);
  if (record.ok() || absl::IsNotFound(record.status())) {
    respond_error(exchange, record.ok() ? "order_not_completed" : "no_such_order");
  } else {
    respond_database_error(exchange, record.status());
  }
  return std::nullopt;
}

void show_fulfilment(const RouteContext& context, http::Exchange& exchange,
                     const ids::OrderId& order_id) {
  const auto record = require_completed_record(context, exchange, order_id);
  if (!record) return;
  exchange.respond(
      http::json_response(200, fulfilment::fulfilment_json(*record, context.clock.wall_ms())));
}

void post_shipment(const RouteContext& context, http::Exchange& exchange,
                   const ids::OrderId& order_id) {
  const std::string body = canonical_body_of(exchange.request());
  fulfilment::Target target{order_id};
  fulfilment::ShipmentRequest request;
  const bool valid = read_body_fields(exchange, [&](checkout::FieldReader& reader) {
    target.version = read_order_version(reader);
    request = read_shipment_request(reader);
  });
  if (!valid) return;
  const auto key = require_idempotency_key(exchange);
  if (!key) return;
  respond_outcome(
      context, exchange,
      fulfilment::ship(context.pool, target, {*key, body}, request, fulfilment_deadline(context)),
      201);
}

void preview_refund(const RouteContext& context, http::Exchange& exchange,
                    const fulfilment::Target& target, const fulfilment::RefundRequest& request) {
  extend_audit_target(exchange, "preview");
  const auto record = require_completed_record(context, exchange, target.order_id);
  if (!record) return;
  if (const auto stale = fulfilment::check_version(*record, target.version))
    return respond_rejection(exchange, *stale);
  const auto planned = fulfilment::plan_refund(*record, request);
  if (const auto* rejection = std::get_if<fulfilment::Rejection>(&planned))
    return respond_rejection(exchange, *rejection);
  const shop::Part& amount = std::get<fulfilment::RefundPlan>(planned).refund.amount;
  exchange.respond(http::json_response(
      200, json::Object{{"amount", fulfilment::money_json(*record, amount.gross_minor)},
                        {"tax", fulfilment::money_json(*record, amount.tax_minor)}}));
}

void post_refund(const RouteContext& context, http::Exchange& exchange,
                 const ids::OrderId& order_id) {
  const std::string body = canonical_body_of(exchange.request());
  fulfilment::Target target{order_id};
  fulfilment::RefundRequest request;
  bool preview = false;
  const bool valid = read_body_fields(exchange, [&](checkout::FieldReader& reader) {
    target.version = read_order_version(reader);
    preview = read_optional_flag(reader, "preview").value_or(false);
    request = read_refund_request(reader, preview);
  });
  if (!valid) return;
  if (preview) return preview_refund(context, exchange, target, request);
  const auto key = require_idempotency_key(exchange);
  if (!key) return;
  respond_outcome(
      context, exchange,
      fulfilment::refund(context.pool, target, {*key, body}, request, fulfilment_deadline(context)),
      202);
}

void post_withdrawal_closure(const RouteContext& context, http::Exchange& exchange,
                             const ids::OrderId& order_id) {
  fulfilment::Target target{order_id};
  if (!read_body_fields(exchange,
                        [&](auto& reader) { target.version = read_order_version(reader); }))
    return;
  respond_outcome(context, exchange,
                  fulfilment::close_withdrawal(context.pool, target, fulfilment_deadline(context)),
                  200);
}

void apply_refund_action(const RouteContext& context, http::Exchange& exchange,
                         const fulfilment::Target& target, const std::string& refund_id,
                         fulfilment::RefundAction action) {
  const auto act = [&] {
    return fulfilment::act_on_refund(context.pool, target, refund_id, action,
                                     fulfilment_deadline(context));
  };
  const auto outcome = act();
  if (!outcome.ok() || !outcome->rejection ||
      outcome->rejection->code != fulfilment::kCodeNotListed)
    return respond_outcome(context, exchange, outcome, 200);
  // If the list changes anything, the version is stale and the operator must decide again (B3).
  const auto synced = sync_refunds(context, outcome->record, kFreshListTimeoutMs);
  if (!synced.ok()) {
    return respond_error(exchange, "payment_unavailable",
                         "The provider's refunds could not be listed. Nothing was changed.");
  }
  action.provider_listed = true;
  respond_outcome(context, exchange, act(), 200);
}

void post_refund_action(const RouteContext& context, fulfilment::RefundAction::Kind kind,
                        const std::shared_ptr<http::Exchange>& exchange) {
  const std::string refund_id(exchange->request().path_param("id"));
  if (!std::ranges::all_of(refund_id, absl::ascii_isgraph))  // PostgreSQL would reject the text.
    return respond_error(*exchange, "no_such_refund");
  int64_t version = 0;
  fulfilment::RefundAction action{kind};
  const bool valid = read_body_fields(*exchange, [&](checkout::FieldReader& reader) {
    version = read_order_version(reader);
    if (kind == fulfilment::RefundAction::Kind::kAssign)
      action.provider_refund_id = read_provider_refund_id(reader);
  });
  if (!valid) return;
  const auto order_id =
      fulfilment::order_of_refund(context.pool, refund_id, fulfilment_deadline(context));
  if (absl::IsNotFound(order_id.status())) return respond_error(*exchange, "no_such_refund");
  if (!order_id.ok()) return respond_database_error(*exchange, order_id.status());
  apply_refund_action(context, *exchange, {*order_id, version}, refund_id, action);
}

}  // namespace

void respond_rejection(http::Exchange& exchange, const fulfilment::Rejection& rejection) {
  std::vector<http::ProblemError> errors;
  if (!rejection.pointer.empty())
    errors.push_back({rejection.pointer, std::string(rejection.code), rejection.detail});
  respond_error(exchange, rejection.problem, rejection.detail, std::move(errors));
}

void add_fulfilment_routes(AdminRouter& router, const RouteContext& context) {
  const auto add = [&](const char* method, const char* pattern, auto handler) {
    router.add_blocking(method, pattern,
                        with_order_id([&context, handler](const auto& exchange, const auto& id) {
                          handler(context, *exchange, id);
                        }));
  };
  add("GET", "/admin/v1/orders/{id}/fulfilment", show_fulfilment);
  add("POST", "/admin/v1/orders/{id}/shipments", post_shipment);
  add("POST", "/admin/v1/orders/{id}/refunds", post_refund);
  add("POST", "/admin/v1/orders/{id}/withdrawal/close", post_withdrawal_closure);
  using Kind = fulfilment::RefundAction::Kind;
  const auto add_action = [&](const char* pattern, Kind kind) {
    router.add_blocking("POST", pattern,
                        std::bind_front(post_refund_action, std::cref(context), kind));
  };
  add_action("/admin/v1/refunds/{id}/retry", Kind::kRetry);
  add_action("/admin/v1/refunds/{id}/paid-outside", Kind::kPaidOutside);
  add_action("/admin/v1/refunds/{id}/assign", Kind::kAssign);
}

}  // namespace bookstore::orchestrator
