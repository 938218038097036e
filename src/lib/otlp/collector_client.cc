#include "otlp/collector_client.h"

#include "absl/strings/str_cat.h"

namespace bookstore::otlp {

CollectorClient::CollectorClient(const Config& config, std::function<bool()> may_continue)
    : url_(config.url),
      agent_({.name = "bookstore-otlp/1",
              .may_continue = std::move(may_continue),
              .body_bytes_max = 64 << 10,
              .ca_file = config.certificate_file,
              .client_certificate_file = config.client_certificate_file,
              .client_key_file = config.client_key_file}) {
  for (const auto& [name, value] : config.headers) headers_.add(name, value);
}

absl::StatusOr<std::string> CollectorClient::post(const std::string& body,
                                                  base::DurationMs timeout_ms) {
  // OTLP allows duplicates after a lost response.
  http::Transfer transfer = agent_.send(
      {.method = "POST", .url = url_, .headers = headers_, .body = body, .may_resend = true},
      timeout_ms);
  if (transfer.failure == http::Transfer::Failure::kCancelled)
    return absl::UnavailableError("the collector did not respond before the shutdown");
  // The status counts even if the response body is too large.
  if (!transfer.ok() && transfer.failure != http::Transfer::Failure::kTooLarge)
    return absl::UnavailableError(transfer.reason);
  const int status = transfer.response.status;
  if (status / 100 == 2) return std::move(transfer.response.body);
  const std::string text = absl::StrCat("the collector returned HTTP status ", status);
  const bool retryable = status == 429 || status == 502 || status == 503 || status == 504;
  return retryable ? absl::UnavailableError(text) : absl::FailedPreconditionError(text);
}

}  // namespace bookstore::otlp
