#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"
#include "postgres/pool.h"

namespace bookstore::postgres {

// Codes of the troubles below.
inline constexpr std::string_view kNoStandby = "no_standby";  // every commit waits for one
inline constexpr std::string_view kOneServer = "one_server";  // orders get through all the same

// Why what is sold now would be lost with this server: no synchronous standby confirms it. None:
// one does.
absl::StatusOr<base::Trouble> why_no_standby(Connection& connection, base::Deadline deadline);
// The worst of those reasons, which also holds for who wants no standby: the server answers every
// question and finishes no commit. None: it does not wait for one that is missing.
absl::StatusOr<base::Trouble> why_commits_wait(Connection& connection, base::Deadline deadline);

// Asks the database one small question again and again on a thread of its own, so that /readyz can
// say why it is not there without waiting for it. Keeps one of the pool's connections for itself,
// so that a pool that is busy is told from a database that hangs. Where the pool's conninfo names
// several servers, one that sells without a synchronous standby is not ready: what it says is done
// would be lost with it. Owns the thread; `pool` outlives it and has a connection more than its
// other users hold at once.
class HealthProbe {
 public:
  static constexpr base::DurationMs kIntervalMs = 1'000;
  static constexpr base::DurationMs kTimeoutMs = 2'000;

  explicit HealthProbe(Pool& pool, base::DurationMs interval_ms = kIntervalMs,
                       base::DurationMs timeout_ms = kTimeoutMs);
  HealthProbe(const HealthProbe&) = delete;
  HealthProbe& operator=(const HealthProbe&) = delete;

  // None when the last question was answered. Never waits. Any thread.
  base::Trouble trouble() const;

 private:
  absl::StatusOr<base::Trouble> ask();
  absl::StatusOr<base::Trouble> why_standby_is_silent(base::Deadline deadline);

  Pool& pool_;
  const bool wants_standby_;
  const base::DurationMs timeout_ms_;
  std::optional<Lease> lease_;  // of the probe's thread
  // Where in the log a standby that is behind has stood, and since when; of the probe's thread.
  std::string standby_position_;
  base::SteadyMs standby_moved_ms_ = 0;
  mutable std::mutex mutex_;  // guards trouble_
  base::Trouble trouble_ = base::Trouble::not_asked();
  base::PeriodicTask task_;
};

}  // namespace bookstore::postgres
