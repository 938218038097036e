// Log repair protocol (raft/log_repair.h). A node with a corrupt log acts as a non-voting follower
// until a leader has restored its entries.
#include "raft/core.h"

namespace bookstore::raft {

void Core::ask(NodeId peer) {
  send({.type = MessageType::kDoubt,
        .to = peer,
        .index = doubt_->holds_until(),
        .read_round = doubt_->question()});
}

// Runs instead of an election when the election timeout expires. The responses show whether a
// leader can still be elected (LogRepair::quorum_lost).
void Core::ask_voters() {
  lead_ = kNobody;
  for (const NodeId voter : tracker_.config().voters.all()) {
    if (voter != id()) ask(voter);
  }
}

// Only the leader's last index is authoritative. A former leader may have lost, in a restart,
// entries that it had sent.
void Core::answer_doubt(const Message& message) {
  const bool leads = role_ == Role::kLeader;
  send({.type = MessageType::kDoubtResp,
        .to = message.from,
        .log_term = leads ? term_ : 0,
        .index = log_.last_index(),
        .reject = in_doubt(),
        .read_round = message.read_round});
  Progress* peer = leads ? tracker_.find(message.from) : nullptr;
  // The follower's earlier acknowledgements above message.index are no longer valid.
  if (peer == nullptr || peer->match() <= message.index) return;
  peer->lost_entries(message.index);
  send_append(message.from);
}

void Core::take_doubt_answer(const Message& message) {
  if (!in_doubt() || message.read_round != doubt_->question()) return;
  doubt_->heard(message.from, message.reject);
  if (message.log_term != 0 && message.log_term == term_) doubt_->leader_ends_at(message.index);
  dispel_doubt_if_repaired();
}

void Core::dispel_doubt_if_repaired() {
  if (!in_doubt() || log_.unstable().snapshot() != nullptr) return;
  if (doubt_->repaired(log_.unstable().offset() - 1)) doubt_.reset();
}

}  // namespace bookstore::raft
