#include "orchestrator/admin_api/breaker_routes.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "failure_policy/policy_file.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/middleware/problems.h"
#include "rpc/health.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using failure_policy::ActivePolicy;
using failure_policy::FailurePolicy;
using failure_policy::TrafficClass;
using Mode = ActivePolicy::Mode;

constexpr std::chrono::milliseconds kLeaderPollInterval{50};
constexpr base::DurationMs kHealthTimeoutMs = 1'000;
constexpr base::DurationMs kOverrideConfirmationMs = 2'000;  // Then the response is 202.

void respond_with_policy(http::Exchange& exchange, int status, const ActivePolicy& policies) {
  exchange.respond(http::json_response(status, policy_json(policies)));
}

std::optional<FailurePolicy::Target> target_of(const http::Request& request,
                                               const ActivePolicy& policies) {
  const std::string target = request.path_param("target");
  const std::string traffic_class = request.path_param("traffic_class");
  for (const auto policy = policies.current(); const auto& [known, call] : policy->calls) {
    if (known.first == target && failure_policy::to_text(known.second) == traffic_class)
      return known;
  }
  return std::nullopt;
}

std::string breaker_choices(const ActivePolicy& policies) {
  std::string text = "Use one of ";
  for (const auto policy = policies.current(); const auto& [target, call] : policy->calls)
    text += target.first + "/" + std::string(failure_policy::to_text(target.second)) + ", ";
  return text + "each with mode forced_open, observing or automatic.";
}

// Returns true if the executor leader's last status shows `mode` in effect for every instance of
// `target`.
bool leader_has_applied(const RouteContext& context, const FailurePolicy::Target& target,
                        Mode mode) {
  auto reports = context.executor.execution_breakers();
  std::erase_if(reports, [&](const auto& report) { return report.peer != target.first; });
  return !reports.empty() && std::ranges::all_of(reports, [&](const rpc::BreakerReport& report) {
    if (mode == Mode::kAutomatic) return !report.by_operator;
    // A call in flight may still charge a card.
    if (mode == Mode::kForcedOpen && report.in_flight > 0) return false;
    return report.by_operator &&
           resilience::to_text(report.snapshot.state) == failure_policy::to_text(mode);
  });
}

// Returns true if a health check of any instance of `service` times out. A timed-out call stays in
// the socket buffer of a hung process and runs when that process resumes. A crashed process has
// lost the call, so it does not count.
bool is_hung(const RouteContext& context, const std::string& service) {
  for (const rpc::Client* client : context.services) {
    if (client->peer() != service) continue;
    for (const rpc::Client::Peer& peer : client->known_peers()) {
      rpc::HealthCheck check(service, peer.address, context.clock);
      if (absl::IsDeadlineExceeded(check.check(context.deadline_after(kHealthTimeoutMs))))
        return true;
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
bool wait_until_applied(const RouteContext& context, const FailurePolicy::Target& target, Mode mode,
                        base::Deadline deadline) {
  for (; !deadline.passed(context.clock); std::this_thread::sleep_for(kLeaderPollInterval)) {
    context.executor.status({.deadline = deadline});
    if (leader_has_applied(context, target, mode))
      return mode != Mode::kForcedOpen || !is_hung(context, target.first);
  }
  return false;
}

void store_override(const RouteContext& context, http::Exchange& exchange,
                    const FailurePolicy::Target& target,
                    const orders::ForcedBreakers::Override& breaker_override) {
  const absl::Status stored = context.forced_breakers.set(
      target, breaker_override, context.deadline_after(RouteContext::kAdminTimeoutMs));
  telemetry::log(telemetry::Level::kWarning, "operator_action",
                 {{"action", "breaker"},
                  {"peer", target.first},
                  {"traffic_class", std::string(failure_policy::to_text(target.second))},
                  {"mode", std::string(failure_policy::to_text(breaker_override.mode))},
                  {"by", breaker_override.by},
                  {"reason", breaker_override.reason},
                  {"outcome", stored.ok() ? "done" : "unknown"}});
  if (!stored.ok())
    return respond_error(
        exchange, "database_unavailable",
        "The override may not have been stored. Retry, or edit the failure policy file instead.");
  const bool applied = target.second != TrafficClass::kExecution ||
                       wait_until_applied(context, target, breaker_override.mode,
                                          context.deadline_after(kOverrideConfirmationMs));
  respond_with_policy(exchange, applied ? 200 : 202, *context.policies);
}

void set_breaker(const RouteContext& context, const ExchangePtr& exchange) {
  const http::Request& request = exchange->request();
  const auto target = target_of(request, *context.policies);
  const auto mode = failure_policy::mode_from_text(request.path_param("mode"));
  if (!target || !mode)
    return respond_error(*exchange, "no_such_breaker", breaker_choices(*context.policies));
  const auto action_request = parse_action_request(*exchange);
  if (!action_request) return;
  store_override(context, *exchange, *target, {*mode, action_request->by, action_request->reason});
}

}  // namespace

json::Object policy_json(const ActivePolicy& policies) {
  json::Array forced;
  for (const auto& [target, mode] : policies.overrides()) {
    forced.push_back({{"target", target.first},
                      {"traffic_class", failure_policy::to_text(target.second)},
                      {"mode", failure_policy::to_text(mode)}});
  }
  const std::string file_error = policies.load_error();
  return {{"policy", failure_policy::to_json(*policies.current())},
          {"forced", std::move(forced)},
          {"file_error", file_error.empty() ? json::Value(nullptr) : json::Value(file_error)}};
}

void add_breaker_routes(AdminRouter& router, const RouteContext& context) {
  router.add("GET", "/admin/v1/policy", [&context](const ExchangePtr& exchange) {
    respond_with_policy(*exchange, 200, *context.policies);
  });
  router.add_blocking("POST", "/admin/v1/breakers/{target}/{traffic_class}/{mode}",
                      [&context](const ExchangePtr& exchange) { set_breaker(context, exchange); });
}

}  // namespace bookstore::orchestrator
