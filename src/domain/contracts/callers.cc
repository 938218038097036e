#include "contracts/callers.h"

#include <algorithm>

#include "base/check.h"
#include "contracts/methods.h"

namespace bookstore::contracts {
namespace {

constexpr std::string_view kDomain = ".bookstore.internal";

constexpr std::array<std::string_view, 1> kOrchestrators = {"orchestrator"};
constexpr std::array<std::string_view, 1> kExecutors = {"executor"};
constexpr std::array<std::string_view, 2> kWhoRunsIt = {"orchestrator", "operator"};

struct Rule {
  std::string_view service;
  std::string_view method;  // empty: every one that has no rule of its own above
  std::span<const std::string_view> callers;
};

constexpr Rule kRules[] = {
    {clean_up::kService, "", kOrchestrators},
    {verification::kService, "", kOrchestrators},
    {fraud::kService, "", kOrchestrators},
    {suggestions::kService, suggestions::kIndexStatus.name, kWhoRunsIt},
    {suggestions::kService, "", kOrchestrators},
    // What moves stock and money carries a fence, and the highest one wins.
    {inventory::kService, "", kExecutors},
    {payment::kService, payment::kTokenise.name, kOrchestrators},
    {payment::kService, "", kExecutors},
    // What operators do to orders they do at an orchestrator, behind their token.
    {executor::kService, executor::kStatus.name, kWhoRunsIt},
    {executor::kService, executor::kChangeGroup.name, kWhoRunsIt},
    {executor::kService, executor::kConfigure.name, kWhoRunsIt},
    {executor::kService, "", kOrchestrators},
    // Votes.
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
  const auto* rule = std::find_if(std::begin(kRules), std::end(kRules), [&](const Rule& one) {
    return one.service == service && (one.method.empty() || one.method == method);
  });
  BOOKSTORE_CHECK(rule != std::end(kRules), std::string(service), " says nowhere who may call it");
  return rule->callers;
}

}  // namespace bookstore::contracts
