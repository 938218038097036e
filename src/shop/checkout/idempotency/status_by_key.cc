#include "checkout/idempotency/status_by_key.h"

#include <set>
#include <utility>

#include "base/status.h"
#include "checkout/pricing.h"
#include "crypto/hash.h"
#include "crypto/secret.h"
#include "telemetry/throttle.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kSecretDigits = 64;
constexpr size_t kDistinctDigitsMin = 10;

}  // namespace

bool valid_recovery_secret(std::string_view secret, std::string_view idempotency_key) {
  constexpr size_t kNone = std::string_view::npos;
  if (secret.empty()) return true;
  return secret.size() == kSecretDigits && secret.find_first_not_of("0123456789abcdef") == kNone &&
         std::set<char>(secret.begin(), secret.end()).size() >= kDistinctDigitsMin &&
         secret.find(idempotency_key) == kNone && idempotency_key.find(secret) == kNone;
}

std::string recovery_hash(std::string_view secret, std::string_view idempotency_key) {
  return secret.empty() ? "" : crypto::hmac_sha256(secret, idempotency_key);
}

namespace {

Response database_error_response(const absl::Status& status, const std::string& trace_id) {
  telemetry::Throttle("key_lookup_failed", "", 5'000)
      .log(telemetry::Level::kWarning, {{"reason", base::describe(status)}});
  return problem_response(make_problem("database_unavailable", "", trace_id));
}

bool has_recovery_secret(const KeyLookup& lookup, const orders::KeyRecord& record) {
  return !record.customer.id.empty() && !record.recovery_hash.empty() &&
         lookup.now_ms < record.customer.since_ms + keys::kCustomerTokenLifetimeMs &&
         crypto::equal_constant_time(record.recovery_hash,
                                     recovery_hash(lookup.recovery_secret, lookup.idempotency_key));
}

Response rejection_response(const KeyLookup& lookup, const orders::KeyRecord& record) {
  const bool has_token = !lookup.customer_id.empty() && lookup.customer_id == record.customer.id;
  if (has_token || has_recovery_secret(lookup, record)) {
    const absl::Status replayable = orders::check_replayable(record.order_id, record.response);
    if (!replayable.ok()) return database_error_response(replayable, lookup.trace_id);
    return stored_response(record.response.status, record.response.body, record.order_id);
  }
  Problem problem = make_problem("order_declined", record.order_id.value, lookup.trace_id);
  problem.detail = "To see the reason, send the checkout's Recovery-Secret or customer token.";
  return problem_response(problem);
}

Response current_order_response(postgres::Pool& pool, const keys::CustomerTokens& tokens,
                                const KeyLookup& lookup, const orders::KeyRecord& record,
                                base::Deadline deadline) {
  const auto order = orders::Store(pool).read(record.order_id, deadline);
  if (!order.ok()) return database_error_response(order.status(), lookup.trace_id);
  const bool recovered = has_recovery_secret(lookup, record);
  Response response{200,
                    {{"Content-Type", "application/json"}, {"Location", order_path(order->id)}},
                    order_body_for(*order, recovered ? record.customer.id : lookup.customer_id)};
  if (!recovered || record.customer.id.empty()) return response;
  return with_customer_token(std::move(response),
                             tokens.issue(record.customer.id, record.customer.since_ms));
}

}  // namespace

Response status_by_key(postgres::Pool& pool, const HmacKeys& keys,
                       const keys::CustomerTokens& tokens, const KeyLookup& lookup,
                       base::Deadline deadline) {
  const std::string_view idempotency_key = lookup.idempotency_key;
  const std::string& trace_id = lookup.trace_id;
  const auto reject = [&](std::string_view code, std::string_view detail = "") {
    Problem problem = make_problem(code, "", trace_id);
    problem.detail = detail;
    return problem_response(problem);
  };
  if (idempotency_key.empty()) return reject("idempotency_key_missing");
  if (!valid_idempotency_key(idempotency_key) || idempotency_key.size() < kIdempotencyKeyMin)
    return reject("idempotency_key_invalid");
  if (!valid_recovery_secret(lookup.recovery_secret, idempotency_key))
    return reject("recovery_secret_invalid", kRecoverySecretHint);
  const auto record = orders::Store(pool).find_key(
      {keys.idempotency(idempotency_key), /*fingerprint=*/""}, deadline);
  if (!record.ok()) return database_error_response(record.status(), trace_id);
  switch (orders::key_status(*record ? std::optional((*record)->found) : std::nullopt)) {
    case orders::KeyStatus::kNoPurchase:
      return reject("no_such_purchase");
    case orders::KeyStatus::kInProgress:
      return reject("in_progress");
    case orders::KeyStatus::kRejected:
      return rejection_response(lookup, **record);
    case orders::KeyStatus::kLost:
      return lost_order_response((*record)->lost_order_id, trace_id);
    case orders::KeyStatus::kOrder:
      break;
  }
  return current_order_response(pool, tokens, lookup, **record, deadline);
}

}  // namespace bookstore::checkout
