// The database of ShopSimulation: the members' requests, the projection, and the operator who
// begins a new cluster.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using cluster_record::Phase;

constexpr uint64_t kProjectionDelayUs = 500 * kMs;

// The operator waits this long for a leader, because a missing member may be restarting.
constexpr uint64_t kOperatorDelayUs = 6 * kSecond;

// A member id moves to another address only after the new process has waited this long.
constexpr uint64_t kTakeoverWaitUs = 2'499 * kMs;

}  // namespace

// A request may fail before or after it takes effect, and may take effect after its caller has
// crashed.
void ShopSimulation::exchange(Node& node, cluster_record::Request request) {
  const auto fail = [this, &node] {
    schedule(node, random_up_to(kSecond), [this, &node] {
      node.member->on_database(absl::UnavailableError("no response"), now_ms());
      run_iteration(node);
    });
  };
  if (now_us_ < node.no_database_until_us || chance(conditions_.lost_percent / 4)) return fail();
  schedule(random_up_to(chance(2) ? 400 * kMs : 3 * kMs),
           [this, &node, fail, request = std::move(request), incarnation = node.incarnation,
            started_us = node.started_us, foreign = node.foreign] {
             const auto record = foreign ? foreign_database_.exchange(request, wall_ms())
                                         : execute(request, started_us);
             if (node.incarnation != incarnation) return;
             if (chance(conditions_.lost_percent / 4)) return fail();
             if (request.orders == cluster_record::OrderSelection::kForComparison)
               node.compared_us = now_us_;
             schedule(node, random_up_to(chance(2) ? 400 * kMs : 3 * kMs),
                      [this, &node, record] { on_record(node, record); });
           });
}

// Applies the request of a process that started at `started_us`, and checks its writes.
cluster_record::Record ShopSimulation::execute(const cluster_record::Request& request,
                                               uint64_t started_us) {
  const cluster_record::ClusterRow before = database_.cluster;
  const auto row = database_.members.find(request.member ? request.member->id : 0);
  const std::string address = row == database_.members.end() ? "" : row->second.address;
  cluster_record::Record record = database_.exchange(request, wall_ms());
  const cluster_record::ClusterRow& after = record.cluster;
  if (!address.empty() && row->second.address != address &&
      now_us_ < started_us + kTakeoverWaitUs) {
    report_violation(absl::StrCat("member id ", row->first, " was taken over without waiting"));
  }
  if (after == before) return record;
  trace_.event(now_us_, "cluster", static_cast<uint64_t>(after.phase), after.first_member);
  if (after.phase < before.phase || (!before.id.empty() && after.id != before.id) ||
      (before.first_member != 0 && after.first_member != before.first_member)) {
    report_violation("a second cluster was bootstrapped");
  }
  for (raft::NodeId id = 1; id <= size_; ++id) {
    if (before.phase != Phase::kNone || nodes_.at(id).has_started) continue;
    report_violation(absl::StrCat("the cluster was bootstrapped without member ", id));
  }
  return record;
}

void ShopSimulation::on_record(Node& node, const cluster_record::Record& record) {
  node.projected_index = record.cluster.projected_index;
  node.member->on_database(record, now_ms());
  node.replica().on_database_time(record.now_ms, record.now_ms, now_ms());
  for (const cluster_record::MemberRow& peer : node.member->running_peers()) {
    node.routes[peer.id] = std::stoull(peer.address);
  }
  if (node.foreign) {
    // The foreign operator has added this shop's addresses by mistake.
    node.replica().change_cluster(
        order_executor::ClusterChange::kAdd, random_member().id, [](const auto&) {}, now_ms());
  } else if (node.replica().leading()) {
    cluster_time_ahead_ms_ =
        std::max(cluster_time_ahead_ms_, node.replica().time().now_ms(now_ms()) - wall_ms());
  }
  check_standing(node);
  run_iteration(node);
}

void ShopSimulation::queue_projection(Node& node, const Transition& transition) {
  check_transition(node, transition);
  Transition& newest = node.unprojected[transition.id];
  if (transition.index >= newest.index) newest = transition;
  if (std::exchange(node.projecting, true)) return;
  schedule(node, random_up_to(kProjectionDelayUs), [this, &node] { project(node); });
}

