#include "postgres/health_probe.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "postgres/blockers.h"
#include "postgres/connect.h"
#include "postgres/connection_budget.h"
#include "postgres/decode.h"
#include "postgres/failure_counts.h"

namespace bookstore::postgres {
namespace {

constexpr int kChecksPerTrial = 3;  // Each trial leaves a few dead rows.
constexpr int kChecksAfterDiskFull = 10;

constexpr Statement kStandbys{
    "SELECT current_setting('synchronous_standby_names') AS names, current_user AS role, "
    " pg_has_role('pg_read_all_stats', 'USAGE') AS may_see, "
    " (SELECT count(*) FROM pg_stat_replication) AS attached, "
    " (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' "
    "  AND sync_state IN ('sync', 'quorum')) AS synchronous"};

// Returns no row if the standby has flushed all WAL or if commits do not wait for it.
constexpr Statement kStandbyBehind{
    "SELECT max(flush_lsn)::text AS position FROM pg_stat_replication "
    "WHERE sync_state IN ('sync', 'quorum') "
    "HAVING max(flush_lsn) < pg_current_wal_flush_lsn()"};

constexpr char kRemedy[] =
    "restart the standby, or run without it (as a superuser on the primary): "
    "ALTER SYSTEM SET synchronous_standby_names = '', then SELECT pg_reload_conf()";

base::HealthIssue commits_blocked_issue(const std::string& why) {
  return {kNoStandby, absl::StrCat(why, ", and every commit waits for one; ", kRemedy)};
}

base::HealthIssue one_server_issue(const std::string& why) {
  return {kOneServer, absl::StrCat(why, ", so new orders are stored on one server only")};
}

base::HealthIssue writes_failing_issue(const std::string& why) {
  return {kWritesFailing, "orders cannot be written: " + why};
}

base::HealthIssue read_waiting(const Row& row) {
  if (row.raw("names").empty()) return {};
  // Every role can see that a standby is attached, but not its sync state.
  if (row.int64(row.boolean("may_see") ? "synchronous" : "attached") > 0) return {};
  return commits_blocked_issue("no standby: none of synchronous_standby_names (" +
                               row.text("names") + ") is attached");
}

base::HealthIssue read_standbys(const Row& row) {
  if (base::HealthIssue waiting = read_waiting(row); !waiting.empty()) return waiting;
  if (row.raw("names").empty())
    return one_server_issue("no standby: synchronous_standby_names is empty");
  if (!row.boolean("may_see")) {
    return absl::StrCat(
        "this role cannot read the replication status: GRANT pg_read_all_stats "
        "TO \"",
        row.text("role"), "\"");
  }
  return {};
}

}  // namespace

absl::StatusOr<base::HealthIssue> check_standby(Connection& connection, base::Deadline deadline) {
  return one<base::HealthIssue>(connection.query(kStandbys, {}, deadline), read_standbys);
}

absl::StatusOr<base::HealthIssue> check_commits_blocked(Connection& connection,
                                                        base::Deadline deadline) {
  return one<base::HealthIssue>(connection.query(kStandbys, {}, deadline), read_waiting);
}

HealthProbe::HealthProbe(Pool& pool, Config config)
    : pool_(pool),
      config_(config),
      wants_standby_(has_multiple_hosts(pool.conninfo())),
      seen_failed_connects_(failed_connects),
      seen_disk_full_errors_(disk_full_errors) {
  task_.start({}, [this](std::stop_token) {
    const absl::StatusOr<base::HealthIssue> result = check();
    if (!result.ok() || SharedPool::replacing(pool_) != nullptr) lease_.reset();
    const std::lock_guard lock(mutex_);
    issue_ = result.ok() ? *result : base::HealthIssue(base::describe(result.status()));
    if (!issue_.empty()) checks_until_trial_ = 0;
    return config_.interval_ms;
  });
}

base::HealthIssue HealthProbe::issue() const {
  const std::lock_guard lock(mutex_);
  return issue_;
}

base::HealthIssue HealthProbe::warning() const {
  const std::lock_guard lock(mutex_);
  return warning_;
}

absl::StatusOr<base::HealthIssue> HealthProbe::check() {
  const base::Deadline deadline = base::Deadline::after(pool_.clock(), config_.timeout_ms);
  BOOKSTORE_RETURN_IF_ERROR(connect(deadline));
  const auto check_replication = wants_standby_ ? check_standby : check_commits_blocked;
  BOOKSTORE_ASSIGN_OR_RETURN(base::HealthIssue issue, check_replication(**lease_, deadline));
  if (issue.code == kNoStandby) return issue;
  {
    const std::lock_guard lock(mutex_);
    warning_ = issue;
  }
  BOOKSTORE_ASSIGN_OR_RETURN(issue, check_standby_progress(deadline));
  if (!issue.empty() || config_.trial_write.sql.empty()) return issue;
  return check_writes();
}

absl::Status HealthProbe::connect(base::Deadline deadline) {
  // Some changes affect only new sessions, such as a revoked login or a read-only default.
  if (const uint64_t failed = failed_connects; failed != seen_failed_connects_) {
    const absl::Status login = Connection::open(pool_.conninfo(), pool_.clock(), deadline).status();
    // A server at its connection limit is an issue only as long as callers keep failing.
    if (login.ok() || is_connection_limit(login)) seen_failed_connects_ = failed;
    BOOKSTORE_RETURN_IF_ERROR(login);
  }
  if (lease_.has_value() && (*lease_)->alive()) return absl::OkStatus();
  lease_.reset();
  BOOKSTORE_ASSIGN_OR_RETURN(Lease lease, pool_.acquire(deadline));
  lease_.emplace(std::move(lease));
  return absl::OkStatus();
}

absl::StatusOr<base::HealthIssue> HealthProbe::check_writes() {
  // A trial reuses the space of earlier trials, so it can succeed on a full disk.
  const uint64_t errors = disk_full_errors;
  if (std::exchange(seen_disk_full_errors_, errors) != errors)
    disk_full_checks_left_ = kChecksAfterDiskFull;
  if (disk_full_checks_left_ > 0) {
    --disk_full_checks_left_;
    return writes_failing_issue("the database's disk is full");
  }
  if (--checks_until_trial_ > 0) return base::HealthIssue();
  checks_until_trial_ = kChecksPerTrial;
  const auto in = [this](base::DurationMs ms) { return base::Deadline::after(pool_.clock(), ms); };
  absl::Status status =
      (*lease_)->query(config_.trial_write, {}, in(2 * config_.timeout_ms)).status();
  if (status.ok()) return base::HealthIssue();
  if (status == not_replicated()) return commits_blocked_issue("no responsive standby");
  if (sqlstate(status).empty()) return status;
  const std::string locks =
      absl::IsDeadlineExceeded(status)
          ? describe_table_locks(**lease_, in(config_.timeout_ms)).value_or("")
          : "";
  return writes_failing_issue(absl::StrCat(status.message(), locks.empty() ? "" : "; ", locks));
}

// A standby host that loses power does not close its connection. The primary lists it as streaming
// for a minute (wal_sender_timeout), during which all commits block.
absl::StatusOr<base::HealthIssue> HealthProbe::check_standby_progress(base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto behind, maybe_one<std::string>((*lease_)->query(kStandbyBehind, {}, deadline)));
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  const std::string position = behind.value_or("");
  if (std::exchange(standby_position_, position) != position) standby_moved_ms_ = now_ms;
  if (position.empty() || now_ms - standby_moved_ms_ < config_.timeout_ms)
    return base::HealthIssue();
  return commits_blocked_issue("no responsive standby");
}

}  // namespace bookstore::postgres
