#include "base/status.h"
#include "cli/audit/audit.h"
#include "cli/audit/executor_check.h"
#include "cli/audit/provider_ledger.h"
#include "cli/cluster/cluster_command.h"
#include "cli/commands.h"
#include "json/json.h"
#include "orders/order.h"
#include "platform/certificates.h"
#include "platform/state/endpoints.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kConnectTimeoutMs = 5'000;
constexpr base::DurationMs kAuditTimeoutMs = 600'000;
constexpr int kExitAuditIncomplete = 1;
constexpr int kExitViolation = 2;

// Selects the transport, and takes the addresses that `options` lacks from the running platform,
// unless --database names another database than the platform's.
absl::StatusOr<AuditOptions> resolve_audit_targets(AuditOptions options) {
  std::vector<std::string> remote = options.members;
  if (!options.payment.empty()) remote.push_back(options.payment);
  BOOKSTORE_RETURN_IF_ERROR(choose_transport({.state = options.state,
                                              .members = remote,
                                              .certificates = options.certificates,
                                              .plaintext = options.plaintext}));
  const auto local = platform::running_endpoints(platform::StateDir(options.state));
  if (!options.database.empty() && (!local.ok() || local->database != options.database))
    return options;
  BOOKSTORE_RETURN_IF_ERROR(local.status());
  if (options.certificates.empty())
    platform::use_transport(*local, "operator",
                            options.plaintext ? rpc::Transport::Plaintext::kEverywhere
                                              : rpc::Transport::Plaintext::kOnThisMachine);
  options.database = local->database;
  if (options.payment.empty()) options.payment = local->grpc_address("payment");
  if (!options.members.empty()) return options;
  for (int member = 1; member <= local->executors(); ++member) {
    options.members.push_back(local->grpc_address(platform::executor_name(member)));
  }
  return options;
}

// The arguments must outlive the result.
AuditSources audit_sources(const AuditOptions& options, const std::string& first_order_id,
                           const base::Clock& clock, base::Random& random) {
  AuditSources sources;
  sources.read_provider = [&](const AuditSources::OnPage& on_page) {
    if (options.payment.empty())
      return absl::FailedPreconditionError("specify --payment HOST:PORT");
    rpc::Client payment({.peer = "payment", .addresses = {options.payment}}, clock, random);
    return base::annotate(read_provider_ledger(payment, clock, on_page, first_order_id),
                          "payment at " + options.payment);
  };
  sources.read_executor = [&](const std::set<std::string>& orders) -> ExecutorFindings {
    if (options.members.empty())
      return {"", absl::FailedPreconditionError("specify --members HOST:PORT")};
    return check_executor(options.members, orders, clock, random);
  };
  return sources;
}

absl::StatusOr<AuditReport> run_audit(const AuditOptions& given) {
  BOOKSTORE_ASSIGN_OR_RETURN(const AuditOptions options, resolve_audit_targets(given));
  const base::SystemClock clock;
  base::SystemRandom random;
  postgres::Pool pool({.conninfo = options.database, .connections_max = 1}, clock);
  if (options.wait_s > 0) {
    // After a timeout, the audit names the orders that did not finish.
    const absl::Status idle =
        wait_until_idle(pool, base::Deadline::after(clock, options.wait_s * 1'000));
    if (!idle.ok() && !absl::IsDeadlineExceeded(idle)) return idle;
  }
  // The audit of a large shop may take minutes, so fail fast on a hung database.
  BOOKSTORE_RETURN_IF_ERROR(
      pool.query({"SELECT 1"}, {}, base::Deadline::after(clock, kConnectTimeoutMs)).status());
  const std::string first_order_id =
      options.period_ms > 0 ? orders::id_bound_at(clock.wall_ms() - options.period_ms) : "";
  return audit(pool, base::Deadline::after(clock, kAuditTimeoutMs), {},
               options.wait_s > 0 ? AuditMode::kIdle : AuditMode::kUnderLoad,
               audit_sources(options, first_order_id, clock, random), first_order_id);
}

std::string audit_verdict(const AuditReport& report) {
  if (report.ok()) return "every invariant holds";
  std::string text =
      std::to_string(report.violations) + (report.violations == 1 ? " violation" : " violations");
  const int64_t hidden = report.violations - std::ssize(report.findings);
  if (hidden > 0) text += " (" + std::to_string(hidden) + " not shown)";
  return report.not_checked.empty() ? text : text + "; the audit is incomplete";
}

void print_report(const AuditReport& report, const AuditOptions& options) {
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
  for (const std::string& check : report.not_checked) console.line("not checked: " + check);
  if (report.provider_since_ms > 0) {
    console.line("compared with " + report.provider + ": its payments since " +
                 base::format_rfc3339(report.provider_since_ms));
  }
  if (options.period_ms > 0)
    console.line("--since: older orders and the stock totals were not checked");
  console.line(audit_verdict(report));
  for (const std::string status : {"failed", "unknown"}) {
    if (const auto owed = report.counts.find("refunds " + status); owed != report.counts.end()) {
      console.line("refunds with the status " + status + ": " + std::to_string(owed->second) +
                   "; they are still owed, and the console lists them as tasks");
    }
  }
  int64_t in_flight = 0;
  for (const char* state : {"orders submitting", "orders accepted", "orders executing"}) {
    const auto found = report.counts.find(state);
    if (found != report.counts.end()) in_flight += found->second;
  }
  if (in_flight > 0 && options.wait_s == 0) {
    console.line(std::to_string(in_flight) + (in_flight == 1 ? " order is" : " orders are") +
                 " still in flight; use --wait SECONDS to wait before auditing");
  }
}

}  // namespace

int audit_command(const AuditOptions& options) {
  const auto report = run_audit(options);
  if (!report.ok()) return terminal::fail(report.status());
  if (options.as_json) {
    json::Object fields = report->to_json();
    fields["all_orders"] = options.period_ms == 0;
    std::puts(json::write(fields).c_str());
  } else {
    print_report(*report, options);
  }
  if (report->violations > 0) return kExitViolation;
  return report->ok() ? 0 : kExitAuditIncomplete;
}

}  // namespace bookstore::cli
