#include "payment/stripe/client.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "base/status.h"
#include "payment/stripe/responses.h"
#include "telemetry/throttle.h"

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

namespace {

constexpr int kAttemptsMax = 3;
constexpr base::DurationMs kRateLimitPauseMs = 500;  // Without Retry-After.
constexpr base::DurationMs kFailureLogWindowMs = 10'000;

// A 429 with this code concerns one object, and not the account's rate.
bool is_rate_limited(const Client::Reply& reply) {
  return reply.status == 429 && !(reply.error && reply.error->code == "lock_timeout");
}

const char* result_of(int status) {
  switch (status) {
    case 200:
      return "ok";
    case 400:
      return "invalid";
    case 401:
    case 403:
      return "forbidden";
    case 402:
      return "declined";
    case 404:
      return "not_found";
    case 409:
      return "conflict";
    case 429:
      return "rate_limited";
    default:
      return "server_error";
  }
}

}  // namespace

Client::Client(Config config, const base::Clock& clock, telemetry::Registry& metrics)
    : clock_(clock),
      metrics_(metrics),
      permit_(std::move(config.permit)),
      transport_(std::move(config.api_url), std::move(config.secret_key)),
      limiter_(config.requests_per_second) {}

absl::StatusOr<Client::Reply> Client::call(const Request& request, IntentCall call,
                                           const BodyReader& read_body) {
  // Transport sends every other request as a GET.
  if (!request.idempotency_key.empty()) BOOKSTORE_RETURN_IF_ERROR(permit_(call.deadline));
  for (int attempt = 1;; ++attempt) {
    if (!wait_for_token(call)) {
      count(request, "not_sent");
      return absl::ResourceExhaustedError(
          "the rate limit for Stripe allows no request before the deadline");
    }
    auto reply = send(request, call.deadline, read_body);
    if (!reply.ok() || !is_rate_limited(*reply) || attempt == kAttemptsMax) return reply;
  }
}

AccountHealth Client::health() const {
  const std::lock_guard lock(mutex_);
  return health_;
}

bool Client::wait_for_token(IntentCall call) {
  while (!call.deadline.passed(clock_)) {
    std::unique_lock lock(mutex_);
    const base::DurationMs wait_ms = limiter_.take(call.priority, clock_.steady_ms());
    lock.unlock();
    if (wait_ms == 0) return true;
    if (wait_ms >= call.deadline.remaining_ms(clock_)) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
  }
  return false;
}

absl::StatusOr<Client::Reply> Client::send(const Request& request, base::Deadline deadline,
                                           const BodyReader& read_body) {
  const base::SteadyMs start_ms = clock_.steady_ms();
  const auto response = transport_.send(request, deadline.remaining_ms(clock_));
  metrics_
      .histogram("bookstore_payment_stripe_request_seconds", "Duration of requests to Stripe",
                 {{"operation", request.operation}})
      .observe(static_cast<double>(clock_.steady_ms() - start_ms) / 1'000);
  if (!response.ok()) {
    const bool timed_out = absl::IsDeadlineExceeded(response.status());
    return record_failure(request, timed_out ? "timeout" : "no_response", response.status());
  }
  Reply reply{.status = response->status};
  if (reply.status != 200) {
    reply.error = parse_error(response->body);
  } else if (const absl::Status status = read_body(response->body); !status.ok()) {
    return record_failure(request, "unreadable", status);
  }
  count(request, result_of(reply.status));
  if (reply.status != 200 && reply.status != 402) {
    // Stripe's message is not logged, because it can quote a key or a parameter.
    telemetry::Throttle("stripe_request_failed", request.operation, kFailureLogWindowMs)
        .log(telemetry::Level::kWarning, {{"operation", request.operation},
                                          {"status", std::to_string(reply.status)},
                                          {"code", reply.error ? reply.error->code : ""},
                                          {"parameter", reply.error ? reply.error->parameter : ""},
                                          {"request_id", response->request_id}});
  }
  const std::lock_guard lock(mutex_);
  health_.record_response(request.operation, reply.status, reply.error ? reply.error->code : "");
  if (is_rate_limited(reply))
    limiter_.pause(clock_.steady_ms() + std::max(kRateLimitPauseMs, response->retry_after_ms));
  return reply;
}

absl::Status Client::record_failure(const Request& request, const char* result,
                                    absl::Status status) {
  count(request, result);
  const std::string reason = base::str(status.message());
  telemetry::Throttle("stripe_request_failed", request.operation, kFailureLogWindowMs)
      .log(telemetry::Level::kWarning, {{"operation", request.operation}, {"reason", reason}});
  const std::lock_guard lock(mutex_);
  health_.record_failure(reason);
  return status;
}

void Client::count(const Request& request, const std::string& result) {
  metrics_
      .counter("bookstore_payment_stripe_requests_total", "Requests to Stripe",
               {{"operation", request.operation}, {"result", result}})
      .increment();
}

}  // namespace bookstore::payment::stripe
