// A member whose log was damaged (raft/log_repair.h): it follows, and takes part again once it
// knows.
#include "raft/core.h"

namespace bookstore::raft {

void Core::ask(NodeId peer) {
  send({.type = MessageType::kDoubt,
        .to = peer,
        .index = doubt_->holds_until(),
        .read_round = doubt_->question()});
}

// Instead of an election: nobody leads, or nobody we hear of. The answers say whether it is worth
// waiting (Doubt::everybody_lost).
void Core::ask_voters() {
  lead_ = kNobody;
  for (const NodeId voter : tracker_.config().voters.all()) {
    if (voter != id()) ask(voter);
  }
}

// Only who leads can say where the log ends: after a restart it may have forgotten what it sent.
void Core::answer_doubt(const Message& message) {
  const bool leads = role_ == Role::kLeader;
  send({.type = MessageType::kDoubtResp,
        .to = message.from,
        .log_term = leads ? term_ : 0,
        .index = log_.last_index(),
        .reject = in_doubt(),
        .read_round = message.read_round});
  Progress* peer = leads ? tracker_.find(message.from) : nullptr;
  // What it acknowledged before says nothing any more.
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
