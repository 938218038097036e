#include "orchestrator/admin_api/status_stream.h"

#include <algorithm>
#include <utility>

#include "executor_client/cluster_report.h"
#include "json/json.h"
#include "orchestrator/gateway/operator_auth.h"
#include "orchestrator/health/dependency_probes.h"
#include "orders/operator_view.h"

namespace bookstore::orchestrator {
namespace {

constexpr base::DurationMs kSecondMs = 1'000;
constexpr base::DurationMs kPollTimeoutMs = 500;  // Bounds the delay that a hung member causes.
constexpr size_t kViewersMax = 50;
constexpr size_t kHistoryEntriesMax = 1'500;

std::string event(const std::string& name, const json::Object& data) {
  return "event: " + name + "\ndata: " + json::write(data) + "\n\n";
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
  for (const auto& breaker : leader->breakers()) {
    if (breaker.target() == "inventory" && breaker.state() == "forced_open")
      return {kForcedOpen, "an operator has forced its breaker open"};
  }
  return {kUnresponsive, "it did not respond to the last stock request"};
}

// Returns the readiness issues that do not make a service unavailable.
json::Array warnings_json(const process::Readiness::Report& report) {
  json::Array warnings;
  for (const process::Readiness::Check& check : report.checks) {
    if (check.is_warning) warnings.emplace_back(check.name + ": " + check.issue.reason);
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
      add(check.name, check.issue, check.required);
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

json::Object second_json(const order_routes::CheckoutStats::Snapshot& stats,
                         const absl::StatusOr<orders::WaitingOrders>& waiting) {
  json::Object second = {{"window_ms", stats.window_ms},
                         {"accepted", stats.accepted},
                         {"refused", stats.rejected},
                         {"median_ms", json::encode(stats.median_ms)},
                         {"p99_ms", json::encode(stats.p99_ms)},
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

constexpr api::Route kGetCluster{
    .method = "GET",
    .path = "/admin/v1/cluster",
    .id = "getCluster",
    .summary = "Get the executor cluster status",
    .description =
        "Returns the leader of the order executor's Raft cluster, the replication progress of each "
        "member and any health issues. Every member is queried. A member that does not respond has "
        "the role `unreachable`.",
    .scope = operators::kRead,
    .audit = "cluster.read",
    .responses = {{200, "The cluster status.", "Cluster"}},
};

json::Object show_cluster(executor_client::Client& executor, api::Call& call) {
  const auto members = executor.status({.deadline = call.deadline()});
  return executor_client::to_json(executor_client::report_cluster(members));
}

constexpr api::Route kListLeaderChanges{
    .method = "GET",
    .path = "/admin/v1/leaders",
    .id = "listLeaderChanges",
    .summary = "List recent leader changes",
    .description =
        "Returns the executor leader changes that this process observed in the last hour, oldest "
        "first. The first entry after startup is the leader that the process found at that time.",
    .scope = operators::kRead,
    .audit = "cluster.read",
    .dispatch = api::Dispatch::kNone,
    .responses = {{200, "The leader changes.", "LeaderChangeList"}},
};

json::Object list_leader_changes(const LeaderHistory& leaders, api::Call&) {
  json::Array items;
  for (const auto& change : leaders.last_hour()) items.push_back(leader_json(change));
  return api::page(std::move(items));
}

constexpr api::Route kStreamPlatformStatus{
    .method = "GET",
    .path = "/admin/v1/events",
    .id = "streamPlatformStatus",
    .summary = "Stream the platform status",
    .description =
        "Streams the platform status as Server-Sent Events. The stream starts with the events of "
        "the last five minutes, which are recorded less often while no client is connected.\n\n"
        "A `cluster` event is sent every second, and whenever a member or service becomes "
        "available or unavailable. It has the body of `GET /admin/v1/cluster`, plus:\n\n"
        "- `at`: the time of the event.\n- `warnings`: problems other than an unavailable "
        "service.\n- `forced_open`: the breakers that are forced open, as "
        "`target/traffic_class`.\n- `services`: the `name` and `needed` flag of each service, with "
        "`code` and `problem` as reported by `/readyz`.\n"
        "- `backup`: its `state`, a `message`, and the `recoverable_at` and `age_seconds` of the "
        "newest recoverable point, which are null without one.\n\n"
        "A `second` event has this process's checkout statistics for the last `window_ms` "
        "milliseconds:\n\n"
        "- `accepted` and `refused`: the number of 202 responses, and of 429 and 503 responses.\n- "
        "`median_ms` and `p99_ms`: the latency of the 202 responses.\n- `waiting`: the count and "
        "`oldest_at` of accepted orders by shipping class, of orders that need attention and of "
        "orders in review. Null while the database is unavailable.",
    .scope = operators::kRead,
    .audit = "cluster.read",
    .dispatch = api::Dispatch::kNone,
    .responses = {{.status = 200,
                   .description = "The event stream.",
                   .schema = "StreamedEvent",
                   .headers = {"X-Accel-Buffering"},
                   .media = {"text/event-stream"}}},
};

api::DeferredResult stream_status(StatusStream& status_stream, api::Call& call) {
  return status_stream.stream(call.shared_from_this());
}

}  // namespace

StatusStream::StatusStream(const Sources& sources) : sources_(sources) {
  task_.start({.thread_name = "status-stream"}, [this](std::stop_token) { return poll(); });
}

StatusStream::~StatusStream() {
  stop();
}

api::DeferredResult StatusStream::stream(const std::shared_ptr<http::Exchange>& exchange) {
  {
    const std::lock_guard lock(mutex_);
    if (task_.stop_requested() || viewers_.size() >= kViewersMax) return api::problem("overloaded");
    exchange->begin_stream({200,
                            {{"Content-Type", "text/event-stream"}, {"X-Accel-Buffering", "no"}},
                            "retry: 1000\n\n" + history()});
    viewers_.insert(exchange);
    if (idle_) task_.wake();
  }
  exchange->on_close([this, closed = exchange.get()] { remove_viewer(closed); });
  return api::Deferred{};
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
  const base::SteadyMs now_ms = sources_.clock.steady_ms();
  const bool is_full = now_ms >= next_second_ms_;
  if (is_full) next_second_ms_ = std::max(next_second_ms_ + kSecondMs, now_ms + kSecondMs / 2);
  const std::string events = sample(is_full);
  lock.lock();
  const Viewers viewers = viewers_;
  if (!events.empty()) add_to_history(events);
  lock.unlock();
  for (const auto& viewer : viewers) {
    if (!is_operator(sources_.operator_access, viewer->request(), sources_.clock.wall_ms())) {
      viewer->finish();  // The token or the session has ended.
      remove_viewer(viewer.get());
    } else if (!events.empty()) {
      viewer->send(events);
    }
  }
  return viewers.empty() ? 0 : now_ms + kPollIntervalMs - sources_.clock.steady_ms();
}

// Polls the status and returns the events to send. Returns an empty string if nothing has changed
// and `with_orders` is false.
std::string StatusStream::sample(bool with_orders) {
  const auto deadline = base::Deadline::after(sources_.clock, kPollTimeoutMs);
  const auto members = sources_.executor.status({.deadline = deadline});
  sources_.leaders.record(members);
  const std::string at = base::format_rfc3339(sources_.clock.wall_ms());
  json::Object cluster = executor_client::to_json(executor_client::report_cluster(members));
  const process::Readiness::Report report = sources_.readiness.report();
  cluster["services"] = services_json(report, members);
  cluster["warnings"] = warnings_json(report);
  cluster["forced_open"] = json::encode(forced_open_breakers(sources_.policies));
  cluster["backup"] = backup_state::to_json(sources_.backup.assessment());
  cluster["at"] = at;
  const std::string before = std::exchange(signature_, status_signature(cluster));
  const bool changed = before != signature_;
  std::string events;
  if (changed || with_orders) events = event("cluster", cluster);
  if (with_orders) {
    const auto waiting = orders::count_waiting_orders(
        sources_.pool, base::Deadline::after(sources_.clock, kPollTimeoutMs));
    json::Object second = second_json(sources_.checkout_stats.take_snapshot(), waiting);
    second["at"] = at;
    events += event("second", second);
  }
  return events;
}

void StatusStream::add_to_history(std::string events) {
  history_.push_back({sources_.clock.steady_ms(), std::move(events)});
  const base::SteadyMs oldest_ms = history_.back().at_ms - kHistoryMs;
  while (history_.size() > kHistoryEntriesMax || history_.front().at_ms < oldest_ms)
    history_.pop_front();
}

std::string StatusStream::history() const {
  std::string events;
  for (const HistoryEntry& entry : history_) events += entry.events;
  return events;
}

json::Object leader_json(const LeaderHistory::Change& change) {
  return {{"at", base::format_rfc3339(change.at_ms)},
          {"leader", change.leader},
          {"term", change.term},
          {"previous_leader", change.previous_leader == 0 ? json::Value(nullptr)
                                                          : json::Value(change.previous_leader)},
          {"leaderless_ms", change.leaderless_ms}};
}

void add_cluster_routes(api::Routes& routes, executor_client::Client& executor,
                        const LeaderHistory& leaders, StatusStream& status_stream) {
  routes.add(kGetCluster, show_cluster, std::ref(executor));
  routes.add(kListLeaderChanges, list_leader_changes, std::cref(leaders));
  routes.add(kStreamPlatformStatus, stream_status, std::ref(status_stream));
}

}  // namespace bookstore::orchestrator
