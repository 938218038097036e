#include "tests/chaos/retrying_client.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <thread>

#include "json/json.h"

namespace bookstore::chaos {
namespace {

// Longer than the checkout deadline and the server's own timeout for a stuck response.
constexpr base::DurationMs kAttemptTimeoutMs = 10'000;
constexpr base::DurationMs kReconnectDelayMs = 100;
// Caps Retry-After so that a test finishes in bounded time.
constexpr base::DurationMs kRetryAfterMaxMs = 10'000;

std::optional<base::DurationMs> retry_after_ms(const http::Response& response) {
  const std::string_view text = response.headers.get("Retry-After");
  int64_t seconds = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (text.empty() || read.ec != std::errc() || read.ptr != text.data() + text.size())
    return std::nullopt;
  return seconds * 1'000;
}

json::Value body_of(const http::Response& response) {
  return json::parse(response.body).value_or(json::Value());
}

std::string code_of(const json::Value& body) {
  const json::Object* problem = body.if_object();
  const json::Value* code = problem != nullptr ? problem->if_contains("code") : nullptr;
  return code != nullptr && code->is_string() ? std::string(code->get_string()) : std::string();
}

bool is_marked_retryable(const json::Value& body) {
  const json::Object* problem = body.if_object();
  const json::Value* retryable = problem != nullptr ? problem->if_contains("retryable") : nullptr;
  return retryable != nullptr && retryable->is_bool() && retryable->get_bool();
}

}  // namespace

bool should_retry(const http::Response& response) {
  if (response.status == 409) return code_of(body_of(response)) == "in_progress";
  return response.status == 503 ||
         (response.status == 429 && is_marked_retryable(body_of(response)));
}

std::string describe_response(const http::Response& response) {
  const std::string code = code_of(body_of(response));
  return std::to_string(response.status) + (code.empty() ? "" : " " + code);
}

RetryingClient::RetryingClient(const platform::Endpoints& endpoints, const base::Clock& clock,
                               base::Random& random, int orchestrator)
    : clock_(clock), random_(random), current_client_(static_cast<size_t>(orchestrator - 1)) {
  for (int instance = 1; instance <= endpoints.orchestrators; ++instance)
    clients_.push_back(
        std::make_unique<http::Client>("127.0.0.1", endpoints.http_port_of(instance), clock));
  current_client_ %= clients_.size();
}

std::optional<base::DurationMs> RetryingClient::retry_delay_ms(
    const absl::StatusOr<http::Response>& response, PurchaseResult& purchase) {
  if (!response.ok()) {
    ++purchase
          .errors[absl::IsDeadlineExceeded(response.status()) ? "no response" : "no connection"];
    return kReconnectDelayMs;
  }
  if (!should_retry(*response)) return std::nullopt;
  ++purchase.errors[describe_response(*response)];
  const std::optional<base::DurationMs> requested_ms = retry_after_ms(*response);
  if (!requested_ms.has_value() || !is_marked_retryable(body_of(*response)))
    ++purchase.missing_retry_hints;
  return std::min(requested_ms.value_or(kReconnectDelayMs), kRetryAfterMaxMs);
}

absl::StatusOr<PurchaseResult> RetryingClient::buy(const std::string& body, const std::string& key,
                                                   base::Deadline deadline) {
  PurchaseResult purchase;
  for (;;) {
    ++purchase.attempts;
    auto response = clients_[current_client_]->request(
        "POST", "/v1/checkout", {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
        body, deadline.at_most(clock_, kAttemptTimeoutMs));
    const std::optional<base::DurationMs> pause_ms = retry_delay_ms(response, purchase);
    if (!pause_ms.has_value()) {
      purchase.response = std::move(*response);
      return purchase;
    }
    // Adds up to 25% jitter so that clients that failed together do not retry together.
    const auto jitter_ms = static_cast<base::DurationMs>(
        random_.below(static_cast<uint64_t>(std::max<base::DurationMs>(*pause_ms / 4, 1))));
    if (deadline.remaining_ms(clock_) <= *pause_ms + jitter_ms) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(*pause_ms + jitter_ms));
    current_client_ = (current_client_ + 1) % clients_.size();
  }
  std::string summary;
  for (const auto& [description, count] : purchase.errors)
    summary += (summary.empty() ? "" : ", ") + description + " x" + std::to_string(count);
  return absl::DeadlineExceededError("no final response before the deadline; errors: " + summary);
}

}  // namespace bookstore::chaos
