#include "rpc/traffic_class.h"

#include <algorithm>

#include "base/check.h"
#include "contracts/methods.h"

namespace bookstore::rpc {
namespace {

using resilience::TrafficClass;

struct TrafficClassRule {
  std::string_view service;
  std::string_view method;  // Empty matches any method. The first matching rule applies.
  TrafficClass traffic_class;
};

constexpr TrafficClassRule kTrafficClassRules[] = {
    {contracts::verification::kService, "", TrafficClass::kCheckout},
    {contracts::fraud::kService, contracts::fraud::kReport.name, TrafficClass::kBackground},
    {contracts::fraud::kService, "", TrafficClass::kCheckout},
    {contracts::fraud::kAdminService, "", TrafficClass::kBackground},
    {contracts::suggestions::kService, contracts::suggestions::kInit.name, TrafficClass::kCheckout},
    {contracts::suggestions::kService, contracts::suggestions::kSuggest.name,
     TrafficClass::kCheckout},
    {contracts::suggestions::kService, contracts::suggestions::kIndexStatus.name,
     TrafficClass::kBackground},
    {contracts::suggestions::kService, "", TrafficClass::kBrowse},
    {contracts::payment::kService, contracts::payment::kTokenise.name, TrafficClass::kCheckout},
    {contracts::payment::kService, contracts::payment::kRegisterPaymentMethod.name,
     TrafficClass::kCheckout},
    // It fails when the provider does, which must not open the breaker of Authorise.
    {contracts::payment::kService, contracts::payment::kSyncRefunds.name,
     TrafficClass::kBackground},
    {contracts::payment::kService, "", TrafficClass::kExecution},
    {contracts::inventory::kService, "", TrafficClass::kExecution},
    {contracts::executor::kService, contracts::executor::kSubmit.name, TrafficClass::kCheckout},
    {contracts::executor::kService, "", TrafficClass::kBackground},
    {contracts::executor::kPeersService, "", TrafficClass::kConsensus},
    {contracts::clean_up::kService, "", TrafficClass::kBackground},
};

}  // namespace

TrafficClass traffic_class_of(std::string_view service, std::string_view method) {
  // Third-party services, such as etcd in `bench cluster`.
  if (!service.starts_with("bookstore.")) return TrafficClass::kBackground;
  const auto* rule =
      std::find_if(std::begin(kTrafficClassRules), std::end(kTrafficClassRules),
                   [&](const TrafficClassRule& one) {
                     return one.service == service && (one.method.empty() || one.method == method);
                   });
  BOOKSTORE_CHECK(rule != std::end(kTrafficClassRules), std::string(service),
                  " has no traffic class: add a rule to rpc/traffic_class.cc");
  return rule->traffic_class;
}

}  // namespace bookstore::rpc
