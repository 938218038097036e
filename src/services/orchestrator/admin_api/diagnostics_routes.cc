#include "orchestrator/admin_api/diagnostics_routes.h"

#include <algorithm>
#include <utility>

#include "json/json.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/timeline_route.h"
#include "resilience/policy_file.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using resilience::CircuitBreaker;

constexpr base::DurationMs kHourMs = 3'600'000;
// The last log lines of an order are written shortly after its final database update.
constexpr base::DurationMs kAfterwardsMs = 2'000;

template <class Items, class ToJson>
void answer_items(http::Exchange& exchange, const Items& items, const ToJson& to_json) {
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

json::Value said_json(const orders::ForcedBreakers::Words& words,
                      const resilience::PolicyInForce::Target& target) {
  const auto found = words.find(target);
  if (found == words.end()) return nullptr;
  const auto& [mode, by, reason] = found->second;
  return json::Object{{"mode", resilience::to_text(mode)}, {"by", by}, {"reason", reason}};
}

// Registers GET /admin/v1/orders/{id}/`suffix`. `handler` runs on a database thread, and only if
// the order exists.
void of_order(AdminRouter& router, const Shop& shop, const std::string& what,
              std::function<void(const ExchangePtr&, const orders::Order&)> answer) {
  router.add_blocking(
      "GET", "/admin/v1/orders/{id}/" + what,
      [&shop, answer = std::move(answer)](const ExchangePtr& exchange) {
        const auto order_id = base::parse_order_id(exchange->request().path_param("id"));
        if (!order_id) return refuse(*exchange, "no_such_order");
        const auto order = shop.orders.read(*order_id, shop.within(Shop::kOperatorMs));
        if (absl::IsNotFound(order.status())) return refuse(*exchange, "no_such_order");
        if (!order.ok()) return refuse_read(*exchange, order.status());
        answer(exchange, *order);
      });
}

}  // namespace

json::Object breaker_json(const rpc::BreakerReport& breaker, base::WallMs since_ms,
                          const orders::ForcedBreakers::Words& words) {
  const CircuitBreaker::View& now = breaker.now;
  json::Array changes;
  for (const auto& change : breaker.changes) {
    if (change.at_ms >= since_ms) changes.push_back(change_json(change));
  }
  return {{"target", breaker.peer},
          {"traffic_class", resilience::to_text(breaker.work)},
          {"name", breaker.name},
          {"address", breaker.address},
          {"state", resilience::to_text(now.state)},
          {"by_operator", breaker.by_operator},
          {"override", said_json(words, {breaker.peer, breaker.work})},
          {"since", breaker.since_ms == 0 ? json::Value(nullptr)
                                          : json::Value(base::format_rfc3339(breaker.since_ms))},
          {"calls", now.calls},
          {"failures", now.failures},
          {"slow", now.slow},
          {"rejected", now.refused},
          {"in_flight", breaker.under_way},
          {"probe_in_ms", now.state == CircuitBreaker::State::kOpen ? json::Value(now.trial_in_ms)
                                                                    : json::Value(nullptr)},
          {"changes", std::move(changes)}};
}

json::Object leader_json(const LeaderLog::Change& change) {
  return {{"at", base::format_rfc3339(change.at_ms)},
          {"leader", change.leader},
          {"term", change.term},
          {"previous_leader", change.after == 0 ? json::Value(nullptr) : json::Value(change.after)},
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
  json::Object told =
      timeline_json({}, {.checked_attempt = attempt.attempt, .timeline = attempt.timeline});
  return {{"attempt", attempt.attempt},
          {"events", std::move(told.at("events"))},
          {"missing", std::move(told.at("missing"))}};
}

void add_console_routes(AdminRouter& router, const Shop& shop) {
  router.add("GET", "/admin/v1/breakers", [&shop](const ExchangePtr& exchange) {
    auto breakers = shop.executor.breakers();
    for (const rpc::Client* service : shop.services) {
      const auto its = service->breakers();
      breakers.insert(breakers.end(), its.begin(), its.end());
    }
    const auto executors = shop.executor.execution_breakers();
    breakers.insert(breakers.end(), executors.begin(), executors.end());
    const base::WallMs since_ms = shop.clock.wall_ms() - kHourMs;
    const auto words = shop.forced_breakers.words();
    answer_items(*exchange, breakers, [&](const rpc::BreakerReport& breaker) {
      return breaker_json(breaker, since_ms, words);
    });
  });
  router.add("GET", "/admin/v1/leaders", [&shop](const ExchangePtr& exchange) {
    answer_items(*exchange, shop.leaders.last_hour(), leader_json);
  });
  of_order(
      router, shop, "attempts", [&shop](const ExchangePtr& exchange, const orders::Order& order) {
        const auto attempts =
            orders::read_abandoned_attempts(shop.pool, order.id, shop.within(Shop::kOperatorMs));
        if (!attempts.ok()) return refuse_read(*exchange, attempts.status());
        answer_items(*exchange, *attempts, attempt_json);
      });
  of_order(router, shop, "log", [&shop](const ExchangePtr& exchange, const orders::Order& order) {
    const base::WallMs until_ms =
        orders::terminal(order.state) ? order.updated_at_ms + kAfterwardsMs : shop.clock.wall_ms();
    answer_items(*exchange,
                 shop.logs.empty()
                     ? std::vector<LogLine>()
                     : read_order_log(shop.logs, order.id, order.created_at_ms, until_ms),
                 log_line_json);
  });
}

}  // namespace bookstore::orchestrator
