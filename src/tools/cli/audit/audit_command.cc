#include "base/status.h"
#include "cli/audit/audit.h"
#include "cli/commands.h"
#include "json/json.h"
#include "platform/state/endpoints.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kConnectMs = 5'000;
constexpr base::DurationMs kLookMs = 60'000;
constexpr int kSomethingIsWrong = 2;

absl::StatusOr<std::string> database_of(const AuditOptions& options) {
  if (!options.database.empty()) return options.database;
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints,
                             platform::running_endpoints(platform::StateDir(options.state)));
  return endpoints.database;
}

absl::StatusOr<AuditReport> look(const AuditOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string url, database_of(options));
  const base::SystemClock clock;
  postgres::Pool pool({.conninfo = url, .connections_max = 1}, clock);
  // The audit of a large shop may take a minute, so connect first to fail fast on a hung database.
  if (options.wait_s == 0) {
    BOOKSTORE_RETURN_IF_ERROR(pool.acquire(base::Deadline::after(clock, kConnectMs)).status());
  } else {
    BOOKSTORE_RETURN_IF_ERROR(
        wait_for_rest(pool, base::Deadline::after(clock, options.wait_s * 1'000)));
  }
  return audit(pool, base::Deadline::after(clock, kLookMs), {},
               options.wait_s > 0 ? AuditMoment::kAtRest : AuditMoment::kUnderWay);
}

void tell(const AuditReport& report) {
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  for (const AuditFinding& finding : report.findings) {
    rows.push_back({{finding.name},
                    {finding.subject},
                    {finding.expected},
                    {finding.found, terminal::Colour::kRed}});
  }
  if (!rows.empty()) console.table({"invariant", "subject", "expected", "found"}, rows);
  std::vector<std::vector<terminal::Cell>> figures;
  for (const auto& [name, n] : report.figures) figures.push_back({{name}, {std::to_string(n)}});
  console.table({"item", "count"}, figures);
  console.line(report.ok() ? "every invariant holds"
                           : std::to_string(report.wrong) + (report.wrong == 1 ? " violation" : " violations"));
  int64_t under_way = 0;
  for (const char* state : {"orders submitting", "orders accepted", "orders executing"}) {
    const auto found = report.figures.find(state);
    if (found != report.figures.end()) under_way += found->second;
  }
  if (under_way > 0) {
    console.line(std::to_string(under_way) + (under_way == 1 ? " order is" : " orders are") +
                 " still in flight; use --wait SECONDS to wait before auditing");
  }
}

}  // namespace

int audit_command(const AuditOptions& options) {
  const auto report = look(options);
  if (!report.ok()) return terminal::fail(report.status());
  if (options.as_json) std::puts(json::write(report->to_json()).c_str());
  if (!options.as_json) tell(*report);
  return report->ok() ? 0 : kSomethingIsWrong;
}

}  // namespace bookstore::cli
