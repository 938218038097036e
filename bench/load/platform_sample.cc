#include "bench/load/platform_sample.h"

#include <unistd.h>

#include <charconv>
#include <sstream>

#include "base/status.h"
#include "http/client.h"
#include "platform/os/procfs.h"
#include "platform/service_specs.h"
#include "platform/supervisor/status_file.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kRequestTimeoutMs = 5'000;

constexpr postgres::Statement kSelectUsage{
    "SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint AS commits, "
    "(SELECT sum(xact_commit)::bigint FROM pg_stat_database) AS transactions, "
    "current_setting('server_version_num') AS version, "
    "(pg_current_wal_insert_lsn() - '0/0')::bigint AS wal_bytes, "
    "pg_database_size(current_database()) AS size_bytes, "
    "(SELECT setting FROM pg_settings WHERE name = 'checkpoint_timeout') AS checkpoint_timeout_s"};
constexpr postgres::Statement kSelectSyncs{
    "SELECT sum(fsyncs)::bigint AS syncs FROM pg_stat_io WHERE object = 'wal'"};
constexpr postgres::Statement kSelectSyncsBefore18{"SELECT wal_sync AS syncs FROM pg_stat_wal"};
constexpr postgres::Statement kSelectConnections{
    "SELECT usename::text AS role, count(*) AS connections FROM pg_stat_activity "
    "WHERE datname IS NOT NULL AND usename IS NOT NULL GROUP BY usename"};

// Returns no values if the request fails, because the service may be restarting.
MetricValues read_metrics(uint16_t port, const base::Clock& clock) {
  http::Client client("127.0.0.1", port, clock);
  const auto page =
      client.request("GET", "/metrics", {}, "", base::Deadline::after(clock, kRequestTimeoutMs));
  return page.ok() && page->status == 200 ? parse_metrics(page->body) : MetricValues();
}

absl::StatusOr<PlatformSample::Database> read_database(postgres::Pool& pool,
                                                       const base::Clock& clock) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kSelectUsage, {}, base::Deadline::after(clock, kRequestTimeoutMs)));
  const postgres::Row row = rows.row_or_die();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto wal,
      pool.query(row.int64("version") < 180'000 ? kSelectSyncsBefore18 : kSelectSyncs, {},
                 base::Deadline::after(clock, kRequestTimeoutMs)));
  PlatformSample::Database database{
      row.int64("commits"),   row.int64("transactions"), wal.row_or_die().int64("syncs"),
      row.int64("wal_bytes"), row.int64("size_bytes"),   row.int64("checkpoint_timeout_s")};
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto roles,
      pool.query(kSelectConnections, {}, base::Deadline::after(clock, kRequestTimeoutMs)));
  for (const postgres::Row& role : roles.rows_or_die())
    database.connections[role.text("role")] = role.int64("connections");
  return database;
}

}  // namespace

MetricValues parse_metrics(const std::string& text) {
  MetricValues values;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const size_t space = line.rfind(' ');
    if (line.starts_with('#') || space == std::string::npos) continue;
    double value = 0;
    std::from_chars(line.data() + space + 1, line.data() + line.size(), value);
    values[line.substr(0, space)] = value;
  }
  return values;
}

double sum_of(const MetricValues& values, const std::string& name) {
  double sum = 0;
  for (const auto& [metric, value] : values) {
    if (metric == name || metric.starts_with(name + "{")) sum += value;
  }
  return sum;
}

absl::StatusOr<PlatformSample> sample_platform(const platform::StateDir& state,
                                               const platform::Endpoints& endpoints,
                                               postgres::Pool& pool, const base::Clock& clock) {
  PlatformSample sample;
  BOOKSTORE_ASSIGN_OR_RETURN(sample.database, read_database(pool, clock));
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::PlatformStatus status,
                             platform::read_status_file(state.status()));
  for (const platform::ServiceView& view : status.services) {
    if (view.pid > 0)
      sample.services[view.name] = {
          view.pid, platform::cpu_time_ms(view.pid), platform::memory_use(view.pid).bytes, {}};
  }
  for (const auto& group : platform::service_groups(endpoints)) {
    for (const platform::ServiceInstance& service : group)
      sample.services[service.name].metrics =
          read_metrics(platform::readiness_port(service, endpoints), clock);
  }
  // Excludes child processes, which on a temporary platform are the services themselves.
  sample.services["bench"] = {
      getpid(), platform::own_cpu_time_ms(), platform::own_memory_bytes(), {}};
  return sample;
}

}  // namespace bookstore::bench
