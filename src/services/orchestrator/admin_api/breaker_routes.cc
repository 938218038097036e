#include "orchestrator/admin_api/breaker_routes.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "failure_policy/policy_file.h"
#include "orders/routes/order_request.h"
#include "rpc/health.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using failure_policy::ActivePolicy;
using failure_policy::FailurePolicy;
using failure_policy::TrafficClass;
using resilience::CircuitBreaker;
using Mode = ActivePolicy::Mode;

constexpr std::chrono::milliseconds kLeaderPollInterval{50};
constexpr base::DurationMs kHealthTimeoutMs = 1'000;
constexpr base::DurationMs kOverrideConfirmationMs = 2'000;  // Then the response is 202.
constexpr base::DurationMs kBreakerHistoryMs = 3'600'000;

constexpr api::Route kListBreakers{
    .method = "GET",
    .path = "/admin/v1/breakers",
    .id = "listBreakers",
    .summary = "List circuit breakers",
    .description =
        "Returns one circuit breaker per target process and traffic class. Each instance of a "
        "service and each member of the order executor has its own. A breaker opens after too many "
        "failed or slow calls within ten seconds. After a delay, it allows a few probe calls.\n\n"
        "Each orchestrator has its own breakers. The `execution` breakers belong to the executor "
        "leader, and are shown as it reported them about a second ago.",
    .scope = operators::kRead,
    .audit = "breaker.list",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "The circuit breakers.", "BreakerList"}},
};

json::Object change_json(const rpc::BreakerReport::Change& change) {
  return {{"at", base::format_rfc3339(change.at_ms)},
          {"state", resilience::to_text(change.change.to)},
          {"calls", change.change.calls},
          {"failures", change.change.failures},
          {"slow", change.change.slow},
          {"last_error", change.last_error}};
}

json::Value override_json(const orders::ForcedBreakers::OverrideMap& overrides,
                          const failure_policy::ActivePolicy::Target& target) {
  const auto found = overrides.find(target);
  if (found == overrides.end()) return nullptr;
  const auto& [mode, by, reason] = found->second;
  return json::Object{{"mode", failure_policy::to_text(mode)}, {"by", by}, {"reason", reason}};
}

json::Object list_breakers(const Breakers& breakers, api::Call& call) {
  const base::WallMs since_ms = call.clock().wall_ms() - kBreakerHistoryMs;
  const auto overrides = breakers.forced.overrides();
  json::Array items;
  const auto add = [&](const std::vector<rpc::BreakerReport>& reports) {
    for (const auto& report : reports) items.push_back(breaker_json(report, since_ms, overrides));
  };
  add(breakers.executor.breakers());
  for (const rpc::Client* service : breakers.services) add(service->breakers());
  add(breakers.executor.execution_breakers());
  return api::page(std::move(items));
}

constexpr api::Route kGetFailurePolicy{
    .method = "GET",
    .path = "/admin/v1/policy",
    .id = "getFailurePolicy",
    .summary = "Get the failure policy",
    .description =
        "Returns this process's active failure policy and the breaker overrides. For each service "
        "and traffic class, the policy sets the timeout, the circuit breaker thresholds, the "
        "retries, and the fallback when the service is unavailable. It comes from the "
        "`--failure-policy` file, or from the built-in defaults.",
    .scope = operators::kRead,
    .audit = "policy.read",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "The active policy.", "ActivePolicy"}},
};

