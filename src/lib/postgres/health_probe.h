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

// Values of base::HealthIssue::code.
inline constexpr std::string_view kNoStandby = "no_standby";  // Commits block on a missing standby.
// Commits succeed but are not replicated.
inline constexpr std::string_view kOneServer = "one_server";

// Checks that the server is configured to wait for a synchronous standby and that one is attached.
// Returns an empty issue if so; otherwise kNoStandby, kOneServer, or a generic issue if the role
// may not read the replication status. Returns an error if the query fails.
absl::StatusOr<base::HealthIssue> check_standby(Connection& connection, base::Deadline deadline);
// Checks only for the worst case, which also matters to single-server setups: the server is
// configured to wait for a standby that is not attached, so reads succeed and all commits block.
// Returns kNoStandby in that case, and otherwise an empty issue or the query's error.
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

  // Starts the thread. `interval_ms` is the pause between checks. `timeout_ms` limits one check,
  // and thus the destructor's wait; a lagging standby that makes no progress for that long is
  // reported as kNoStandby.
  explicit HealthProbe(Pool& pool, base::DurationMs interval_ms = kIntervalMs,
                       base::DurationMs timeout_ms = kTimeoutMs);
  HealthProbe(const HealthProbe&) = delete;
  HealthProbe& operator=(const HealthProbe&) = delete;

  // Returns the result of the last check: empty if it found no issue, and
  // HealthIssue::not_checked() until the first one completes. Non-blocking and thread-safe.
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
