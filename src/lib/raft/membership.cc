// Configuration changes (paper §6, thesis §4). A change takes effect when it is applied.
#include "base/check.h"
#include "raft/core.h"

namespace bookstore::raft {

// Returns the reason why `change` cannot be appended now, or an empty string if it can.
std::string Core::validate_conf_change(const ConfChange& change) const {
  const bool joint = tracker_.config().voters.joint();
  if (pending_conf_index_ > log_.applied()) return "possible unapplied conf change";
  if (joint && !change.changes.empty()) return "must transition out of joint config first";
  if (!joint && change.changes.empty()) return "not in joint state; refusing empty conf change";
  // No change is pending, so `change` will be applied to the current configuration.
  const ChangeResult result = Changer(tracker_, log_.last_index()).apply(change);
  const auto* error = std::get_if<std::string>(&result);
  return error == nullptr ? "" : *error;
}

ConfState Core::apply_conf_change(const ConfChange& change) {
  ChangeResult result = Changer(tracker_, log_.last_index()).apply(change);
  // The leader validated the change before appending it, and every node uses the same rules.
  const auto* error = std::get_if<std::string>(&result);
  BOOKSTORE_CHECK(error == nullptr, *error);
  return switch_to_config(std::get<ChangedConfiguration>(std::move(result)));
}

ConfState Core::switch_to_config(ChangedConfiguration to) {
  tracker_.install(std::move(to.config), std::move(to.progress));
  const ConfState state = tracker_.config().state();
  if (role_ != Role::kLeader) return state;
  const Progress* self = tracker_.find(id());
  if (self == nullptr || self->is_learner) {
    if (options_.step_down_on_removal) become_follower(term_, kNoNode);
    return state;
  }
  if (state.voters.empty()) return state;
  if (maybe_commit()) {
    // A smaller quorum may have committed more entries.
    broadcast_append();
  } else {
    // Probe new members now instead of waiting for the next heartbeat.
    for (const auto& [peer, progress] : tracker_.progress()) {
      if (peer != id()) maybe_send_append(peer, false);
    }
  }
  if (!tracker_.config().voters.contains(transferee_)) transferee_ = kNoNode;
  return state;
}

// Proposes leaving an auto-leave joint configuration as soon as the leader has applied it, so that
// the caller need not. If a leader transfer drops the proposal, it is retried after the next
// applied entry or by the next leader.
void Core::maybe_leave_joint() {
  if (role_ != Role::kLeader || !tracker_.config().auto_leave) return;
  if (log_.applied() < pending_conf_index_) return;
  std::vector<Entry> leave(1);
  leave.front().kind = EntryKind::kConfChangeV2;
  propose(leave);
}

}  // namespace bookstore::raft
