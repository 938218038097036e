#include "telemetry/descriptors.h"

#include <dirent.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

#include "telemetry/log.h"

namespace bookstore::telemetry {
namespace {

constexpr base::DurationMs kAcceptQuietMs = 1'000;

}  // namespace

int64_t descriptor_limit() {
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return INT_MAX;
  return static_cast<int64_t>(std::min<rlim_t>(files.rlim_cur, INT_MAX));
}

int64_t open_descriptors() {
  DIR* const folder = opendir("/proc/self/fd");
  if (folder == nullptr) return descriptors_exhausted() ? descriptor_limit() : 0;
  int64_t entries = 0;
  while (readdir(folder) != nullptr) ++entries;
  closedir(folder);
  return entries - 3;  // ".", ".." and the descriptor of `folder`
}

bool is_reserved_descriptor(int descriptor) {
  const int64_t limit = descriptor_limit();
  return descriptor >= limit - limit / 8;
}

bool descriptors_exhausted() {
  const int lowest_free = eventfd(0, EFD_CLOEXEC);
  if (lowest_free < 0) return true;
  close(lowest_free);
  return is_reserved_descriptor(lowest_free);
}

void AcceptLog::failed(std::string_view error, base::SteadyMs now_ms) {
  if (std::exchange(last_failure_ms_, now_ms)) return;
  log(Level::kWarning, "accept_failed",
      {{"listen", listen_},
       {"error", std::string(error)},
       {"max_fds", std::to_string(descriptor_limit())}});
}

void AcceptLog::accepted(base::SteadyMs now_ms) {
  if (!last_failure_ms_ || now_ms - *last_failure_ms_ < kAcceptQuietMs) return;
  last_failure_ms_.reset();
  log(Level::kInfo, "accept_resumed", {{"listen", listen_}});
}

}  // namespace bookstore::telemetry
