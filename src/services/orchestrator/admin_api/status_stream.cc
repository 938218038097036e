#include "orchestrator/admin_api/status_stream.h"

#include <algorithm>
#include <utility>

#include "executor_client/cluster_report.h"
#include "json/json.h"
#include "orchestrator/auth/admin_auth.h"
#include "orchestrator/health/dependency_probes.h"
#include "orchestrator/middleware/problems.h"
#include "orders/operator_view.h"
#include "postgres/health_probe.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kSecondMs = 1'000;
constexpr base::DurationMs kPollTimeoutMs = 500;  // Bounds the delay that a hung member causes.
constexpr size_t kViewersMax = 50;
constexpr size_t kHistoryEntriesMax = 1'500;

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
base::HealthIssue inventory_issue(const std::vector<executor_client::MemberStatus>& members) {
  const contracts::executor::StatusReply* const leader = executor_client::leader_of(members);
  if (leader == nullptr || !leader->inventory_paused()) return {};
  return {kUnresponsive, "it did not respond to the last stock request"};
}

// Returns the readiness issues that do not make a service unavailable.
json::Array warnings_json(const process::Readiness::Report& report) {
  json::Array warnings;
  for (const process::Readiness::Check& check : report.checks) {
    if (check.is_warning || check.issue.code == postgres::kOneServer)
      warnings.emplace_back(check.name + ": " + check.issue.reason);
  }
  return warnings;
}

// Returns the health of the services. Executors are omitted because they appear as cluster members.
json::Array services_json(const process::Readiness::Report& report,
                          const std::vector<executor_client::MemberStatus>& members) {
  json::Array services;
  const auto add = [&](const std::string& name, const base::HealthIssue& issue, bool needed) {
    services.push_back(json::Object{
        {"name", name}, {"code", issue.code}, {"problem", issue.reason}, {"needed", needed}});
  };
  for (const process::Readiness::Check& check : report.checks) {
    if (!check.is_warning && check.name != "executor" && check.name != "process") {
      add(check.name, check.issue.code == postgres::kOneServer ? base::HealthIssue() : check.issue,
          check.required);
    }
  }
  add("inventory", inventory_issue(members), true);
  return services;
}

// Summarizes the leader, the member roles and the service health. A change of this string is sent
// to viewers immediately.
std::string status_signature(const json::Object& cluster) {
  std::string signature = json::write(cluster.at("leader"));
  for (const json::Value& member : cluster.at("members").as_array()) {
    signature += " " + std::string(member.at("role").as_string());
  }
  for (const json::Value& service : cluster.at("services").as_array()) {
    signature += service.at("problem").as_string().empty() ? " +" : " -";
  }
  return signature;
}

json::Object second_json(const CheckoutStats::Snapshot& stats,
                         const absl::StatusOr<orders::WaitingOrders>& waiting) {
  json::Object second = {{"window_ms", stats.window_ms},
                         {"accepted", stats.accepted},
                         {"refused", stats.rejected},
                         {"median_ms", or_null(stats.median_ms)},
                         {"p99_ms", or_null(stats.p99_ms)},
                         // Stays null if the query failed.
                         {"waiting", nullptr}};
  if (!waiting.ok()) return second;
  json::Object queue;
  for (const auto& [name, group] : waiting->accepted) queue[name] = group_json(group);
  second["waiting"] = json::Object{{"accepted", std::move(queue)},
                                   {"needs_attention", group_json(waiting->needs_attention)},
                                   {"in_review", group_json(waiting->in_review)},
                                   {"awaiting_payment", group_json(waiting->awaiting_payment)},
                                   {"has_orders", waiting->has_orders}};
  return second;
}

}  // namespace

StatusStream::StatusStream(const RouteContext& context, const process::Readiness& readiness)
    : context_(context), readiness_(readiness) {
  task_.start({.thread_name = "status-stream"}, [this](std::stop_token) { return poll(); });
}

StatusStream::~StatusStream() {
  stop();
}

