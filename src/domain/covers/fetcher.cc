#include "covers/fetcher.h"

#include <utility>

#include "base/backoff.h"
#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::covers {
namespace {

constexpr base::DurationMs kLookMs = 5'000;
constexpr base::DurationMs kDatabaseMs = 5'000;
constexpr int64_t kTriesMax = 6;
constexpr base::Backoff kDownloadBackoff{.initial_ms = 60'000, .multiplier = 4};
constexpr int kSideMax = 6'000;

absl::StatusOr<PictureKind> judge(std::string_view bytes) {
  const auto kind = look_at_picture(bytes);
  if (!kind) return absl::InvalidArgumentError("the file is not a JPEG, PNG or WebP image");
  if (kind->width > kSideMax || kind->height > kSideMax)
    return absl::InvalidArgumentError("the image is wider or taller than 6000 pixels");
  return *kind;
}

}  // namespace

Fetcher::Fetcher(postgres::Pool& pool, const base::Clock& clock, DownloadRule rule)
    : store_(pool), clock_(clock), rule_(std::move(rule)) {
  for (base::PeriodicTask& task : tasks_) {
    task.start({.thread_name = "covers"},
               [this](std::stop_token) { return fetch_next() ? 0 : kLookMs; });
  }
}

Fetcher::~Fetcher() {
  // Stops all tasks before any is joined, so that none starts another download in the meantime.
  for (base::PeriodicTask& task : tasks_) task.request_stop();
}

bool Fetcher::fetch_next() {
  const auto soon = [this] { return base::Deadline::after(clock_, kDatabaseMs); };
  const auto wanted = store_.claim(soon());
  if (!wanted.ok() || !wanted->has_value()) return false;  // Database outages are logged elsewhere.
  auto bytes = download((*wanted)->url, rule_);
  const auto kind = bytes.ok() ? judge(*bytes) : absl::StatusOr<PictureKind>(bytes.status());
  if (kind.ok()) {
    // If the write fails, the claim expires and the download is retried.
    store_.keep(**wanted, *kind, *bytes, soon()).IgnoreError();
  } else {
    refuse(**wanted, kind.status());
  }
  return true;
}

void Fetcher::refuse(const Wanted& wanted, const absl::Status& why) {
  const bool for_good = absl::IsInvalidArgument(why) || wanted.tries >= kTriesMax;
  std::optional<base::DurationMs> pause_ms;
  if (!for_good) pause_ms = kDownloadBackoff.delay_ms(wanted.tries - 1);
  store_.put_off(wanted, pause_ms, base::Deadline::after(clock_, kDatabaseMs)).IgnoreError();
  if (!for_good) return;
  telemetry::log(telemetry::Level::kWarning, "cover_download_failed",
                 {{"book_id", wanted.book_id}, {"reason", base::str(why.message())}});
}

}  // namespace bookstore::covers
