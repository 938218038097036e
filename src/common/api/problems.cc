#include "orchestrator/middleware/problems.h"

#include "telemetry/trace.h"

namespace bookstore::orchestrator {
namespace {

constexpr checkout::ProblemKind kKinds[] = {
    {"malformed_json", 400, "The body is not valid JSON", false, 0},
    {"invalid_parameter", 400, "A parameter is not valid", false, 0},
    {"unsupported_media_type", 415, "The body must be application/json", false, 0},
    {"no_such_order", 404, "There is no such order", false, 0},
    {"no_such_book", 404, "There is no such book", false, 0},
    {"no_such_breaker", 404, "There is no such circuit breaker", false, 0},
    {"no_such_cover", 404, "There is no such cover", false, 0},
    {"no_such_label", 404, "The order has no label", false, 0},
    {"no_such_list_entry", 404, "There is no such list entry", false, 0},
    {"no_such_refund", 404, "There is no such refund", false, 0},
    {"no_such_voucher", 404, "There is no such voucher", false, 0},
    {"no_such_message", 404, "There is no such message", false, 0},
    {"no_such_endpoint", 404, "There is no such webhook endpoint", false, 0},
    {"cursor_expired", 410, "The change feed no longer contains the cursor", false, 0},
    {"no_such_webhook", 404, "The shop is not configured for this webhook", false, 0},
    {"signature_invalid", 400, "The signature is invalid or has expired", false, 0},
    {"no_such_model", 404, "There is no such model", false, 0},
    {"fraud_service_unavailable", 503, "Fraud detection is unavailable", true, 1'000},
    {"customer_token_missing", 401, "A customer token from a checkout is required", false, 0},
    {"customer_token_invalid", 401, "The customer token is invalid or has expired", false, 0},
    {"not_your_order", 403, "The order belongs to another customer", false, 0},
    {"order_executing", 409, "The order can be canceled once its execution has ended", true, 1'000},
    {"too_late_to_cancel", 409, "The order cannot be canceled any more", false, 0},
    {"token_missing", 401, "An operator's token is required", false, 0},
    {"token_wrong", 403, "The token is incorrect, expired or revoked", false, 0},
    {"scope_missing", 403, "The token lacks a required scope", false, 0},
    {"console_header_missing", 403,
     "Cookie-authenticated changes require the Bookstore-Console header", false, 0},
    {"not_for_breaking", 403, "Fault injection is disabled on this platform", false, 0},
    {"not_in_review", 409, "The order is not in review", false, 0},
    {"order_not_completed", 409, "The order is not completed", false, 0},
    {"order_disputed", 409, "The order's payment is disputed", false, 0},
    {"stale_version", 409, "The order has changed since it was read", false, 0},
    {"orders_unfinished", 409, "The customer has unfinished orders", false, 0},
    {"revision_mismatch", 412, "The record has changed since it was read", false, 0},
    {"rate_limited", 429, "Too many requests", true, 1'000},
    {"action_refused", 409, "The action is not allowed", false, 0},
};

const checkout::ProblemKind& kind_of(std::string_view code) {
  for (const checkout::ProblemKind& kind : kKinds) {
    if (kind.code == code) return kind;
  }
  return checkout::problem_kind(code);
}

}  // namespace

std::span<const checkout::ProblemKind> route_problems() {
  return kKinds;
}

http::Response error_response(const http::Exchange& exchange, std::string_view code,
                              std::string detail, std::vector<http::ProblemError> errors,
                              base::DurationMs retry_after_ms) {
  const checkout::ProblemKind& kind = kind_of(code);
  http::Problem problem;
  problem.status = kind.status;
  problem.code = std::string(code);
  problem.title = std::string(kind.title);
  problem.detail = std::move(detail);
  problem.trace_id = telemetry::trace_id(exchange.request().traceparent);
  problem.errors = std::move(errors);
  problem.retryable = kind.retryable;
  problem.retry_after_ms = retry_after_ms > 0 ? retry_after_ms : kind.retry_after_ms;
  return http::problem_response(std::move(problem));
}

void respond_error(http::Exchange& exchange, std::string_view code, std::string detail,
                   std::vector<http::ProblemError> errors) {
  exchange.respond(error_response(exchange, code, std::move(detail), std::move(errors)));
}

}  // namespace bookstore::orchestrator
