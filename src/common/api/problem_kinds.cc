#include "api/problem_kinds.h"

#include "base/check.h"
#include "base/status.h"

namespace bookstore::api {
namespace {

constexpr ProblemKind kKinds[] = {
    // Checkout.
    {"idempotency_key_missing", 400, "The Idempotency-Key header is missing", false, 0},
    {"idempotency_key_invalid", 400, "The Idempotency-Key is not valid", false, 0},
    {"recovery_secret_invalid", 400, "The Recovery-Secret is not valid", false, 0},
    {"key_reused", 422, "The Idempotency-Key was already used for a different request", false, 0},
    {"in_progress", 409, "The request with this key is still in progress", true, 1'000},
    {"payment_in_progress", 409, "Another order with this key is awaiting its payment", false, 0},
    {"order_lost", 409, "This purchase was charged, but the shop has lost the order", false, 0},
    {"no_such_purchase", 404, "Nothing was ordered with this Idempotency-Key", false, 0},
    {"too_many_tries", 429, "This purchase has been rejected too many times", false, 0},
    {"cards_pending", 429, "Other payments from this network are still in progress", true, 1'000},
    {"too_many_cards", 429, "Too many cards from this network have not led to a payment", false, 0},
    {"validation_failed", 422, "The request is not valid", false, 0},
    {"out_of_stock", 409, "There are not enough copies", false, 0},
    {"total_mismatch", 409, "The total has changed", false, 0},
    {"total_below_minimum", 422, "The total is too small to be charged", false, 0},
    {"too_many_voucher_tries", 429, "Too many unknown voucher codes have been tried", true, 0},
    {"billing_invalid", 422, "The customer's details or address are not valid", false, 0},
    {"card_invalid", 422, "The card details are not valid", false, 0},
    {"card_declined", 422, "The card was declined", false, 0},
    {"order_declined", 422, "The order was declined", false, 0},
    {"verification_unavailable", 503, "The card cannot be verified right now", true, 1'000},
    {"fraud_unavailable", 503, "The order cannot be checked right now", true, 1'000},
    {"payment_unavailable", 503, "Payment is temporarily unavailable", true, 1'000},
    {"no_leader", 503, "Orders cannot be accepted right now", true, 1'000},
    {"queue_full", 429, "Too many orders are waiting", true, 5'000},
    {"disk_full", 503, "The shop cannot take new orders right now; nothing was charged", true,
     30'000},
    // Does not state that nothing was charged: the database may have lost this key's earlier order.
    {"checkout_closed", 503, "The shop cannot take or change orders right now", true, 30'000},
    {"outcome_unknown", 503, "It is not yet known whether the order was accepted", true, 1'000},
    {"database_unavailable", 503, "The shop is temporarily unavailable", true, 1'000},
    {"overloaded", 503, "The shop is too busy", true, 1'000},

    // The other routes.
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
    {"no_such_shipment", 404, "There is no such shipment", false, 0},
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

}  // namespace

const ProblemKind& problem_kind(std::string_view code) {
  for (const ProblemKind& kind : kKinds) {
    if (kind.code == code) return kind;
  }
  BOOKSTORE_CHECK(false, "problem ", base::absl_view(code));
  return kKinds[0];
}

std::span<const ProblemKind> problem_kinds() {
  return kKinds;
}

}  // namespace bookstore::api
