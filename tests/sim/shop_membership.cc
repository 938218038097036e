// The membership changes of ShopSimulation (docs/protocol.md G13).
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {

using order_executor::ClusterChange;

// Runs on a quiescent cluster and shrinks it to one member, in half of the runs without any order.
// All members lose power when a removal is reported as done, and the removed one stays down.
void ShopSimulation::check_restarts_after_changes() {
  checking_liveness_ = true;
  const bool has_orders = random_.below(2) == 0;
  std::vector<raft::NodeId> members;
  for (raft::NodeId id = 1; id <= size_; ++id) members.push_back(id);
  const auto leads = [this](raft::NodeId id) {
    return nodes_.at(id).member != nullptr && nodes_.at(id).replica().leading();
  };
  while (members.size() > 1) {
    Node& removed = nodes_.at(members[random_.below(members.size())]);
    if (has_orders) create_order("good");
    const bool done = run_until(30 * kSecond, [&] {
      const auto leader = std::ranges::find_if(members, leads);
      if (leader != members.end())
        request_change(nodes_.at(*leader), ClusterChange::kRemove, removed);
      return removed.kept_down;
    });
    if (!done) return report_violation(absl::StrCat("member ", removed.id, " was not removed"));
    std::erase(members, removed.id);
    if (!run_until(30 * kSecond, [&] { return std::ranges::any_of(members, leads); }))
      return report_violation(absl::StrCat("no leader after the removal of member ", removed.id));
  }
  if (size_ > 1)
    check_restart_after_addition(nodes_.at(members[0]), nodes_.at(members[0] % size_ + 1));
}

// `added` is a removed member. `voter` loses power when the addition is reported as done.
void ShopSimulation::check_restart_after_addition(Node& voter, Node& added) {
  const auto leads = [&] { return voter.member != nullptr && voter.replica().leading(); };
  const bool done = run_until(30 * kSecond, [&] {
    if (leads()) request_change(voter, ClusterChange::kAdd, added);
    return !added.kept_down;
  });
  if (!done) return report_violation(absl::StrCat("member ", added.id, " was not added"));
  if (!run_until(30 * kSecond, leads) ||
      !voter.replica().driver().node().core().tracker().progress().contains(added.id))
    report_violation(absl::StrCat("the addition of member ", added.id, " was lost in a restart"));
}

void ShopSimulation::request_change(Node& leader, ClusterChange change, Node& member) {
  const auto restart = [this, change, &member] {
    member.kept_down = change == ClusterChange::kRemove;
    for (auto& [address, node] : nodes_) {
      if (node.member != nullptr) stop(node);
    }
  };
  const auto done = [this, restart](const absl::StatusOr<Replica::AdminResult>& result) {
    if (result.ok() && result->outcome == Replica::AdminResult::Outcome::kDone)
      schedule(0, restart);
  };
  leader.replica().change_cluster(change, member.id, done, now_ms());
  run_iteration(leader);
}

}  // namespace bookstore::sim