// Writes one batch, as Projector does.
void ShopSimulation::project(Node& node) {
  const bool may_project =
      node.replica().leading() ||
      (!node.replica().suspended() && node.member->status(now_ms()).closure.code.empty());
  if (!may_project) node.unprojected.clear();
  uint64_t newest = 0;
  for (const auto& [id, transition] : node.unprojected) newest = std::max(newest, transition.index);
  if (now_us_ < node.no_database_until_us || chance(conditions_.lost_percent / 4) ||
      !database_.record_projection(node.member->known_projected_index(), newest)) {
    return schedule(node, random_up_to(kProjectionDelayUs), [this, &node] { project(node); });
  }
  trace_.event(now_us_, "project", node.address, newest, node.unprojected.size());
  node.projecting = false;
  std::vector<order_executor::RetiredOrder> settled;
  for (const auto& [id, transition] : std::exchange(node.unprojected, {})) {
    const bool written = write_row(id, transition.to, transition.reason, transition.index);
    if (written && orders::terminal(transition.to) && orders::terminal(row_of(id).state)) {
      settled.push_back({id, database_.orders.at(id).accept_before_ms});
    }
  }
  if (settled.empty()) return;
  schedule(node, random_up_to(5 * kMs), [this, &node, settled] {
    node.replica().on_projected(settled);
    run_iteration(node);
  });
}

// Updates a row as orders::Store::project() does. Returns false if the transition is illegal.
bool ShopSimulation::write_row(const ids::OrderId& id, orders::State state,
                               const std::string& reason, uint64_t index) {
  cluster_record::OrderRow& row = row_of(id);
  Purchase& purchase = purchases_.at(id);
  const auto verdict = orders::classify_projection({row.state, row.executor_index}, {state, index});
  if (verdict == orders::Projection::kIllegal && !purchase.replayed) {
    report_violation(absl::StrCat(id.value, " has an illegal projection"));
  }
  if (verdict != orders::Projection::kApply) return verdict != orders::Projection::kIllegal;
  purchase.left_submitting_us = std::min(purchase.left_submitting_us, now_us_);
  row.state = state;
  row.reason = reason;
  row.executor_index = index;
  return true;
}

// The operator acts on a closure that the leader reports, or that persists without a leader. If the
// damage was tolerable, the operator does nothing, so the cluster must recover by itself.
void ShopSimulation::watch_checkout() {
  schedule(500 * kMs, [this] { watch_checkout(); });
  bool closed = false, has_leader = false;
  for (auto& [address, node] : nodes_) {
    if (node.member == nullptr || node.foreign || recovering_) continue;
    const cluster_record::Closure closure = node.member->status(now_ms()).closure;
    const bool leads =
        node.replica().is_leader() && node.member->cluster_id() == database_.cluster.id;
    has_leader |= leads;
    closed |= !closure.code.empty();
    if (!leads || closure.code.empty()) continue;
    if (!needs_operator_ && !may_fork_) report_violation("checkout closed: " + closure.reason);
    return fence_cluster(closure.reason);
  }
  // During a slow election, a lagging member reports that it is behind.
  if (checking_liveness_) return;
  closed_since_us_ = closed && !has_leader ? std::min(closed_since_us_, now_us_) : UINT64_MAX;
  if (closed_since_us_ == UINT64_MAX || now_us_ < closed_since_us_ + kOperatorDelayUs) return;
  if (needs_operator_ || (may_fork_ && now_us_ > fault_us_ + 2 * kOperatorDelayUs))
    fence_cluster("no leader");
}

void ShopSimulation::fence_cluster(const std::string& reason) {
  trace_.event(now_us_, "fence");
  trace_.note(reason);
  outcome_.recovered = 1;
  if (!needs_operator_) outcome_.recovered_after_one = 1;
  recovering_ = needs_operator_ = true;
  database_.fence_cluster();
  schedule(random_up_to(2 * kSecond), [this] { begin_new_cluster(); });
}

// Unlike `reconcile`, this uses nothing from the surviving logs except their terms and indexes.
void ShopSimulation::begin_new_cluster() {
  Database::NewCluster known;
  for (auto& [address, node] : nodes_) {
    node.damaged = true;
    node.must_report_loss = false;
    node.needed_index = 0;
    if (node.member == nullptr || node.foreign) continue;
    known.highest_term = std::max(known.highest_term, node.core().term());
    known.highest_index = std::max(known.highest_index, node.core().log().last_index());
  }
  database_.begin_new_cluster(known, wall_ms(), random_);
  trace_.event(now_us_, "new cluster", database_.cluster.first_term, database_.cluster.first_index);
  for (auto& [id, purchase] : purchases_) {
    purchase.left_submitting_us = std::min(purchase.left_submitting_us, now_us_);
  }
  recovering_ = false;
  closed_since_us_ = UINT64_MAX;
}

}  // namespace bookstore::sim
