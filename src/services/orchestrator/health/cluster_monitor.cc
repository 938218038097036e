#include "orchestrator/health/cluster_monitor.h"

#include "cluster_record/cluster_store.h"
#include "orders/operator_view.h"

namespace bookstore::orchestrator {
namespace {

// Shorter than a Submit's search for a leader, so that a new cluster's id fails no checkout.
constexpr base::DurationMs kClusterIdIntervalMs = 500;
constexpr base::DurationMs kMonitorTimeoutMs = 1'000;
// The age query reads every unfinished order, so it runs less often.
constexpr int64_t kPollsPerOrderQuery = 30;

}  // namespace

void ClusterMonitor::start() {
  task_.start({.thread_name = "cluster-monitor"},
              [this, polls = int64_t{0}](std::stop_token) mutable {
                poll(polls++ % kPollsPerOrderQuery == 0);
                return kClusterIdIntervalMs;
              });
}

void ClusterMonitor::poll(bool with_orders) {
  const auto deadline = base::Deadline::after(clock_, kMonitorTimeoutMs);
  if (const auto id = cluster_record::read_cluster_id(pool_, deadline); id.ok())
    executor_.set_cluster_id(*id);
  if (!with_orders) return;
  if (const auto age_ms = orders::oldest_unfinished_age_ms(pool_, deadline); age_ms.ok())
    oldest_order_age_ms_ = *age_ms;
}

void ClusterMonitor::export_metrics(telemetry::Registry& metrics) const {
  metrics.export_gauge("bookstore_oldest_unfinished_order_age_seconds",
                       "Longest time that an accepted or executing order has not changed.", {},
                       [this] { return static_cast<double>(oldest_order_age_ms_) / 1'000; });
}

void LeaderHistory::record(const std::vector<executor_client::MemberStatus>& members) {
  const base::WallMs now_ms = clock_.wall_ms();
  const contracts::executor::StatusReply* const status = executor_client::leader_of(members);
  if (status == nullptr) return;
  const uint64_t leader = status->member(), term = status->term();
  const std::lock_guard lock(mutex_);
  if (leader == 0 || term < term_) return;
  if (term > term_) {
    changes_.push_back({.at_ms = now_ms,
                        .leader = leader,
                        .term = term,
                        .previous_leader = leader_,
                        .leaderless_ms = leader_ == 0 ? 0 : now_ms - last_seen_ms_});
    if (changes_.size() > kChangesMax) changes_.pop_front();
  }
  leader_ = leader;
  term_ = term;
  last_seen_ms_ = now_ms;
  last_seen_steady_ms_ = clock_.steady_ms();
}

base::DurationMs LeaderHistory::since_last_seen_ms() const {
  const std::lock_guard lock(mutex_);
  return clock_.steady_ms() - last_seen_steady_ms_;
}

std::vector<LeaderHistory::Change> LeaderHistory::last_hour() const {
  const base::WallMs now_ms = clock_.wall_ms();
  const std::lock_guard lock(mutex_);
  std::vector<Change> changes;
  for (const Change& change : changes_) {
    if (change.at_ms > now_ms - kRetentionMs) changes.push_back(change);
  }
  return changes;
}

}  // namespace bookstore::orchestrator
