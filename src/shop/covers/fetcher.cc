#include "covers/fetcher.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/check.h"
#include "base/status.h"
#include "http/user_agent.h"
#include "telemetry/log.h"

namespace bookstore::covers {

absl::StatusOr<std::string> download(const std::string& url, const DownloadPolicy& policy) {
  using enum http::Transfer::Failure;
  BOOKSTORE_CHECK(policy.may_connect != nullptr, "an untrusted URL needs an address filter");
  http::UserAgent agent({.name = "bookstore-covers/1",
                         .may_connect = policy.may_connect,
                         .body_bytes_max = policy.bytes_max,
                         .redirects_max = 3,
                         .connect_timeout_ms = 5'000});
  http::Transfer transfer = agent.send({.url = url}, policy.timeout_ms);
  if (transfer.failure == kBlocked)
    return absl::InvalidArgumentError("the URL leads to an IP address that is not public");
  if (const int status = transfer.response.status; status >= 400) {
    const std::string text = absl::StrCat("the server returned HTTP status ", status);
    const bool transient = status >= 500 || status == 408 || status == 429;
    return transient ? absl::UnavailableError(text) : absl::InvalidArgumentError(text);
  }
  if (transfer.failure == kTooLarge) {
    return absl::InvalidArgumentError(
        absl::StrCat("the image is larger than ", policy.bytes_max >> 10, " KiB"));
  }
  if (transfer.failure == kInvalid) return absl::InvalidArgumentError(transfer.reason);
  if (!transfer.ok()) return absl::UnavailableError(transfer.reason);
  return std::move(transfer.response.body);
}

namespace {

constexpr base::DurationMs kPollIntervalMs = 5'000;
constexpr base::DurationMs kDatabaseTimeoutMs = 5'000;
constexpr int64_t kAttemptsMax = 6;
constexpr base::Backoff kDownloadBackoff{.initial_ms = 60'000, .multiplier = 4};

}  // namespace

Fetcher::Fetcher(postgres::Pool& pool, const base::Clock& clock, DownloadPolicy policy)
    : store_(pool), clock_(clock), policy_(std::move(policy)) {
  leases_.start({.thread_name = "covers"}, [this] { return claim_next(); });
}

base::DurationMs Fetcher::claim_next() {
  if (leases_.free_threads() == 0) return kPollIntervalMs;
  const auto claimed = store_.claim(base::Deadline::after(clock_, kDatabaseTimeoutMs));
  if (!claimed.ok() || !claimed->has_value()) return kPollIntervalMs;  // The pool logs outages.
  leases_.dispatch([this, job = **claimed] {
    fetch(job);
    return 0;
  });
  return 0;
}

void Fetcher::fetch(const DownloadJob& job) {
  auto bytes = download(job.url, policy_);
  const auto image =
      bytes.ok() ? validate_image(*bytes) : absl::StatusOr<ImageInfo>(bytes.status());
  if (!image.ok()) return handle_failure(job, image.status());
  // If the write fails, the claim expires and the download is retried.
  store_.save(job, *image, *bytes, base::Deadline::after(clock_, kDatabaseTimeoutMs)).IgnoreError();
}

void Fetcher::handle_failure(const DownloadJob& job, const absl::Status& error) {
  const bool permanent = absl::IsInvalidArgument(error) || job.attempts >= kAttemptsMax;
  std::optional<base::DurationMs> delay_ms;
  if (!permanent) delay_ms = kDownloadBackoff.delay_ms(job.attempts - 1);
  store_.reschedule(job, delay_ms, base::Deadline::after(clock_, kDatabaseTimeoutMs)).IgnoreError();
  if (!permanent) return;
  telemetry::log(telemetry::Level::kWarning, "cover_download_failed",
                 {{"book_id", job.book_id}, {"reason", base::str(error.message())}});
}

}  // namespace bookstore::covers
