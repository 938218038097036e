#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "payment/provider.h"
#include "payment/refunds/refund_provider.h"

// Builds the requests to Stripe's API (https://docs.stripe.com/api). A function returns
// INVALID_ARGUMENT if an argument cannot be sent safely. No I/O.
namespace bookstore::payment::stripe {

// Later versions have no `payment_method_types` parameter.
inline constexpr char kApiVersion[] = "2026-08-26.dahlia";

struct Request {
  std::string operation;  // A label for metrics and logs, such as "confirm".
  std::string target;     // Path and query.
  // A request is a POST if and only if it has an idempotency key.
  std::string idempotency_key = {};
  std::string form = {};  // application/x-www-form-urlencoded
};

// Returns true if `id` starts with `prefix` and needs no escaping in a URL.
bool is_valid_id(std::string_view id, std::string_view prefix);

absl::StatusOr<Request> read_payment_method_request(const std::string& id);
// Also refuses a currency or an amount outside selling::charge_limits().
absl::StatusOr<Request> create_request(const NewPaymentIntent& intent, const std::string& shop_id,
                                       const std::string& key);
// Expands the latest charge, which has the refunded amount.
absl::StatusOr<Request> read_request(const std::string& id);
// `action` is "confirm", "capture" or "cancel".
absl::StatusOr<Request> action_request(const std::string& action, const std::string& id,
                                       const std::string& key);

struct ListQuery {
  size_t limit = 1;  // 1 to 100 intents.
  int64_t since_seconds = 0;
  std::string after_id = {};  // The last intent of the previous page.
  bool with_refunds = false;
};
absl::StatusOr<Request> list_request(const ListQuery& query);

absl::StatusOr<Request> create_refund_request(const NewRefund& refund);

struct ReversalQuery {
  size_t limit = 1;  // 1 to 100 objects.
  std::string intent_id = {};
  // If positive, lists those of all payments instead, and expands each object's intent, whose
  // metadata has the shop and the order.
  int64_t since_seconds = 0;
  std::string after_id = {};  // The last object of the previous page.
};
// Lists what reverses a payment: `resource` is "refunds" or "disputes".
absl::StatusOr<Request> list_reversals_request(const std::string& resource,
                                               const ReversalQuery& query);

}  // namespace bookstore::payment::stripe