json::Object show_policy(const ActivePolicy& policies, api::Call&) {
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

constexpr api::Route kSetBreakerMode{
    .method = "POST",
    .path = "/admin/v1/breakers/{target}/{traffic_class}/{mode}",
    .id = "setBreakerMode",
    .summary = "Set or remove a circuit breaker override",
    .description =
        "Sets the mode of the circuit breaker for a service and traffic class.\n\n"
        "- `forced_open` blocks all calls. Orders follow the failure policy's fallback; for "
        "`execution`, accepted orders wait.\n- `observing` allows all calls, regardless of "
        "failures.\n- `automatic` removes the override.\n\n"
        "The override is stored in the database and persists across restarts until it is removed. "
        "Other processes apply it within a second. For `execution`, the request waits up to two "
        "seconds for the executor leader to apply it and for the leader's in-flight calls to "
        "finish.",
    .scope = operators::kCluster,
    .audit = "breaker.set",
    .parameters = {{"target", R"({"type": "string", "enum": ["verification", "fraud",
         "suggestions", "payment", "inventory", "executor"]})"},
                   {"traffic_class", R"({"type": "string", "enum": ["checkout", "execution",
         "browse", "background"]})"},
                   {"mode", "BreakerMode"}},
    .body = {.schema = "OperatorAction", .required = false},
    .responses =
        {{200, "The change is in effect. Returns the active policy.", "ActivePolicy"},
         {202,
          "The change is stored but not yet in effect: no executor leader has confirmed it, "
          "earlier calls are still in flight, or the payment service is unresponsive and may still "
          "process earlier calls when it resumes. Repeat the request to wait again.",
          "ActivePolicy"},
         {404, "The circuit breaker was not found."}},
    .problems = {"no_such_breaker"},
};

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
bool leader_has_applied(const Breakers& breakers, const FailurePolicy::Target& target, Mode mode) {
  auto reports = breakers.executor.execution_breakers();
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
bool is_hung(const Breakers& breakers, const std::string& service, const base::Clock& clock) {
  for (const rpc::Client* client : breakers.services) {
    if (client->peer() != service) continue;
    for (const rpc::Client::Peer& peer : client->known_peers()) {
      rpc::HealthCheck check(service, peer.address, clock);
      if (absl::IsDeadlineExceeded(check.check(base::Deadline::after(clock, kHealthTimeoutMs))))
        return true;
    }
  }
  return false;
}

// Polls until the executor leader has applied the override. For forced_open, also requires that no
// call is in flight and that the target is not hung: an operator who pauses payments may change the
// provider next, so must not get 200 while a charge can still happen.
//
// Returns false if that is not confirmed in time. The override stays in the database, where
// the next leader reads it.
bool wait_until_applied(const Breakers& breakers, const FailurePolicy::Target& target, Mode mode,
                        const base::Clock& clock) {
  const auto deadline = base::Deadline::after(clock, kOverrideConfirmationMs);
  for (; !deadline.passed(clock); std::this_thread::sleep_for(kLeaderPollInterval)) {
    breakers.executor.status({.deadline = deadline});
    if (leader_has_applied(breakers, target, mode))
      return mode != Mode::kForcedOpen || !is_hung(breakers, target.first, clock);
  }
  return false;
}

api::Result set_breaker(const Breakers& breakers, api::Call& call) {
  const auto target = target_of(call.request(), breakers.policies);
  const auto mode = failure_policy::mode_from_text(call.path("mode"));
  if (!target || !mode) return api::problem("no_such_breaker", breaker_choices(breakers.policies));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto action, order_routes::read_action(call));
  const absl::Status stored =
      breakers.forced.set(*target, {*mode, action.by, action.reason}, call.deadline());
  telemetry::log(telemetry::Level::kWarning, "operator_action",
                 {{"action", "breaker"},
                  {"peer", target->first},
                  {"traffic_class", call.path("traffic_class")},
                  {"mode", call.path("mode")},
                  {"by", action.by},
                  {"reason", action.reason},
                  {"outcome", stored.ok() ? "done" : "unknown"}});
  if (!stored.ok()) {
    return api::problem(
        "database_unavailable",
        "The override may not have been stored. Retry, or edit the failure policy file instead.");
  }
  const bool applied = target->second != TrafficClass::kExecution ||
                       wait_until_applied(breakers, *target, *mode, call.clock());
  return http::json_response(applied ? 200 : 202, show_policy(breakers.policies, call));
}

}  // namespace

json::Object breaker_json(const rpc::BreakerReport& breaker, base::WallMs since_ms,
                          const orders::ForcedBreakers::OverrideMap& overrides) {
  const CircuitBreaker::Snapshot& now = breaker.snapshot;
  json::Array changes;
  for (const auto& change : breaker.changes) {
    if (change.at_ms >= since_ms) changes.push_back(change_json(change));
  }
  return {{"target", breaker.peer},
          {"traffic_class", failure_policy::to_text(breaker.traffic_class)},
          {"name", breaker.name},
          {"address", breaker.address},
          {"state", resilience::to_text(now.state)},
          {"by_operator", breaker.by_operator},
          {"override", override_json(overrides, {breaker.peer, breaker.traffic_class})},
          {"since", breaker.since_ms == 0 ? json::Value(nullptr)
                                          : json::Value(base::format_rfc3339(breaker.since_ms))},
          {"calls", now.calls},
          {"failures", now.failures},
          {"slow", now.slow},
          {"rejected", now.rejected},
          {"in_flight", breaker.in_flight},
          {"probe_in_ms", now.state == CircuitBreaker::State::kOpen ? json::Value(now.probe_in_ms)
                                                                    : json::Value(nullptr)},
          {"changes", std::move(changes)}};
}

void add_breaker_routes(api::Routes& routes, const Breakers& breakers) {
  routes.add(kListBreakers, list_breakers, breakers);
  routes.add(kGetFailurePolicy, show_policy, std::cref(breakers.policies));
  routes.add(kSetBreakerMode, set_breaker, breakers);
}

}  // namespace bookstore::orchestrator
