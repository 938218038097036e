#include <chrono>
#include <thread>

#include "base/status.h"
#include "cli/audit/audit.h"
#include "cli/audit/provider_ledger.h"
#include "cli/commands.h"
#include "executor_client/client.h"
#include "executor_client/cluster_report.h"
#include "json/json.h"
#include "orders/order.h"
#include "rpc/client.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kConnectTimeoutMs = 5'000;
constexpr base::DurationMs kAuditTimeoutMs = 600'000;

constexpr base::DurationMs kAuditStatusTimeoutMs = 1'000;
constexpr base::DurationMs kAuditLogPageTimeoutMs = 5'000;
constexpr base::DurationMs kAuditElectionWaitMs = 3'000;
constexpr base::DurationMs kAuditRetryPauseMs = 100;

absl::StatusOr<std::set<std::string>> orders_not_in_log(const std::string& address,
                                                        std::set<std::string> orders,
                                                        const base::Clock& clock,
                                                        base::Random& random) {
  rpc::Client member({.peer = "executor", .addresses = {address}}, clock, random);
  contracts::executor::ListOrdersRequest request;
  while (!orders.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto page,
        member.call_and_wait(contracts::executor::kListOrders, request,
                             {.deadline = base::Deadline::after(clock, kAuditLogPageTimeoutMs),
                              .idempotent = true}));
    if (page.orders().empty()) break;
    for (const auto& order : page.orders()) orders.erase(order.order_id());
    request.set_after(page.orders().rbegin()->order_id());
  }
  return orders;
}

ExecutorFindings findings_of(const std::vector<executor_client::MemberStatus>& members,
                             const std::set<std::string>& orders, const base::Clock& clock,
                             base::Random& random) {
  const auto* const leader = executor_client::leader_of(members);
  ExecutorFindings findings{"", absl::UnavailableError("no member of the order executor responds")};
  for (const executor_client::MemberStatus& member : members) {
    const auto& status = member.status;
    if (!status.ok()) continue;
    if (&*status == leader)
      return {leader->closed_reason(), orders_not_in_log(member.address, orders, clock, random)};
    if (findings.closed_reason.empty()) findings.closed_reason = status->closed_reason();
    findings.missing_orders =
        absl::UnavailableError("the order executor has no leader; run './bookstore cluster why'");
  }
  return findings;
}

// Finds the leader through `members` (HOST:PORT or a DNS name), and returns whether checkout is
// closed and which of `orders` the leader's log lacks. Waits a few seconds for an election.
ExecutorFindings check_executor(std::vector<std::string> members,
                                const std::set<std::string>& orders, const base::Clock& clock,
                                base::Random& random) {
  const auto give_up = base::Deadline::after(clock, kAuditElectionWaitMs);
  for (;;) {
    const auto statuses = executor_client::Client({.members = members}, clock, random)
                              .status({base::Deadline::after(clock, kAuditStatusTimeoutMs)});
    const auto further = executor_client::undiscovered_addresses(statuses);
    members.insert(members.end(), further.begin(), further.end());
    ExecutorFindings findings = findings_of(statuses, orders, clock, random);
    if (findings.missing_orders.ok() || give_up.passed(clock)) return findings;
    std::this_thread::sleep_for(std::chrono::milliseconds(kAuditRetryPauseMs));
  }
}

// The arguments must outlive the result.
AuditSources audit_sources(const Shop& shop, const std::string& first_order_id,
                           const base::Clock& clock, base::Random& random) {
  AuditSources sources;
  sources.read_provider = [&](const AuditSources::OnPage& on_page) {
    if (shop.payment.empty()) return absl::FailedPreconditionError("specify --payment HOST:PORT");
    rpc::Client payment({.peer = "payment", .addresses = {shop.payment}}, clock, random);
    return base::annotate(read_provider_ledger(payment, clock, on_page, first_order_id),
                          "payment at " + shop.payment);
  };
  sources.read_executor = [&](const std::set<std::string>& orders) -> ExecutorFindings {
    if (shop.members.empty())
      return {"", absl::FailedPreconditionError("specify --members HOST:PORT")};
    return check_executor(shop.members, orders, clock, random);
  };
  return sources;
}