void StatusStream::stream(const std::shared_ptr<http::Exchange>& exchange) {
  {
    const std::lock_guard lock(mutex_);
    if (task_.stop_requested() || viewers_.size() >= kViewersMax)
      return respond_error(*exchange, "overloaded");
    exchange->begin_stream({200,
                            {{"Content-Type", "text/event-stream"}, {"X-Accel-Buffering", "no"}},
                            "retry: 1000\n\n" + history()});
    viewers_.insert(exchange);
    if (idle_) task_.wake();
  }
  exchange->on_close([this, closed = exchange.get()] { remove_viewer(closed); });
}

void StatusStream::remove_viewer(const http::Exchange* exchange) {
  const std::lock_guard lock(mutex_);
  std::erase_if(viewers_, [exchange](const auto& viewer) { return viewer.get() == exchange; });
}

void StatusStream::stop() {
  task_.request_stop();
  Viewers viewers;
  {
    const std::lock_guard lock(mutex_);
    viewers.swap(viewers_);
  }
  for (const auto& viewer : viewers) viewer->finish();
}

size_t StatusStream::viewers() const {
  const std::lock_guard lock(mutex_);
  return viewers_.size();
}

// Samples the platform's status and sends it to the viewers. Returns the delay until the next call.
base::DurationMs StatusStream::poll() {
  std::unique_lock lock(mutex_);
  idle_ = viewers_.empty() && !idle_;
  if (idle_) {
    next_second_ms_ = 0;
    signature_.clear();  // The next viewer receives the full status immediately.
    return kIdlePollIntervalMs;
  }
  lock.unlock();
  const base::SteadyMs now_ms = context_.clock.steady_ms();
  const bool is_full = now_ms >= next_second_ms_;
  if (is_full) next_second_ms_ = std::max(next_second_ms_ + kSecondMs, now_ms + kSecondMs / 2);
  const std::string events = sample(is_full);
  lock.lock();
  const Viewers viewers = viewers_;
  if (!events.empty()) add_to_history(events);
  lock.unlock();
  for (const auto& viewer : viewers) {
    if (!is_operator(context_, viewer->request())) {  // The token or the session has ended.
      viewer->finish();
      remove_viewer(viewer.get());
    } else if (!events.empty()) {
      viewer->send(events);
    }
  }
  return viewers.empty() ? 0 : now_ms + kPollIntervalMs - context_.clock.steady_ms();
}

// Polls the status and returns the events to send. Returns an empty string if nothing has changed
// and `with_orders` is false.
std::string StatusStream::sample(bool with_orders) {
  const auto deadline = context_.deadline_after(kPollTimeoutMs);
  const auto members = context_.executor.status({.deadline = deadline});
  context_.leaders.record(members);
  const std::string at = base::format_rfc3339(context_.clock.wall_ms());
  json::Object cluster = executor_client::to_json(executor_client::report_cluster(members));
  const process::Readiness::Report report = readiness_.report();
  cluster["services"] = services_json(report, members);
  cluster["warnings"] = warnings_json(report);
  const std::vector<std::string> forced_open = forced_open_breakers(*context_.policies);
  cluster["forced_open"] = json::Array(forced_open.begin(), forced_open.end());
  cluster["at"] = at;
  const std::string before = std::exchange(signature_, status_signature(cluster));
  const bool changed = before != signature_;
  std::string events;
  if (changed || with_orders) events = event("cluster", cluster);
  if (with_orders) {
    const auto waiting =
        orders::count_waiting_orders(context_.pool, context_.deadline_after(kPollTimeoutMs));
    json::Object second = second_json(context_.checkout_stats.take_snapshot(), waiting);
    second["at"] = at;
    events += event("second", second);
  }
  return events;
}

void StatusStream::add_to_history(std::string events) {
  history_.push_back({context_.clock.steady_ms(), std::move(events)});
  if (history_.size() > kHistoryEntriesMax) history_.pop_front();
}

std::string StatusStream::history() {
  const base::SteadyMs oldest_ms = context_.clock.steady_ms() - kHistoryMs;
  while (!history_.empty() && history_.front().at_ms < oldest_ms) history_.pop_front();
  std::string events;
  for (const HistoryEntry& entry : history_) events += entry.events;
  return events;
}

}  // namespace bookstore::orchestrator
