// Log repair protocol (raft/log_repair.h). A node with a corrupt log acts as a non-voting follower
// until a leader has restored its entries.
#include "raft/core.h"

namespace bookstore::raft {

void Core::send_repair_request(NodeId peer) {
  send({.type = MessageType::kRepair,
        .to = peer,
        .index = log_repair_->last_intact_index(),
        .read_round = log_repair_->nonce()});
}

// Runs instead of an election when the election timeout expires. The responses show whether a
// leader can still be elected (LogRepair::quorum_lost).
void Core::broadcast_repair_request() {
  lead_ = kNoNode;
  for (const NodeId voter : tracker_.config().voters.all()) {
    if (voter != id()) send_repair_request(voter);
  }
}

// Only the leader's last index is authoritative. A former leader may have lost, in a restart,
// entries that it had sent.
void Core::handle_repair_request(const Message& message) {
  const bool is_leader = role_ == Role::kLeader;
  send({.type = MessageType::kRepairResp,
        .to = message.from,
        .log_term = is_leader ? term_ : 0,
        .index = log_.last_index(),
        .reject = is_repairing(),
        .read_round = message.read_round});
  Progress* peer = is_leader ? tracker_.find(message.from) : nullptr;
  // The follower's earlier acknowledgements above message.index are no longer valid.
  if (peer == nullptr || peer->match() <= message.index) return;
  peer->reset_for_repair(message.index);
  send_append(message.from);
}

void Core::handle_repair_resp(const Message& message) {
  if (!is_repairing() || message.read_round != log_repair_->nonce()) return;
  log_repair_->record_voter_state(message.from, message.reject);
  if (message.log_term != 0 && message.log_term == term_)
    log_repair_->set_leader_last_index(message.index);
  maybe_finish_repair();
}

void Core::maybe_finish_repair() {
  if (!is_repairing() || log_.unstable().snapshot() != nullptr) return;
  if (log_repair_->is_complete(log_.unstable().offset() - 1)) log_repair_.reset();
}

}  // namespace bookstore::raft
