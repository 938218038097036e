#include "rpc/traffic_class.h"

#include <algorithm>

#include "base/check.h"
#include "contracts/methods.h"

namespace bookstore::rpc {
namespace {

using resilience::Work;

struct WorkRule {
  std::string_view service;
  std::string_view method;  // Empty matches any method. The first matching rule applies.
  Work work;
};

constexpr WorkRule kWorkRules[] = {
    {contracts::verification::kService, "", Work::kCheckout},
    {contracts::fraud::kService, contracts::fraud::kReport.name, Work::kBackground},
    {contracts::fraud::kService, "", Work::kCheckout},
    {contracts::suggestions::kService, contracts::suggestions::kInit.name, Work::kCheckout},
    {contracts::suggestions::kService, contracts::suggestions::kSuggest.name, Work::kCheckout},
    {contracts::suggestions::kService, contracts::suggestions::kIndexStatus.name,
     Work::kBackground},
    {contracts::suggestions::kService, "", Work::kBrowse},
    {contracts::payment::kService, contracts::payment::kTokenise.name, Work::kCheckout},
    {contracts::payment::kService, "", Work::kExecution},
    {contracts::inventory::kService, "", Work::kExecution},
    {contracts::executor::kService, contracts::executor::kSubmit.name, Work::kCheckout},
    {contracts::executor::kService, "", Work::kBackground},
    {contracts::executor::kPeersService, "", Work::kConsensus},
    {contracts::clean_up::kService, "", Work::kBackground},
};

}  // namespace

Work work_of(std::string_view service, std::string_view method) {
  // Third-party services, such as etcd in `bench cluster`.
  if (!service.starts_with("bookstore.")) return Work::kBackground;
  const auto* rule =
      std::find_if(std::begin(kWorkRules), std::end(kWorkRules), [&](const WorkRule& one) {
        return one.service == service && (one.method.empty() || one.method == method);
      });
  BOOKSTORE_CHECK(rule != std::end(kWorkRules), std::string(service),
                  " has no traffic class: add a rule to rpc/traffic_class.cc");
  return rule->work;
}

}  // namespace bookstore::rpc
