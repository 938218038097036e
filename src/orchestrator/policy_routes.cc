#include "orchestrator/policy_routes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "json/json.h"
#include "orchestrator/operator_door.h"
#include "orchestrator/operator_said.h"
#include "orchestrator/problems.h"
#include "resilience/policy_file.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using resilience::FailurePolicy;
using resilience::PolicyInForce;
using resilience::Work;

void show_policy(http::Exchange& exchange, const PolicyInForce& policies) {
  http::Response response = http::json_response(200, policy_json(policies));
  response.headers.set("Cache-Control", "no-store");
  exchange.respond(std::move(response));
}

// Of a breaker that this process has: what orders wait for after the 202 is the executor's.
std::optional<FailurePolicy::Target> target_of(const http::Request& request,
                                               const PolicyInForce& policies) {
  const std::string target = request.path_param("target");
  const std::string work = request.path_param("work");
  for (const auto policy = policies.now(); const auto& [known, call] : policy->calls) {
    if (known.first == target && resilience::to_text(known.second) == work &&
        known.second != Work::kExecution) {
      return known;
    }
  }
  return std::nullopt;
}

std::string breaker_choices(const PolicyInForce& policies) {
  std::string text =
      "The modes are forced_open, observing and automatic, each for all instances of: ";
  for (const auto policy = policies.now(); const auto& [target, call] : policy->calls) {
    if (target.second == Work::kExecution) continue;
    text += target.first + "/" + std::string(resilience::to_text(target.second)) + ", ";
  }
  return text + "and no other. Those of execution take their mode from the failure policy's file.";
}

void set_breaker(http::Exchange& exchange, PolicyInForce& policies) {
  const http::Request& request = exchange.request();
  const auto target = target_of(request, policies);
  const auto mode = resilience::mode_from_text(request.path_param("mode"));
  if (!target || !mode) return refuse(exchange, "no_such_breaker", breaker_choices(policies));
  const auto said = read_said(exchange);
  if (!said) return;
  if (*mode == PolicyInForce::Mode::kAutomatic) {
    policies.release(*target);
  } else {
    policies.force(*target, *mode);
  }
  telemetry::log(telemetry::Level::kWarning, "operator_action",
                 {{"action", "breaker"},
                  {"peer", target->first},
                  {"work", std::string(resilience::to_text(target->second))},
                  {"mode", std::string(resilience::to_text(*mode))},
                  {"by", said->by},
                  {"reason", said->reason}});
  show_policy(exchange, policies);
}

}  // namespace

json::Object policy_json(const PolicyInForce& policies) {
  json::Array forced;
  for (const auto& [target, mode] : policies.forced()) {
    forced.push_back({{"target", target.first},
                      {"work", resilience::to_text(target.second)},
                      {"mode", resilience::to_text(mode)}});
  }
  const std::string complaint = policies.complaint();
  return {{"policy", resilience::to_json(*policies.now())},
          {"forced", std::move(forced)},
          {"refused_file", complaint.empty() ? json::Value(nullptr) : json::Value(complaint)}};
}

void add_policy_routes(http::Router& router, const Shop& shop) {
  if (shop.admin_token == nullptr) return;
  router.add("GET", "/admin/v1/policy", for_operators(shop, [&shop](const ExchangePtr& exchange) {
               show_policy(*exchange, *shop.policies);
             }));
  router.add("POST", "/admin/v1/breakers/{target}/{work}/{mode}",
             for_operators(shop, [&shop](const ExchangePtr& exchange) {
               set_breaker(*exchange, *shop.policies);
             }));
}

}  // namespace bookstore::orchestrator
