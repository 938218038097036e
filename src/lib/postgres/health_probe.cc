#include "postgres/health_probe.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "postgres/connect.h"
#include "postgres/decode.h"

namespace bookstore::postgres {
namespace {

constexpr Statement kStandbys{
    "SELECT current_setting('synchronous_standby_names') AS names, current_user AS role, "
    " current_setting('synchronous_commit') AS waits, "
    " pg_has_role('pg_read_all_stats', 'USAGE') AS may_see, "
    " (SELECT count(*) FROM pg_stat_replication) AS attached, "
    " (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' "
    "  AND sync_state IN ('sync', 'quorum')) AS synchronous"};

// Returns no row if the standby has flushed all WAL or if commits do not wait for it.
constexpr Statement kStandbyBehind{
    "SELECT max(flush_lsn)::text AS position FROM pg_stat_replication "
    "WHERE sync_state IN ('sync', 'quorum') "
    " AND current_setting('synchronous_commit') NOT IN ('off', 'local') "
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

bool commits_ignore_standbys(const Row& row) {
  return row.raw("waits") == "off" || row.raw("waits") == "local";
}

base::HealthIssue read_waiting(const Row& row) {
  if (row.raw("names").empty() || commits_ignore_standbys(row)) return {};
  // Every role can see that a standby is attached, but not its sync state.
  if (row.int64(row.boolean("may_see") ? "synchronous" : "attached") > 0) return {};
  return commits_blocked_issue("no standby: none of synchronous_standby_names (" +
                               row.text("names") + ") is attached");
}

base::HealthIssue read_standbys(const Row& row) {
  if (base::HealthIssue waiting = read_waiting(row); !waiting.empty()) return waiting;
  if (row.raw("names").empty())
    return one_server_issue("no standby: synchronous_standby_names is empty");
  if (commits_ignore_standbys(row))
    return one_server_issue("no standby: synchronous_commit is " + row.text("waits"));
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

HealthProbe::HealthProbe(Pool& pool, base::DurationMs interval_ms, base::DurationMs timeout_ms)
    : pool_(pool), wants_standby_(has_multiple_hosts(pool.conninfo())), timeout_ms_(timeout_ms) {
  task_.start({}, [this, interval_ms](std::stop_token) {
    const absl::StatusOr<base::HealthIssue> result = check();
    const std::lock_guard lock(mutex_);
    issue_ = result.ok() ? *result : base::HealthIssue(base::describe(result.status()));
    return interval_ms;
  });
}

base::HealthIssue HealthProbe::issue() const {
  const std::lock_guard lock(mutex_);
  return issue_;
}

absl::StatusOr<base::HealthIssue> HealthProbe::check() {
  const base::Deadline deadline = base::Deadline::after(pool_.clock(), timeout_ms_);
  if (!lease_.has_value() || !(*lease_)->alive()) {
    lease_.reset();
    auto lease = pool_.acquire(deadline);
    if (!lease.ok()) return lease.status();
    lease_.emplace(*std::move(lease));
  }
  auto issue = wants_standby_ ? check_standby(**lease_, deadline)
                              : check_commits_blocked(**lease_, deadline);
  if (issue.ok() && issue->empty()) issue = check_standby_progress(deadline);
  if (!issue.ok()) lease_.reset();
  return issue;
}

// A standby host that loses power does not close its connection. The primary lists it as streaming
// for a minute (wal_sender_timeout), during which all commits block.
absl::StatusOr<base::HealthIssue> HealthProbe::check_standby_progress(base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto behind, maybe_one<std::string>((*lease_)->query(kStandbyBehind, {}, deadline)));
  const base::SteadyMs now_ms = pool_.clock().steady_ms();
  const std::string position = behind.value_or("");
  if (std::exchange(standby_position_, position) != position) standby_moved_ms_ = now_ms;
  if (position.empty() || now_ms - standby_moved_ms_ < timeout_ms_) return base::HealthIssue();
  return commits_blocked_issue("no responsive standby");
}

}  // namespace bookstore::postgres
