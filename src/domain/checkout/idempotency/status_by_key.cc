#include "checkout/idempotency/status_by_key.h"

#include <utility>

#include "base/status.h"
#include "checkout/pricing.h"
#include "telemetry/throttle.h"

namespace bookstore::checkout {
namespace {

Response database_error_response(const absl::Status& status, const std::string& trace_id) {
  telemetry::Throttle("key_lookup_failed", "", 5'000)
      .log(telemetry::Level::kWarning, {{"reason", base::describe(status)}});
  return problem_response(make_problem("database_unavailable", "", trace_id));
}

Response current_order_response(postgres::Pool& pool, const base::OrderId& order_id,
                                const std::string& trace_id, base::Deadline deadline) {
  const auto order = orders::Store(pool).read(order_id, deadline);
  if (!order.ok()) return database_error_response(order.status(), trace_id);
  Response response{200, {{"Content-Type", "application/json"}}, order_body(*order)};
  response.headers.emplace_back("Location", order_path(order->id));
  return response;
}

}  // namespace

Response status_by_key(postgres::Pool& pool, const HmacKeys& keys,
                       const crypto::CustomerTokens& tokens, std::string_view idempotency_key,
                       const std::string& trace_id, base::Deadline deadline) {
  const auto reject = [&](std::string_view code) {
    return problem_response(make_problem(code, "", trace_id));
  };
  if (idempotency_key.empty()) return reject("idempotency_key_missing");
  // Short legacy keys are scoped to an e-mail address, which this request does not have.
  if (!valid_idempotency_key(idempotency_key) || idempotency_key.size() < kIdempotencyKeyMin)
    return reject("idempotency_key_invalid");
  const auto record = orders::Store(pool).find_key(
      {keys.idempotency(idempotency_key, /*email=*/""), /*fingerprint=*/""}, deadline);
  if (!record.ok()) return database_error_response(record.status(), trace_id);
  switch (orders::key_status(*record ? std::optional((*record)->found) : std::nullopt)) {
    case orders::KeyStatus::kNoPurchase:
      return reject("no_such_purchase");
    case orders::KeyStatus::kInProgress:
      return reject("in_progress");
    case orders::KeyStatus::kRejected:
      return stored_response((*record)->response.status, (*record)->response.body,
                             (*record)->order_id);
    case orders::KeyStatus::kLost:
      return lost_order_response((*record)->lost_order_id, trace_id);
    case orders::KeyStatus::kOrder:
      break;
  }
  Response response = current_order_response(pool, (*record)->order_id, trace_id, deadline);
  const orders::OrderCustomer& customer = (*record)->customer;
  if ((*record)->response_is_old || customer.id.empty()) return response;
  return with_customer_token(std::move(response), tokens.issue(customer.id, customer.since_ms));
}

}  // namespace bookstore::checkout
