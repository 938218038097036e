#include "order_executor/replication/membership.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::order_executor {
namespace {

using raft::ConfChange;
using raft::ConfChangeKind;

constexpr size_t kMembersMax = 7;
// A learner within this many entries counts as caught up; the remainder is already in flight.
constexpr raft::Index kCaughtUpEntries = 64;

ConfChange change_of(ConfChangeKind kind, raft::NodeId id) {
  return {raft::Transition::kAuto, {{kind, id}}, ""};
}

Rejection reject(std::string_view code, std::string message) {
  return {std::string(code), std::move(message)};
}

ClusterChangePlan plan_removal(const raft::Core& leader, const IsHealthy& is_healthy,
                               raft::NodeId id) {
  const raft::ConfState config = leader.tracker().config().state();
  const bool votes = std::count(config.voters.begin(), config.voters.end(), id) != 0;
  if (!votes) return change_of(ConfChangeKind::kRemove, id);
  const size_t remaining = config.voters.size() - 1;
  if (remaining == 0)
    return reject("last_voter", absl::StrCat("member ", id, " is the only voter"));
  const auto working = static_cast<size_t>(
      std::count_if(config.voters.begin(), config.voters.end(),
                    [&](raft::NodeId voter) { return voter != id && is_healthy(voter); }));
  if (working >= remaining / 2 + 1) return change_of(ConfChangeKind::kRemove, id);
  return reject("no_majority",
                absl::StrCat("without member ", id, " only ", working, " of ", remaining,
                             " voters would be healthy, which is no majority: first repair or "
                             "remove the members that './bookstore cluster why' names"));
}

}  // namespace

ClusterChangePlan plan_change(const raft::Core& leader, const IsHealthy& is_healthy,
                              ClusterChange change, raft::NodeId id) {
  const raft::Configuration& config = leader.tracker().config();
  if (config.voters.joint()) {
    return reject("change_in_progress", "a membership change is in progress: retry shortly");
  }
  const bool member = config.is_member(id);
  if (change == ClusterChange::kAdmit && config.learners.contains(id))
    return change_of(ConfChangeKind::kAddLearner, id);
  if (change == ClusterChange::kAdd || change == ClusterChange::kAdmit) {
    if (id == raft::kNoNode || raft::is_local_thread(id)) {
      return reject("bad_id", "a member id must be 1 or greater");
    }
    if (member)
      return reject("already_member", absl::StrCat("member ", id, " is already in the cluster"));
    if (config.state().voters.size() + config.learners.size() >= kMembersMax) {
      return reject("too_many", absl::StrCat("a cluster has at most ", kMembersMax,
                                             " members: a larger quorum slows down every order"));
    }
    return change_of(ConfChangeKind::kAddLearner, id);
  }
  if (!member) return reject("unknown_member", absl::StrCat("the cluster has no member ", id));
  if (change == ClusterChange::kRemove) return plan_removal(leader, is_healthy, id);
  if (id == leader.id())
    return reject("already_leader", absl::StrCat("member ", id, " is already the leader"));
  if (config.learners.contains(id)) {
    return reject("learner", absl::StrCat("member ", id, " is still catching up and cannot vote"));
  }
  if (!is_healthy(id)) {
    return reject("unreachable", absl::StrCat("member ", id, " is not responding or lags behind"));
  }
  return std::monostate();
}

std::optional<ConfChange> plan_promotion(const raft::Core& leader, const IsHealthy& is_healthy) {
  const raft::Configuration& config = leader.tracker().config();
  if (config.voters.joint()) return std::nullopt;
  for (const auto& [id, peer] : leader.tracker().progress()) {
    const bool caught_up = peer.state() == raft::ProgressState::kReplicate &&
                           peer.match() + kCaughtUpEntries >= leader.log().last_index();
    if (peer.is_learner && is_healthy(id) && caught_up) {
      return change_of(ConfChangeKind::kAddVoter, id);
    }
  }
  return std::nullopt;
}

}  // namespace bookstore::order_executor
