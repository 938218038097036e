#include "checkout/api/problems.h"

#include "base/check.h"
#include "base/status.h"

namespace bookstore::checkout {
namespace {

constexpr ProblemKind kKinds[] = {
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

}  // namespace bookstore::checkout
