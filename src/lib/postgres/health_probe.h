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
// The server responds, but the writes of an order fail.
inline constexpr std::string_view kWritesFailing = "writes_failing";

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
// database, unless the process has a SharedPool.
//
// `pool` must outlive the probe and have one more connection than its other users need.
class HealthProbe {
 public:
  struct Config {
    // Makes the writes of an order and undoes them (docs/adr/0123). It runs in every third check,
    // and in every check while it fails. Empty if the process writes no part of an order.
    Statement trial_write = {};
    base::DurationMs interval_ms = 1'000;  // The pause between checks.
    // Limits the reads of one check; the trial write gets twice as long. A lagging standby that
    // makes no progress for this long is reported as kNoStandby.
    base::DurationMs timeout_ms = 2'000;
  };

  // Starts the thread. The destructor waits for the current check.
  HealthProbe(Pool& pool, Config config);
  HealthProbe(const HealthProbe&) = delete;
  HealthProbe& operator=(const HealthProbe&) = delete;

  // Returns why the process cannot use the database: empty if the last check found no issue, and
  // HealthIssue::not_checked() until the first one completes. Non-blocking and thread-safe.
  base::HealthIssue issue() const;
  // Returns false if this process cannot query the database, although others may be able to.
  bool reachable() const { return issue().code != base::HealthIssue::kFailing; }
  // Returns an issue of check_standby() that does not stop orders, such as kOneServer. Empty unless
  // the pool's conninfo lists several servers. Non-blocking and thread-safe.
  base::HealthIssue warning() const;

 private:
  absl::StatusOr<base::HealthIssue> check();
  absl::Status connect(base::Deadline deadline);
  absl::StatusOr<base::HealthIssue> check_standby_progress(base::Deadline deadline);
  absl::StatusOr<base::HealthIssue> check_writes();

  Pool& pool_;
  const Config config_;
  const bool wants_standby_;
  // The members up to mutex_ are used only by the probe's thread.
  std::optional<Lease> lease_;
  uint64_t seen_failed_connects_, seen_disk_full_errors_;
  int checks_until_trial_ = 0;
  int disk_full_checks_left_ = 0;
  // WAL position of a lagging standby and when it last changed.
  std::string standby_position_;
  base::SteadyMs standby_moved_ms_ = 0;
  mutable std::mutex mutex_;  // Guards issue_ and warning_.
  base::HealthIssue issue_ = base::HealthIssue::not_checked();
  base::HealthIssue warning_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::postgres
