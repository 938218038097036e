#include "checkout/idempotency/status_by_key.h"

#include <utility>

#include "base/status.h"
#include "checkout/pricing.h"
#include "telemetry/throttle.h"

namespace bookstore::checkout {
namespace {

Answer unreadable(const absl::Status& status, const std::string& trace_id) {
  telemetry::Throttle("key_lookup_failed", "", 5'000)
      .log(telemetry::Level::kWarning, {{"reason", base::describe(status)}});
  return problem_answer(make_problem("database_unavailable", "", trace_id));
}

Answer order_now(postgres::Pool& pool, const base::OrderId& order_id, const std::string& trace_id,
                 base::Deadline deadline) {
  const auto order = orders::Store(pool).read(order_id, deadline);
  if (!order.ok()) return unreadable(order.status(), trace_id);
  Answer answer{200, {{"Content-Type", "application/json"}}, order_body(*order)};
  answer.headers.emplace_back("Location", order_path(order->id));
  return answer;
}

}  // namespace

Answer report_purchase(postgres::Pool& pool, const Keys& keys, const crypto::CustomerTokens& tokens,
                       std::string_view idempotency_key, const std::string& trace_id,
                       base::Deadline deadline) {
  const auto refuse = [&](std::string_view code) {
    return problem_answer(make_problem(code, "", trace_id));
  };
  if (idempotency_key.empty()) return refuse("idempotency_key_missing");
  // Short legacy keys are scoped to an e-mail address, which this request does not have.
  if (!usable_idempotency_key(idempotency_key) || idempotency_key.size() < kIdempotencyKeyMin)
    return refuse("idempotency_key_invalid");
  const auto used = orders::Store(pool).find_key(
      {keys.idempotency(idempotency_key, /*email=*/""), /*fingerprint=*/""}, deadline);
  if (!used.ok()) return unreadable(used.status(), trace_id);
  switch (orders::report_key(*used ? std::optional((*used)->found) : std::nullopt)) {
    case orders::KeyReport::kNothing:
      return refuse("no_such_purchase");
    case orders::KeyReport::kInProgress:
      return refuse("in_progress");
    case orders::KeyReport::kRefused:
      return stored_answer((*used)->answer.status, (*used)->answer.body, (*used)->order_id);
    case orders::KeyReport::kOrder:
      break;
  }
  Answer answer = order_now(pool, (*used)->order_id, trace_id, deadline);
  const orders::OrderCustomer& customer = (*used)->customer;
  if ((*used)->answer_is_old || customer.id.empty()) return answer;
  return with_customer_token(std::move(answer), tokens.issue(customer.id, customer.since_ms));
}

}  // namespace bookstore::checkout