absl::StatusOr<AuditReport> run_audit(Shop& shop, const AuditOptions& options) {
  // The local services belong to another shop if --database is not their database.
  const auto local = shop.local();
  BOOKSTORE_RETURN_IF_ERROR(shop.locate_services(shop.database.empty() ||
                                                 (local.ok() && local->database == shop.database)));
  const base::SystemClock clock;
  base::SystemRandom random;
  postgres::Pool pool({.conninfo = shop.database, .connections_max = 1}, clock);
  if (options.wait_ms > 0) {
    // After a timeout, the audit names the orders that did not finish.
    absl::Status idle = wait_until_idle(pool, base::Deadline::after(clock, options.wait_ms));
    if (!idle.ok() && !absl::IsDeadlineExceeded(idle)) return idle;
  }
  // The audit of a large shop may take minutes, so fail fast on a hung database.
  BOOKSTORE_RETURN_IF_ERROR(
      pool.query({"SELECT 1"}, {}, base::Deadline::after(clock, kConnectTimeoutMs)).status());
  const std::string first_order_id =
      options.period_ms > 0 ? orders::id_bound_at(clock.wall_ms() - options.period_ms) : "";
  return audit(pool, base::Deadline::after(clock, kAuditTimeoutMs), {},
               options.wait_ms > 0 ? AuditMode::kIdle : AuditMode::kUnderLoad,
               audit_sources(shop, first_order_id, clock, random), first_order_id);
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
  rows.reserve(report.findings.size());
  for (const AuditFinding& finding : report.findings) {
    rows.push_back({{finding.invariant},
                    {finding.subject},
                    {finding.expected},
                    {finding.found, terminal::Colour::kRed}});
  }
  if (!rows.empty()) console.table({"invariant", "subject", "expected", "found"}, rows);
  std::vector<std::vector<terminal::Cell>> count_rows;
  count_rows.reserve(report.counts.size());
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
  if (in_flight > 0 && options.wait_ms == 0) {
    console.line(std::to_string(in_flight) + (in_flight == 1 ? " order is" : " orders are") +
                 " still in flight; use --wait DURATION to wait before auditing");
  }
}

}  // namespace

Outcome audit_command(Shop& shop, const AuditOptions& options) {
  const auto report = run_audit(shop, options);
  if (!report.ok()) return mark_unavailable(report.status());
  if (shop.as_json) {
    json::Object fields = report->to_json();
    fields["all_orders"] = options.period_ms == 0;
    print_json(fields);
  } else {
    print_report(*report, options);
  }
  if (report->violations > 0) return kExitCheckFailed;
  return report->ok() ? kExitSuccess : kExitIncomplete;
}

void add_audit(CommandLine& line) {
  auto& options = line.make<AuditOptions>();
  CLI::App* const command =
      line.add("audit", kUsesAllServices, [&](Shop& shop) { return audit_command(shop, options); });
  add_duration(*command, "--wait", options.wait_ms, "wait up to this long for in-flight orders");
  add_duration(*command, "--since", options.period_ms,
               "audit only the orders placed within this time, such as 1d",
               {.min = "1m", .max = "36500d", .default_unit = "ms"});
  command->footer(
      "Checks these invariants:\n"
      "  - every order is final, or needs attention and has a reason\n"
      "  - free + held + sold copies equal the stock received, and match the orders\n"
      "  - the provider's captures match the completed orders and their totals\n"
      "  - no authorisation remains for an order that ended without completing\n"
      "  - the payment ledger matches the provider's ledger\n"
      "  - no fencing token has decreased\n"
      "  - the executor's leader has every unfinished order, and checkout is open\n"
      "  - every lost order that 'reconcile' has recorded is resolved\n"
      "With --since, the work does not grow with the number of older orders. It skips the stock\n"
      "totals, which depend on all orders, and later changes to older orders, such as refunds.\n"
      "Without a local platform, specify --database, --members and --payment.");
}

}  // namespace bookstore::cli
