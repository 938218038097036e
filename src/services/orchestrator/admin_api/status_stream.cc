#include "orchestrator/admin_api/status_stream.h"

#include <algorithm>
#include <utility>

#include "executor_client/cluster_report.h"
#include "json/json.h"
#include "orchestrator/health/dependency_probes.h"
#include "orchestrator/middleware/problems.h"
#include "orders/operator_view.h"
#include "postgres/health_probe.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kSecondMs = 1'000;
constexpr base::DurationMs kAskMs = 500;  // Bounds the delay that a hung member causes.
constexpr size_t kViewersMax = 50;
constexpr size_t kKeptMax = 1'500;

std::string event(const std::string& name, const json::Object& data) {
  return "event: " + name + "\ndata: " + json::write(data) + "\n\n";
}

json::Value or_null(const std::optional<base::DurationMs>& ms) {
  return ms ? json::Value(*ms) : json::Value(nullptr);
}

json::Object group_json(const orders::WaitingOrders::Group& group) {
  return {{"orders", group.orders},
          {"oldest_at", group.oldest_ms ? json::Value(base::format_rfc3339(*group.oldest_ms))
                                        : json::Value(nullptr)}};
}

// Returns an issue if the executor leader has paused dispatch because inventory is unavailable.
base::Trouble paused_reason(const std::vector<executor_client::MemberStatus>& members) {
  for (const auto& member : members) {
    if (member.status.ok() && member.status->leader() && member.status->inventory_paused()) {
      return {kNoAnswer, "it did not respond to the last stock request"};
    }
  }
  return {};
}

// Returns the readiness issues that do not make a service unavailable.
json::Array remarks_json(const process::Readiness::Report& report) {
  json::Array remarks;
  for (const process::Readiness::Check& check : report.checks) {
    if (check.remark || check.trouble.code == postgres::kOneServer)
      remarks.emplace_back(check.name + ": " + check.trouble.reason);
  }
  return remarks;
}

// Returns the health of the services. Executors are omitted because they appear as cluster members.
json::Array services_json(const process::Readiness::Report& report,
                          const std::vector<executor_client::MemberStatus>& members) {
  json::Array services;
  const auto add = [&](const std::string& name, const base::Trouble& trouble, bool needed) {
    services.push_back(json::Object{
        {"name", name}, {"code", trouble.code}, {"problem", trouble.reason}, {"needed", needed}});
  };
  for (const process::Readiness::Check& check : report.checks) {
    if (!check.remark && check.name != "executor" && check.name != "process") {
      add(check.name, check.trouble.code == postgres::kOneServer ? base::Trouble() : check.trouble,
          check.required);
    }
  }
  add("inventory", paused_reason(members), true);
  return services;
}

// Summarizes the leader, the member roles and the service health. A change of this string is sent
// to viewers immediately.
std::string shape_of(const json::Object& cluster) {
  std::string shape = json::write(cluster.at("leader"));
  for (const json::Value& member : cluster.at("members").as_array()) {
    shape += " " + std::string(member.at("role").as_string());
  }
  for (const json::Value& service : cluster.at("services").as_array()) {
    shape += service.at("problem").as_string().empty() ? " +" : " -";
  }
  return shape;
}

json::Object second_json(const AnswerMeter::Count& answers,
                         const absl::StatusOr<orders::WaitingOrders>& waiting) {
  json::Object second = {
      {"window_ms", answers.over_ms},        {"accepted", answers.accepted},
      {"refused", answers.refused},        {"median_ms", or_null(answers.median_ms)},
      // `waiting` stays null if the query failed.
      {"p99_ms", or_null(answers.p99_ms)}, {"waiting", nullptr}};
  if (!waiting.ok()) return second;
  json::Object queue;
  for (const auto& [name, group] : waiting->accepted) queue[name] = group_json(group);
  second["waiting"] = json::Object{{"accepted", std::move(queue)},
                                   {"needs_attention", group_json(waiting->needs_attention)},
                                   {"in_review", group_json(waiting->in_review)},
                                   {"has_orders", waiting->ever_an_order}};
  return second;
}

}  // namespace

