#include "order_executor/replication/membership.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::order_executor {
namespace {

using raft::ConfChange;
using raft::ConfChangeKind;

constexpr size_t kVotersMax = 7;
// So far behind, an entry is on its way to the learner already.
constexpr raft::Index kCaughtUp = 64;

ConfChange change_of(ConfChangeKind kind, raft::NodeId id) {
  return {raft::Transition::kAuto, {{kind, id}}, ""};
}

Refusal no(std::string_view code, std::string sentence) {
  return {std::string(code), std::move(sentence)};
}

GroupPlan plan_removal(const raft::Core& leader, const Answers& answers, raft::NodeId id) {
  const raft::ConfState config = leader.tracker().config().state();
  const bool votes = std::count(config.voters.begin(), config.voters.end(), id) != 0;
  if (!votes) return change_of(ConfChangeKind::kRemove, id);
  const size_t rest = config.voters.size() - 1;
  if (rest == 0) return no("last_voter", absl::StrCat("member ", id, " is the only one"));
  const auto working = static_cast<size_t>(std::count_if(
      config.voters.begin(), config.voters.end(),
      [&](raft::NodeId voter) { return voter != id && (voter == leader.id() || answers(voter)); }));
  if (working >= rest / 2 + 1) return change_of(ConfChangeKind::kRemove, id);
  return no("no_majority", absl::StrCat("without member ", id, " only ", working, " of ", rest,
                                        " would answer, and the group would stand still: bring "
                                        "the others back first"));
}

}  // namespace

GroupPlan plan_change(const raft::Core& leader, const Answers& answers, GroupChange change,
                      raft::NodeId id) {
  const raft::Configuration& config = leader.tracker().config();
  if (config.voters.joint()) {
    return no("changing", "the group is changing already: ask again in a moment");
  }
  const bool member = config.is_member(id);
  if (change == GroupChange::kAdd) {
    if (id == raft::kNobody || raft::is_local_thread(id)) {
      return no("bad_id", "a member's number is 1 or more");
    }
    if (member) return no("member", absl::StrCat("member ", id, " belongs to the group already"));
    if (config.state().voters.size() + config.learners.size() >= kVotersMax) {
      return no("too_many", absl::StrCat("a group has at most ", kVotersMax,
                                         " members: each more makes every order wait for more"));
    }
    return change_of(ConfChangeKind::kAddLearner, id);
  }
  if (!member) return no("unknown_member", absl::StrCat("no member of the group is number ", id));
  if (change == GroupChange::kRemove) return plan_removal(leader, answers, id);
  if (id == leader.id()) return no("leads", absl::StrCat("member ", id, " leads already"));
  if (config.learners.contains(id)) {
    return no("learner", absl::StrCat("member ", id, " is still catching up and has no vote"));
  }
  if (!answers(id)) {
    return no("silent", absl::StrCat("member ", id, " does not answer"));
  }
  return std::monostate();
}

std::optional<ConfChange> plan_promotion(const raft::Core& leader, const Answers& answers) {
  const raft::Configuration& config = leader.tracker().config();
  if (config.voters.joint()) return std::nullopt;
  for (const auto& [id, peer] : leader.tracker().progress()) {
    const bool caught_up = peer.state() == raft::ProgressState::kReplicate &&
                           peer.match() + kCaughtUp >= leader.log().last_index();
    if (peer.is_learner && answers(id) && caught_up) {
      return change_of(ConfChangeKind::kAddVoter, id);
    }
  }
  return std::nullopt;
}

}  // namespace bookstore::order_executor
