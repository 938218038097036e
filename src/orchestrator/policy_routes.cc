#include "orchestrator/policy_routes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/status.h"
#include "json/json.h"
#include "orchestrator/database_work.h"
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
using Mode = PolicyInForce::Mode;

// Here, and at the executors' leader.
json::Array forced_json(const Shop& shop) {
  auto modes = shop.policies->forced();
  for (const rpc::BreakerReport& breaker : shop.executor.execution_breakers()) {
    if (!breaker.by_operator) continue;
    const bool open = breaker.now.state == resilience::CircuitBreaker::State::kForcedOpen;
    modes[{breaker.peer, breaker.work}] = open ? Mode::kForcedOpen : Mode::kObserving;
  }
  json::Array forced;
  for (const auto& [target, mode] : modes) {
    forced.push_back({{"target", target.first},
                      {"work", resilience::to_text(target.second)},
                      {"mode", resilience::to_text(mode)}});
  }
  return forced;
}

void show_policy(http::Exchange& exchange, const Shop& shop) {
  const std::string complaint = shop.policies->complaint();
  http::Response response = http::json_response(
      200, json::Object{{"policy", resilience::to_json(*shop.policies->now())},
                        {"forced", forced_json(shop)},
                        {"refused_file",
                         complaint.empty() ? json::Value(nullptr) : json::Value(complaint)}});
  response.headers.set("Cache-Control", "no-store");
  exchange.respond(std::move(response));
}

std::optional<FailurePolicy::Target> target_of(const http::Request& request,
                                               const PolicyInForce& policies) {
  const std::string target = request.path_param("target");
  const std::string work = request.path_param("work");
  for (const auto policy = policies.now(); const auto& [known, call] : policy->calls) {
    if (known.first == target && resilience::to_text(known.second) == work) return known;
  }
  return std::nullopt;
}

std::string breaker_choices(const PolicyInForce& policies) {
  std::string text =
      "The modes are forced_open, observing and automatic, each for all instances of: ";
  for (const auto policy = policies.now(); const auto& [target, call] : policy->calls) {
    text += target.first + "/" + std::string(resilience::to_text(target.second)) + ", ";
  }
  return text + "and no other.";
}

void log_word(const FailurePolicy::Target& target, Mode mode, const Said& said) {
  telemetry::log(telemetry::Level::kWarning, "operator_action",
                 {{"action", "breaker"},
                  {"peer", target.first},
                  {"work", std::string(resilience::to_text(target.second))},
                  {"mode", std::string(resilience::to_text(mode))},
                  {"by", said.by},
                  {"reason", said.reason}});
}

void set_breaker(const ExchangePtr& exchange, const Shop& shop) {
  const http::Request& request = exchange->request();
  const auto target = target_of(request, *shop.policies);
  const auto mode = resilience::mode_from_text(request.path_param("mode"));
  if (!target || !mode)
    return refuse(*exchange, "no_such_breaker", breaker_choices(*shop.policies));
  const auto said = read_said(*exchange);
  if (!said) return;
  if (target->second != Work::kExecution) {
    shop.policies->force(*target, *mode);
    log_word(*target, *mode, *said);
    return show_policy(*exchange, shop);
  }
  // What orders wait for after the 202 is asked by the executors, and telling them blocks.
  on_database(shop, exchange, [&shop, exchange, target = *target, mode = *mode, said = *said] {
    log_word(target, mode, said);
    const absl::Status told = shop.executor.set_execution_breaker(
        target.first, resilience::to_text(mode), {.deadline = shop.within(Shop::kOperatorMs)});
    if (!told.ok()) return refuse(*exchange, "no_leader", base::str(told.message()));
    show_policy(*exchange, shop);
  });
}

}  // namespace

void add_policy_routes(http::Router& router, const Shop& shop) {
  if (shop.admin_token == nullptr) return;
  router.add("GET", "/admin/v1/policy", for_operators(shop, [&shop](const ExchangePtr& exchange) {
               show_policy(*exchange, shop);
             }));
  router.add(
      "POST", "/admin/v1/breakers/{target}/{work}/{mode}",
      for_operators(shop, [&shop](const ExchangePtr& exchange) { set_breaker(exchange, shop); }));
}

}  // namespace bookstore::orchestrator