PlatformWatch::PlatformWatch(const Shop& shop, const process::Readiness& readiness)
    : shop_(shop), readiness_(readiness) {
  task_.start({.thread_name = "status-stream"}, [this](std::stop_token) { return poll(); });
}

PlatformWatch::~PlatformWatch() {
  stop();
}

void PlatformWatch::stream(const std::shared_ptr<http::Exchange>& exchange) {
  {
    const std::lock_guard lock(mutex_);
    if (task_.stop_requested() || viewers_.size() >= kViewersMax)
      return refuse(*exchange, "overloaded");
    exchange->begin({200,
                     {{"Content-Type", "text/event-stream"}, {"X-Accel-Buffering", "no"}},
                     "retry: 1000\n\n" + history()});
    viewers_.insert(exchange);
    if (idle_) task_.wake();
  }
  exchange->on_close([this, gone = exchange.get()] { forget(gone); });
}

void PlatformWatch::forget(const http::Exchange* exchange) {
  const std::lock_guard lock(mutex_);
  std::erase_if(viewers_, [exchange](const auto& viewer) { return viewer.get() == exchange; });
}

void PlatformWatch::stop() {
  task_.request_stop();
  Viewers viewers;
  {
    const std::lock_guard lock(mutex_);
    viewers.swap(viewers_);
  }
  for (const auto& viewer : viewers) viewer->finish();
}

size_t PlatformWatch::viewers() const {
  const std::lock_guard lock(mutex_);
  return viewers_.size();
}

// Samples the platform's status and sends it to the viewers. Returns the delay until the next call.
base::DurationMs PlatformWatch::poll() {
  std::unique_lock lock(mutex_);
  idle_ = viewers_.empty() && !idle_;
  if (idle_) {
    second_ms_ = 0;
    shape_.clear();  // The next viewer receives the full status immediately.
    return kUnwatchedMs;
  }
  lock.unlock();
  const base::SteadyMs now_ms = shop_.clock.steady_ms();
  const bool is_full = now_ms >= second_ms_;
  if (is_full) second_ms_ = std::max(second_ms_ + kSecondMs, now_ms + kSecondMs / 2);
  const std::string events = look(is_full);
  lock.lock();
  const Viewers viewers = viewers_;
  if (!events.empty()) keep(events);
  lock.unlock();
  if (!events.empty()) {
    for (const auto& viewer : viewers) viewer->send(events);
  }
  return viewers.empty() ? 0 : now_ms + kLookMs - shop_.clock.steady_ms();
}

// Polls the status and returns the events to send. Returns an empty string if nothing has changed
// and `with_orders` is false.
std::string PlatformWatch::look(bool with_orders) {
  const auto deadline = shop_.within(kAskMs);
  const auto members = shop_.executor.status({.deadline = deadline});
  shop_.leaders.note(members);
  const std::string at = base::format_rfc3339(shop_.clock.wall_ms());
  json::Object cluster = executor_client::to_json(executor_client::report_group(members));
  const process::Readiness::Report report = readiness_.report();
  cluster["services"] = services_json(report, members);
  cluster["warnings"] = remarks_json(report);
  const std::vector<std::string> off = switched_off(*shop_.policies);
  cluster["forced_open"] = json::Array(off.begin(), off.end());
  cluster["at"] = at;
  const std::string before = std::exchange(shape_, shape_of(cluster));
  const bool changed = before != shape_;
  std::string events;
  if (changed || with_orders) events = event("cluster", cluster);
  if (with_orders) {
    const auto waiting = orders::count_waiting_orders(shop_.pool, shop_.within(kAskMs));
    json::Object second = second_json(shop_.meter.take(), waiting);
    second["at"] = at;
    events += event("second", second);
  }
  return events;
}

void PlatformWatch::keep(std::string events) {
  kept_.push_back({shop_.clock.steady_ms(), std::move(events)});
  if (kept_.size() > kKeptMax) kept_.pop_front();
}

std::string PlatformWatch::history() {
  const base::SteadyMs oldest_ms = shop_.clock.steady_ms() - kKeptMs;
  while (!kept_.empty() && kept_.front().at_ms < oldest_ms) kept_.pop_front();
  std::string events;
  for (const Kept& kept : kept_) events += kept.events;
  return events;
}

}  // namespace bookstore::orchestrator
