#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/status.h"
#include "postgres/connect.h"
#include "postgres/connection_budget.h"
#include "postgres/error.h"
#include "postgres/health_probe.h"
#include "postgres/schema_version.h"
#include "process/process.h"
#include "telemetry/log.h"

namespace bookstore::process {

// Returns --database, and makes all connections of this process use --database-password-file.
// Returns an error if either is unusable. Inline, so that a service without a database does not
// load libpq. Also exports the count of damaged rows.
inline absl::StatusOr<std::string> configure_database(Process& process) {
  process.metrics().export_counter("bookstore_database_damaged_rows_total",
                                   "Reads of a database row with a value that cannot be used.", {},
                                   postgres::damaged_row_reads);
  const Options& options = process.options();
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_conninfo(options.text("database")));
  if (const std::string file = options.text("database-password-file"); !file.empty())
    BOOKSTORE_RETURN_IF_ERROR(postgres::use_password_file(file));
  return options.text("database");
}

// Waits until the database has this program's schema. Then creates `shared` if the server allows
// few connections or --database-connections is set. Returns false if the process must stop.
inline bool wait_for_database(Process& process, postgres::ConnectionShare share,
                              std::optional<postgres::SharedPool>& shared) {
  constexpr base::DurationMs kTimeoutMs = 3'000;
  const std::string conninfo = process.options().text("database");
  size_t size = process.options().size("database-connections");
  postgres::Pool pool({conninfo, 1}, process.clock());
  const bool ready = process.wait_until("schema", [&]() -> absl::Status {
    BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_version(pool));
    const auto deadline = base::Deadline::after(process.clock(), kTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto usable, postgres::usable_connections(*lease, deadline));
    if (size == 0) size = postgres::shared_pool_size(usable, share);
    return absl::OkStatus();
  });
  if (ready && size > 0) {
    shared.emplace(postgres::PoolOptions{conninfo, size}, process.clock());
    telemetry::log(telemetry::Level::kInfo, "pool_shared", {{"connections", std::to_string(size)}});
  }
  return ready;
}

// Runs `step`, an idempotent part of the start that uses the database, and repeats it after
// transient errors as Process::wait_until() does. Returns the exit code if the process must stop,
// because of another error or a signal.
inline std::optional<int> run_database_step(Process& process,
                                            const std::function<absl::Status()>& step) {
  absl::Status status;
  const bool finished = process.wait_until("postgresql", [&] {
    status = step();
    const bool transient = absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status) ||
                           absl::IsAborted(status) || absl::IsResourceExhausted(status);
    return transient ? status : absl::OkStatus();
  });
  if (!finished) return 0;
  if (!status.ok()) return process.fail(status);
  return std::nullopt;
}

// Reports `probe` in /readyz and the metrics. It must outlive Process::run_until_stopped().
inline void add_database_checks(Process& process, const postgres::HealthProbe& probe) {
  process.readiness().add_check("postgresql", [&probe] { return probe.issue(); });
  process.readiness().add_warning("standby", [&probe] { return probe.warning(); });
  process.metrics().export_gauge("bookstore_database_usable",
                                 "1 if the process can use the database for orders, else 0.", {},
                                 [&probe] { return probe.issue().empty() ? 1.0 : 0.0; });
  process.metrics().export_gauge(
      "bookstore_database_one_server",
      "1 if several servers are configured but commits reach only one, else 0.", {},
      [&probe] { return probe.warning().code == postgres::kOneServer ? 1.0 : 0.0; });
}

}  // namespace bookstore::process
