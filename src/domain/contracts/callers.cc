#include "contracts/callers.h"

#include <algorithm>

#include "base/check.h"
#include "contracts/methods.h"

namespace bookstore::contracts {
namespace {

constexpr std::string_view kDomain = ".bookstore.internal";

constexpr std::array<std::string_view, 1> kOrchestrators = {"orchestrator"};
constexpr std::array<std::string_view, 1> kExecutors = {"executor"};
constexpr std::array<std::string_view, 1> kOperators = {"operator"};
constexpr std::array<std::string_view, 2> kOrchestratorsAndOperators = {"orchestrator", "operator"};

struct Rule {
  std::string_view service;
  std::string_view method;  // Empty matches every method.
  std::span<const std::string_view> callers;
};

// The first matching rule applies, so rules for single methods precede the service's default.
constexpr Rule kRules[] = {
    {clean_up::kService, "", kOrchestrators},
    {verification::kService, "", kOrchestrators},
    {fraud::kService, "", kOrchestrators},
    {fraud::kAdminService, "", kOrchestrators},
    {suggestions::kService, suggestions::kIndexStatus.name, kOrchestratorsAndOperators},
    {suggestions::kService, "", kOrchestrators},
    // Calls that change stock or payments carry a fencing token, and the highest token wins. Only
    // executors may therefore send them.
    {inventory::kService, "", kExecutors},
    {payment::kService, payment::kTokenise.name, kOrchestrators},
    {payment::kService, payment::kRegisterPaymentMethod.name, kOrchestrators},
    {payment::kService, payment::kAuthorise.name, kOrchestrators},
    {payment::kService, payment::kSyncRefunds.name, kOrchestrators},
    {payment::kService, payment::kSimulateSandboxEvent.name, kOrchestrators},
    {payment::kService, payment::kResolvePayment.name, kOrchestrators},
    {payment::kService, payment::kListProviderOperations.name, kOperators},
    {payment::kService, payment::kVoidAuthorisation.name, kOperators},
    {payment::kService, "", kExecutors},
    // Operators act on orders through an orchestrator, which checks the admin token. Only status,
    // cluster administration and recovery can be called directly.
    {executor::kService, executor::kStatus.name, kOrchestratorsAndOperators},
    {executor::kService, executor::kChangeCluster.name, kOrchestratorsAndOperators},
    {executor::kService, executor::kConfigure.name, kOrchestratorsAndOperators},
    {executor::kService, executor::kListOrders.name, kOperators},
    {executor::kService, "", kOrchestrators},
    // Raft messages, including votes.
    {executor::kPeersService, "", kExecutors},
};

}  // namespace

std::string certificate_name(std::string_view role) {
  return std::string(role) + std::string(kDomain);
}

std::string_view role_of(std::string_view certificate_name) {
  if (!certificate_name.ends_with(kDomain)) return {};
  certificate_name.remove_suffix(kDomain.size());
  const auto* found = std::find(kRoles.begin(), kRoles.end(), certificate_name);
  return found == kRoles.end() ? std::string_view() : *found;
}

std::span<const std::string_view> callers(std::string_view service, std::string_view method) {
  const auto* rule = std::find_if(std::begin(kRules), std::end(kRules), [&](const Rule& candidate) {
    return candidate.service == service && (candidate.method.empty() || candidate.method == method);
  });
  BOOKSTORE_CHECK(rule != std::end(kRules), std::string(service),
                  " has no access rule; add one to kRules in contracts/callers.cc");
  return rule->callers;
}

}  // namespace bookstore::contracts
