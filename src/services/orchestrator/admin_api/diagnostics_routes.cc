#include "orchestrator/admin_api/diagnostics_routes.h"

#include <algorithm>
#include <utility>

#include "failure_policy/policy_file.h"
#include "json/json.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/timeline_route.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using resilience::CircuitBreaker;

constexpr base::DurationMs kHourMs = 3'600'000;
// The last log lines of an order are written shortly after its final database update.
constexpr base::DurationMs kLogGraceMs = 2'000;

template <class Items, class ToJson>
void respond_with_items(http::Exchange& exchange, const Items& items, const ToJson& to_json) {
  json::Array array;
  for (const auto& item : items) array.push_back(to_json(item));
  exchange.respond(http::json_response(200, json::Object{{"items", std::move(array)}}));
}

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

// Registers GET /admin/v1/orders/{id}/`suffix`. `handler` runs on a database thread, and only if
// the order exists.
void add_order_detail_route(AdminRouter& router, const RouteContext& context,
                            const std::string& suffix,
                            std::function<void(const ExchangePtr&, const orders::Order&)> handler) {
  router.add_blocking("GET", "/admin/v1/orders/{id}/" + suffix,
                      [&context, handler = std::move(handler)](const ExchangePtr& exchange) {
                        const auto order_id =
                            ids::parse_order_id(exchange->request().path_param("id"));
                        if (!order_id) return respond_error(*exchange, "no_such_order");
                        const auto order = context.orders.read(
                            *order_id, context.deadline_after(RouteContext::kAdminTimeoutMs));
                        if (absl::IsNotFound(order.status()))
                          return respond_error(*exchange, "no_such_order");
                        if (!order.ok()) return respond_database_error(*exchange, order.status());
                        handler(exchange, *order);
                      });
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

json::Object leader_json(const LeaderHistory::Change& change) {
  return {{"at", base::format_rfc3339(change.at_ms)},
          {"leader", change.leader},
          {"term", change.term},
          {"previous_leader", change.previous_leader == 0 ? json::Value(nullptr)
                                                          : json::Value(change.previous_leader)},
          {"leaderless_ms", change.leaderless_ms}};
}

json::Object log_line_json(const LogLine& line) {
  return {{"at", line.time},
          {"service", line.service},
          {"level", line.level},
          {"event", line.event},
          {"text", line.text}};
}

json::Object attempt_json(const orders::AbandonedAttempt& attempt) {
  json::Object timeline =
      timeline_json({}, {.checked_attempt = attempt.attempt, .timeline = attempt.timeline});
  return {{"attempt", attempt.attempt},
          {"events", std::move(timeline.at("events"))},
          {"missing", std::move(timeline.at("missing"))}};
}

void add_diagnostics_routes(AdminRouter& router, const RouteContext& context) {
  router.add("GET", "/admin/v1/breakers", [&context](const ExchangePtr& exchange) {
    auto breakers = context.executor.breakers();
    for (const rpc::Client* service : context.services) {
      const auto service_breakers = service->breakers();
      breakers.insert(breakers.end(), service_breakers.begin(), service_breakers.end());
    }
    const auto executors = context.executor.execution_breakers();
    breakers.insert(breakers.end(), executors.begin(), executors.end());
    const base::WallMs since_ms = context.clock.wall_ms() - kHourMs;
    const auto overrides = context.forced_breakers.overrides();
    respond_with_items(*exchange, breakers, [&](const rpc::BreakerReport& breaker) {
      return breaker_json(breaker, since_ms, overrides);
    });
  });
  router.add("GET", "/admin/v1/leaders", [&context](const ExchangePtr& exchange) {
    respond_with_items(*exchange, context.leaders.last_hour(), leader_json);
  });
  add_order_detail_route(router, context, "attempts",
                         [&context](const ExchangePtr& exchange, const orders::Order& order) {
                           const auto attempts = orders::read_abandoned_attempts(
                               context.pool, order.id,
                               context.deadline_after(RouteContext::kAdminTimeoutMs));
                           if (!attempts.ok())
                             return respond_database_error(*exchange, attempts.status());
                           respond_with_items(*exchange, *attempts, attempt_json);
                         });
  add_order_detail_route(
      router, context, "log", [&context](const ExchangePtr& exchange, const orders::Order& order) {
        const base::WallMs until_ms = orders::terminal(order.state)
                                          ? order.updated_at_ms + kLogGraceMs
                                          : context.clock.wall_ms();
        json::Array items;
        if (!context.logs.empty()) {
          for (const LogLine& line :
               read_order_log(context.logs, order.id, order.created_at_ms, until_ms))
            items.push_back(log_line_json(line));
        }
        exchange->respond(http::json_response(
            200, json::Object{{"items", std::move(items)}, {"available", !context.logs.empty()}}));
      });
}

}  // namespace bookstore::orchestrator
