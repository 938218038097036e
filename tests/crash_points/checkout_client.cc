#include "checkout_client.h"

#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "json/json.h"

namespace bookstore::crash_points {
namespace {

// A real client honours Retry-After. This one retries sooner to keep the suite fast.
constexpr base::DurationMs kRetryDelayMs = 40;

void pause() {
  std::this_thread::sleep_for(std::chrono::milliseconds(kRetryDelayMs));
}

bool is_final(const http::Response& response) {
  return response.status == 202 || response.status == 200 || response.status == 400 ||
         response.status == 422;
}

}  // namespace

std::string describe(const absl::StatusOr<http::Response>& response) {
  if (!response.ok()) return "no response";
  const auto body = json::parse(response->body);
  const std::string code = body.ok() ? cli::text_at(*body, "/code") : "";
  return std::to_string(response->status) + (code.empty() ? "" : " " + code);
}

absl::StatusOr<http::Response> CheckoutClient::buy(
    base::Deadline deadline, const std::function<void(const std::string&)>& on_retry) {
  std::string received, last;
  while (!deadline.passed(clock_)) {
    auto response = shop_.checkout(body_, key_);
    if (response.ok() && is_final(*response)) return response;
    const std::string now = describe(response);
    if (now != last) received += (received.empty() ? "" : ", ") + now;
    last = now;
    on_retry(now);
    pause();
  }
  return absl::DeadlineExceededError("no final response before the deadline; errors: " + received);
}

std::string CheckoutClient::post(const std::string& order_id, const std::string& action,
                                 const std::string& body) {
  const auto response =
      shop_.request("POST", "/v1/orders/" + order_id + "/" + action, body, order_id);
  if (!response.ok() || response->status != 200) return "";
  const auto parsed = json::parse(response->body);
  return parsed.ok() ? cli::text_at(*parsed, "/status") : "";
}

absl::StatusOr<std::string> CheckoutClient::wait_for_end(
    const std::string& order_id, base::Deadline deadline,
    const std::function<void(const std::string&)>& on_retry) {
  std::string last;
  while (!deadline.passed(clock_)) {
    const auto page =
        http_.request("GET", "/v1/orders/" + order_id, shop_.authorization(order_id), "", deadline);
    const auto order = page.ok() && page->status == 200
                           ? json::parse(page->body)
                           : absl::StatusOr<json::Value>(absl::UnavailableError("unreadable"));
    last = order.ok() ? cli::text_at(*order, "/status") : "unreadable";
    for (const char* end : {"completed", "failed", "rejected", "canceled"}) {
      if (last != end) continue;
      const std::string reason = cli::text_at(*order, "/reason");
      return absl::StrCat(last, reason.empty() ? "" : " ", reason);
    }
    on_retry(last);
    pause();
  }
  return absl::DeadlineExceededError(order_id + " is still " + last);
}

}  // namespace bookstore::crash_points
