#include "payment/stripe/transport.h"

#include <algorithm>

#include "payment/stripe/responses.h"

namespace bookstore::payment::stripe {
namespace {

absl::StatusOr<HttpResponse> response_of(http::Transfer transfer) {
  using enum http::Transfer::Failure;
  if (transfer.failure == kTimeout) return transfer.error("Stripe did not respond in time");
  if (transfer.failure == kTooLarge) return transfer.error("Stripe's response is too large");
  if (!transfer.ok()) return transfer.error("cannot reach Stripe: " + transfer.reason);
  const std::string request_id(transfer.response.headers.get("Request-Id"));
  return HttpResponse{
      .status = transfer.response.status,
      .body = std::move(transfer.response.body),
      .request_id = is_valid_id(request_id, "req_") ? request_id : "",
      .retry_after_ms = std::clamp<int64_t>(transfer.retry_after_seconds, 0, 30) * 1'000};
}

}  // namespace

Transport::Transport(std::string api_url, crypto::Secret secret_key)
    : api_url_(std::move(api_url)), secret_key_(std::move(secret_key)) {}

absl::StatusOr<HttpResponse> Transport::send(const Request& request, base::DurationMs timeout_ms) {
  http::OutgoingRequest outgoing = {.url = api_url_ + request.target,
                                    .headers = {{"Stripe-Version", std::string(kApiVersion)}},
                                    .bearer_token = secret_key_.reveal()};
  if (!request.idempotency_key.empty()) {
    outgoing.method = "POST";
    outgoing.headers.add("Content-Type", "application/x-www-form-urlencoded");
    outgoing.headers.add("Idempotency-Key", request.idempotency_key);
    outgoing.body = request.form;
    outgoing.may_resend = true;  // Stripe executes one request per key.
  }
  http::UserAgent agent = take_agent();
  auto response = response_of(agent.send(outgoing, timeout_ms));
  const std::lock_guard lock(mutex_);
  idle_.push_back(std::move(agent));
  return response;
}

http::UserAgent Transport::take_agent() {
  const std::lock_guard lock(mutex_);
  if (idle_.empty()) {
    return http::UserAgent({.name = "bookstore-payment/1",
                            .body_bytes_max = kResponseBytesMax,
                            .use_https_proxy = true});
  }
  http::UserAgent agent = std::move(idle_.back());
  idle_.pop_back();
  return agent;
}

}  // namespace bookstore::payment::stripe
