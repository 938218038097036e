#include "process/file_watch.h"

#include <string>
#include <utility>

#include "base/file.h"
#include "base/status.h"
#include "telemetry/log.h"

namespace bookstore::process {
namespace {

constexpr base::DurationMs kFilePollMs = 200;

}  // namespace

FileWatch::Contents FileWatch::contents_of(const Paths& files) {
  Contents contents;
  for (const auto& file : files) {
    auto text = base::read_file(file);
    contents.push_back(text.ok() ? std::optional(*std::move(text)) : std::nullopt);
  }
  return contents;
}

FileWatch::FileWatch(Paths files, std::function<void()> changed) {
  std::erase_if(files, [](const auto& file) { return file.empty(); });
  if (!files.empty()) start([files] { return files; }, contents_of(files), std::move(changed));
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): std::function owns the closure.

FileWatch::FileWatch(std::function<Paths()> list_files, std::function<void()> changed) {
  start(std::move(list_files), {}, std::move(changed));
}

void FileWatch::start(std::function<Paths()> list_files, const Contents& initial,
                      std::function<void()> changed) {
  auto poll = [list_files = std::move(list_files), changed = std::move(changed), last = initial,
               reported = initial](std::stop_token) mutable {
    // Editors write several times in a row, so a change counts only after two identical reads.
    const Contents before = std::exchange(last, contents_of(list_files()));
    if (last == before && last != reported) {
      reported = last;
      changed();
    }
    return kFilePollMs;
  };
  task_.start({.initial_delay_ms = kFilePollMs}, std::move(poll));
}

namespace {

constexpr base::DurationMs kKeyReloadMs = 500;

}  // namespace

KeyWatch::KeyWatch(std::function<absl::Status()> reload) {
  record(reload());
  task_.start({.initial_delay_ms = kKeyReloadMs},
              [this, reload = std::move(reload)](const std::stop_token&) {
                record(reload());
                return kKeyReloadMs;
              });
}

base::HealthIssue KeyWatch::issue() const {
  const std::lock_guard lock(mutex_);
  if (error_.empty()) return {};
  return error_ + "; the key in memory stays in use until the file is repaired";
}

void KeyWatch::record(const absl::Status& status) {
  const std::string error = base::str(status.message());
  const std::lock_guard lock(mutex_);
  if (std::exchange(error_, error) == error) return;
  if (status.ok()) {
    telemetry::log(telemetry::Level::kInfo, "key_file_usable", {});
  } else {
    telemetry::log(telemetry::Level::kWarning, "key_file_unusable", {{"error", error}});
  }
}

}  // namespace bookstore::process
