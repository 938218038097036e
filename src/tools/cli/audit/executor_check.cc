#include "cli/audit/executor_check.h"

#include <chrono>
#include <thread>

#include "base/status.h"
#include "executor_client/client.h"
#include "executor_client/cluster_report.h"
#include "rpc/client.h"

namespace bookstore::cli {
namespace {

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

}  // namespace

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

}  // namespace bookstore::cli
