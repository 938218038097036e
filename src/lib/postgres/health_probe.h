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

// HealthIssue codes.
inline constexpr std::string_view kNoStandby = "no_standby";  // Commits block on a missing standby.
// Commits succeed but are not replicated.
inline constexpr std::string_view kOneServer = "one_server";

// Checks that a synchronous standby confirms commits. Returns the issue if none does, or an empty
// issue if one does.
absl::StatusOr<base::HealthIssue> check_standby(Connection& connection, base::Deadline deadline);
// Checks only for the worst case, which also matters to single-server setups: the server is
// configured to wait for a standby that is not attached, so reads succeed and all commits block.
absl::StatusOr<base::HealthIssue> check_commits_blocked(Connection& connection,
                                                        base::Deadline deadline);

// Polls the database on a background thread, so that /readyz can report its health without
// blocking. It holds one connection of the pool permanently, to distinguish a busy pool from a hung
// database. If the pool's conninfo lists several servers, a primary without a synchronous standby
// is reported as an issue, because its commits would be lost in a failover.
//
// `pool` must outlive the probe and have one more connection than its other users need.
class HealthProbe {
 public:
  static constexpr base::DurationMs kIntervalMs = 1'000;
  static constexpr base::DurationMs kTimeoutMs = 2'000;

  explicit HealthProbe(Pool& pool, base::DurationMs interval_ms = kIntervalMs,
                       base::DurationMs timeout_ms = kTimeoutMs);
  HealthProbe(const HealthProbe&) = delete;
  HealthProbe& operator=(const HealthProbe&) = delete;

  // Returns the result of the last check; empty if it found no issue. Non-blocking and thread-safe.
  base::HealthIssue issue() const;

 private:
  absl::StatusOr<base::HealthIssue> check();
  absl::StatusOr<base::HealthIssue> check_standby_progress(base::Deadline deadline);

  Pool& pool_;
  const bool wants_standby_;
  const base::DurationMs timeout_ms_;
  std::optional<Lease> lease_;  // Used only by the probe's thread.
  // WAL position of a lagging standby and when it last changed. Used only by the probe's thread.
  std::string standby_position_;
  base::SteadyMs standby_moved_ms_ = 0;
  mutable std::mutex mutex_;  // Guards issue_.
  base::HealthIssue issue_ = base::HealthIssue::not_checked();
  base::PeriodicTask task_;
};

}  // namespace bookstore::postgres
