#include "orchestrator/orders_api/payment_route.h"

#include <utility>

#include "checkout/api/field_reader.h"
#include "json/json.h"
#include "orchestrator/auth/customer_auth.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"

namespace bookstore::orchestrator {
namespace {

using checkout::PaymentCheck;
using checkout::PaymentCheckResult;

// Parses the body. If it is invalid, responds with the error and returns nullopt.
std::optional<PaymentCheck::SandboxChallenge> read_sandbox_challenge(const RouteContext& context,
                                                                     http::Exchange& exchange) {
  using Challenge = PaymentCheck::SandboxChallenge;
  const auto reject = [&](std::string_view code, std::string detail = "",
                          std::vector<http::ProblemError> errors = {}) {
    respond_error(exchange, code, std::move(detail), std::move(errors));
    return std::nullopt;
  };
  const std::string body = exchange.take_body();
  if (body.empty()) return Challenge::kNone;
  if (!is_json_body(exchange.request())) return reject("unsupported_media_type");
  const auto document = json::parse(body);
  if (!document.ok()) return reject("malformed_json", std::string(document.status().message()));
  if (!document->is_object())
    return reject("validation_failed", "", {{"", "wrong_type", "Must be an object."}});
  std::vector<checkout::FieldError> errors;
  checkout::FieldReader reader(document->get_object(), "", errors);
  const std::string result = reader.optional_code("sandbox_challenge", 16);
  if (!result.empty() && context.payments.provider != shop::PaymentProvider::kSandbox) {
    reader.reject("sandbox_challenge", "not_allowed", "This shop does not use the sandbox.");
  } else if (!result.empty() && result != "passed" && result != "failed") {
    reader.reject("sandbox_challenge", "not_allowed", "Must be passed or failed.");
  }
  reader.reject_empty_fields();
  reader.reject_unknown_fields();
  if (!errors.empty()) return reject("validation_failed", "", std::move(errors));
  if (result.empty()) return Challenge::kNone;
  return result == "passed" ? Challenge::kPassed : Challenge::kFailed;
}

std::string_view payment_check_status(const orders::Order& order) {
  using orders::State;
  // A lost order was charged, so it must not be reported as failed.
  if (order.state == State::kCompleted || order.reason == orders::kReasonLost) return "authorised";
  if (orders::terminal(order.state)) return "failed";
  return order.pay_until_ms && order.state != State::kAwaitingPayment ? "authorised" : "pending";
}

void respond_with_payment(http::Exchange& exchange, const json::Object& body) {
  http::Response response = http::json_response(200, body);
  response.headers.set("Cache-Control", "no-store");
  exchange.respond(std::move(response));
}

// Blocks on the database.
void finish_payment_check(const RouteContext& context, http::Exchange& exchange,
                          const ids::OrderId& order_id,
                          const absl::StatusOr<PaymentCheckResult>& result) {
  if (absl::IsResourceExhausted(result.status())) return respond_error(exchange, "overloaded");
  if (!result.ok()) return respond_database_error(exchange, result.status());
  // The order may have ended during the call.
  const auto order =
      context.orders.read(order_id, context.deadline_after(RouteContext::kPurchaseTimeoutMs));
  if (!order.ok()) return respond_database_error(exchange, order.status());
  if (order->state != orders::State::kAwaitingPayment ||
      result->kind == PaymentCheckResult::Kind::kSeeOrder)
    return respond_with_payment(exchange, {{"status", payment_check_status(*order)}});
  if (result->kind == PaymentCheckResult::Kind::kPaymentUnavailable)
    return respond_error(exchange, "payment_unavailable");
  respond_with_payment(exchange,
                       {{"status", "action_required"}, {"client_secret", result->client_secret}});
}

void start_payment_check(const RouteContext& context,
                         const std::shared_ptr<http::Exchange>& exchange, const PaymentCheck& check,
                         const std::string& customer_id) {
  const auto order =
      context.orders.read(check.order_id, context.deadline_after(RouteContext::kPurchaseTimeoutMs));
  if (absl::IsNotFound(order.status())) return respond_error(*exchange, "no_such_order");
  if (!order.ok()) return respond_database_error(*exchange, order.status());
  if (order->customer_id != customer_id) return respond_error(*exchange, "not_your_order");
  if (order->state != orders::State::kAwaitingPayment)
    return respond_with_payment(*exchange, {{"status", payment_check_status(*order)}});
  context.runner.check_payment(check, [&context, exchange, order_id = check.order_id](
                                          const absl::StatusOr<PaymentCheckResult>& result) {
    finish_payment_check(context, *exchange, order_id, result);
  });
}

}  // namespace

void add_payment_route(http::Router& router, const RouteContext& context) {
  router.add("POST", "/v1/orders/{id}/payment",
             [&context](const std::shared_ptr<http::Exchange>& exchange) {
               const auto customer_id =
                   authenticate_customer(*exchange, context, TokenPolicy::kRequired);
               if (!customer_id) return;
               const auto order_id = ids::parse_order_id(exchange->request().path_param("id"));
               if (!order_id) return respond_error(*exchange, "no_such_order");
               const auto challenge = read_sandbox_challenge(context, *exchange);
               if (!challenge) return;
               const PaymentCheck check{*order_id, *challenge, exchange->request().traceparent};
               run_on_database_thread(context, exchange,
                                      [&context, exchange, check, customer_id = *customer_id] {
                                        start_payment_check(context, exchange, check, customer_id);
                                      });
             });
}

}  // namespace bookstore::orchestrator
