#include "covers/fetcher.h"

#include <utility>

#include "base/backoff.h"
#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::covers {
namespace {

constexpr base::DurationMs kPollIntervalMs = 5'000;
constexpr base::DurationMs kDatabaseTimeoutMs = 5'000;
constexpr int64_t kAttemptsMax = 6;
constexpr base::Backoff kDownloadBackoff{.initial_ms = 60'000, .multiplier = 4};
constexpr int kDimensionMax = 6'000;

absl::StatusOr<ImageInfo> validate_image(std::string_view bytes) {
  const auto image = read_image_info(bytes);
  if (!image) return absl::InvalidArgumentError("the file is not a JPEG, PNG or WebP image");
  if (image->width > kDimensionMax || image->height > kDimensionMax)
    return absl::InvalidArgumentError("the image is wider or taller than 6000 pixels");
  return *image;
}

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
