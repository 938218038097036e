#include "orchestrator/admin_api/breaker_routes.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/middleware/problems.h"
#include "resilience/policy_file.h"
#include "rpc/health.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using resilience::FailurePolicy;
using resilience::PolicyInForce;
using resilience::Work;
using Mode = PolicyInForce::Mode;

constexpr std::chrono::milliseconds kAskLeaderAgain{50};
constexpr base::DurationMs kHangsMs = 1'000;

void show_policy(http::Exchange& exchange, int status, const PolicyInForce& policies) {
  exchange.respond(http::json_response(status, policy_json(policies)));
}

std::optional<FailurePolicy::Target> target_of(const http::Request& request,
                                               const PolicyInForce& policies) {
  const std::string target = request.path_param("target");
  const std::string work = request.path_param("traffic_class");
  for (const auto policy = policies.now(); const auto& [known, call] : policy->calls) {
    if (known.first == target && resilience::to_text(known.second) == work) return known;
  }
  return std::nullopt;
}

std::string breaker_choices(const PolicyInForce& policies) {
  std::string text = "Valid breakers: ";
  for (const auto policy = policies.now(); const auto& [target, call] : policy->calls)
    text += target.first + "/" + std::string(resilience::to_text(target.second)) + ", ";
  return text + "each with mode forced_open, observing or automatic.";
}

// Returns true if the executor leader's last status shows `mode` in effect for `target`.
bool leader_follows(const Shop& shop, const FailurePolicy::Target& target, Mode mode) {
  return std::ranges::any_of(
      shop.executor.execution_breakers(), [&](const rpc::BreakerReport& one) {
        if (one.peer != target.first) return false;
        if (mode == Mode::kAutomatic) return !one.by_operator;
        // A call in flight may still charge a card.
        if (mode == Mode::kForcedOpen && one.under_way > 0) return false;
        return one.by_operator && resilience::to_text(one.now.state) == resilience::to_text(mode);
      });
}

// Returns true if a health check of any instance of `service` times out. A timed-out call stays in
// the socket buffer of a hung process and runs when that process resumes. A crashed process has
// lost the call, so it does not count.
bool hangs(const Shop& shop, const std::string& service) {
  for (const rpc::Client* client : shop.services) {
    if (client->peer() != service) continue;
    for (const rpc::Client::Peer& peer : client->peers()) {
      rpc::HealthCheck check(service, peer.address, shop.clock);
      if (absl::IsDeadlineExceeded(check.ask(shop.within(kHangsMs)))) return true;
    }
  }
  return false;
}

// Polls until the executor leader has applied the override. For forced_open, also requires that no
// call is in flight and that the target is not hung: an operator who pauses payments may change the
// provider next, so must not get 200 while a charge can still happen.
//
// Returns false if that is not confirmed by `deadline`. The override stays in the database, where
// the next leader reads it.
bool comes_into_force(const Shop& shop, const FailurePolicy::Target& target, Mode mode,
                      base::Deadline deadline) {
  for (; !deadline.passed(shop.clock); std::this_thread::sleep_for(kAskLeaderAgain)) {
    shop.executor.status({.deadline = deadline});
    if (leader_follows(shop, target, mode))
      return mode != Mode::kForcedOpen || !hangs(shop, target.first);
  }
  return false;
}

void store_word(const Shop& shop, http::Exchange& exchange, const FailurePolicy::Target& target,
                const orders::ForcedBreakers::Word& word) {
  const absl::Status stored =
      shop.forced_breakers.say(target, word, shop.within(Shop::kOperatorMs));
  telemetry::log(telemetry::Level::kWarning, "operator_action",
                 {{"action", "breaker"},
                  {"peer", target.first},
                  {"traffic_class", std::string(resilience::to_text(target.second))},
                  {"mode", std::string(resilience::to_text(word.mode))},
                  {"by", word.by},
                  {"reason", word.reason},
                  {"outcome", stored.ok() ? "done" : "unknown"}});
  if (!stored.ok())
    return refuse(
        exchange, "database_unavailable",
        "The override may not have been stored. Retry, or edit the failure policy file instead.");
  const bool in_force = target.second != Work::kExecution ||
                        comes_into_force(shop, target, word.mode, shop.within(Shop::kOperatorMs));
  show_policy(exchange, in_force ? 200 : 202, *shop.policies);
}

void set_breaker(const Shop& shop, const ExchangePtr& exchange) {
  const http::Request& request = exchange->request();
  const auto target = target_of(request, *shop.policies);
  const auto mode = resilience::mode_from_text(request.path_param("mode"));
  if (!target || !mode)
    return refuse(*exchange, "no_such_breaker", breaker_choices(*shop.policies));
  const auto said = read_said(*exchange);
  if (!said) return;
  store_word(shop, *exchange, *target, {*mode, said->by, said->reason});
}

}  // namespace

json::Object policy_json(const PolicyInForce& policies) {
  json::Array forced;
  for (const auto& [target, mode] : policies.forced()) {
    forced.push_back({{"target", target.first},
                      {"traffic_class", resilience::to_text(target.second)},
                      {"mode", resilience::to_text(mode)}});
  }
  const std::string complaint = policies.complaint();
  return {{"policy", resilience::to_json(*policies.now())},
          {"forced", std::move(forced)},
          {"file_error", complaint.empty() ? json::Value(nullptr) : json::Value(complaint)}};
}

void add_policy_routes(AdminRouter& router, const Shop& shop) {
  router.add("GET", "/admin/v1/policy",
             [&shop](const ExchangePtr& exchange) { show_policy(*exchange, 200, *shop.policies); });
  router.add_blocking("POST", "/admin/v1/breakers/{target}/{traffic_class}/{mode}",
                      [&shop](const ExchangePtr& exchange) { set_breaker(shop, exchange); });
}

}  // namespace bookstore::orchestrator
