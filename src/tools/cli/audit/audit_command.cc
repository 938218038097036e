#include "base/status.h"
#include "cli/audit/audit.h"
#include "cli/commands.h"
#include "json/json.h"
#include "platform/state/endpoints.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kConnectTimeoutMs = 5'000;
constexpr base::DurationMs kAuditTimeoutMs = 60'000;
constexpr int kExitViolation = 2;

absl::StatusOr<std::string> database_of(const AuditOptions& options) {
  if (!options.database.empty()) return options.database;
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints,
                             platform::running_endpoints(platform::StateDir(options.state)));
  return endpoints.database;
}

absl::StatusOr<AuditReport> run_audit(const AuditOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string url, database_of(options));
  const base::SystemClock clock;
  postgres::Pool pool({.conninfo = url, .connections_max = 1}, clock);
  // The audit of a large shop may take a minute, so connect first to fail fast on a hung database.
  if (options.wait_s == 0) {
    BOOKSTORE_RETURN_IF_ERROR(
        pool.acquire(base::Deadline::after(clock, kConnectTimeoutMs)).status());
  } else {
    BOOKSTORE_RETURN_IF_ERROR(
        wait_until_idle(pool, base::Deadline::after(clock, options.wait_s * 1'000)));
  }
  return audit(pool, base::Deadline::after(clock, kAuditTimeoutMs), {},
               options.wait_s > 0 ? AuditMode::kIdle : AuditMode::kUnderLoad);
}

void print_report(const AuditReport& report) {
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  for (const AuditFinding& finding : report.findings) {
    rows.push_back({{finding.invariant},
                    {finding.subject},
                    {finding.expected},
                    {finding.found, terminal::Colour::kRed}});
  }
  if (!rows.empty()) console.table({"invariant", "subject", "expected", "found"}, rows);
  std::vector<std::vector<terminal::Cell>> count_rows;
  for (const auto& [name, n] : report.counts) count_rows.push_back({{name}, {std::to_string(n)}});
  console.table({"item", "count"}, count_rows);
  console.line(report.ok() ? "every invariant holds"
                           : std::to_string(report.violations) +
                                 (report.violations == 1 ? " violation" : " violations"));
  int64_t in_flight = 0;
  for (const char* state : {"orders submitting", "orders accepted", "orders executing"}) {
    const auto found = report.counts.find(state);
    if (found != report.counts.end()) in_flight += found->second;
  }
  if (in_flight > 0) {
    console.line(std::to_string(in_flight) + (in_flight == 1 ? " order is" : " orders are") +
                 " still in flight; use --wait SECONDS to wait before auditing");
  }
}

}  // namespace

int audit_command(const AuditOptions& options) {
  const auto report = run_audit(options);
  if (!report.ok()) return terminal::fail(report.status());
  if (options.as_json) std::puts(json::write(report->to_json()).c_str());
  if (!options.as_json) print_report(*report);
  return report->ok() ? 0 : kExitViolation;
}

}  // namespace bookstore::cli
