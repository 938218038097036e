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
  for (base::PeriodicTask& task : tasks_) {
    task.start({.thread_name = "covers"},
               [this](std::stop_token) { return fetch_next() ? 0 : kPollIntervalMs; });
  }
}

Fetcher::~Fetcher() {
  // Stops all tasks before any is joined, so that none starts another download in the meantime.
  for (base::PeriodicTask& task : tasks_) task.request_stop();
}

bool Fetcher::fetch_next() {
  const auto database_deadline = [this] {
    return base::Deadline::after(clock_, kDatabaseTimeoutMs);
  };
  const auto job = store_.claim(database_deadline());
  if (!job.ok() || !job->has_value()) return false;  // Database outages are logged elsewhere.
  auto bytes = download((*job)->url, policy_);
  const auto image =
      bytes.ok() ? validate_image(*bytes) : absl::StatusOr<ImageInfo>(bytes.status());
  if (image.ok()) {
    // If the write fails, the claim expires and the download is retried.
    store_.save(**job, *image, *bytes, database_deadline()).IgnoreError();
  } else {
    handle_failure(**job, image.status());
  }
  return true;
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
