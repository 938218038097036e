// Follower side of log replication (paper §5.3) and snapshot installation (§7).
#include <algorithm>

#include "base/check.h"
#include "raft/core.h"

namespace bookstore::raft {

StepResult Core::step_follower(Message& message) {
  switch (message.type) {
    case MessageType::kAppend:
    case MessageType::kHeartbeat:
    case MessageType::kSnapshot:
      return handle_leader_message(message);
    case MessageType::kPropose:
      if (options_.disable_proposal_forwarding) return StepResult::kProposalDropped;
      return forward_to_leader(message, StepResult::kProposalDropped);
    case MessageType::kReadIndex:
      return forward_to_leader(message, StepResult::kReadDropped);
    case MessageType::kTransferLeader:
      return forward_to_leader(message, StepResult::kOk);
    case MessageType::kReadIndexResp:
      if (message.entries.size() == 1) {
        read_states.push_back({message.index, message.entries.front().data});
      }
      return StepResult::kOk;
    case MessageType::kTimeoutNow:
      // Skip PreVote: the leader requested this election, so the node is not rejoining after a
      // partition.
      maybe_campaign(Election::kTransfer);
      return StepResult::kOk;
    case MessageType::kForgetLeader:
      forget_leader();
      return StepResult::kOk;
    default:
      return StepResult::kOk;
  }
}

StepResult Core::handle_leader_message(const Message& message) {
  if (lead_ != kNoNode && lead_ != message.from) return StepResult::kSecondLeader;
  election_elapsed_ = 0;
  lead_ = message.from;
  if (proves_log_inconsistent(message)) return StepResult::kLogInconsistent;
  if (message.type == MessageType::kAppend) handle_append(message);
  if (message.type == MessageType::kHeartbeat) handle_heartbeat(message);
  if (message.type == MessageType::kSnapshot) handle_snapshot(message);
  return StepResult::kOk;
}

// The leader has every entry that this node has committed (paper §5.4), and the commit index of a
// heartbeat never exceeds what this node has acknowledged.
bool Core::proves_log_inconsistent(const Message& message) const {
  if (message.type == MessageType::kHeartbeat) {
    return !is_repairing() && message.commit > log_.last_index();
  }
  if (message.type == MessageType::kSnapshot) {
    return log_.contradicts_committed(message.snapshot->last_included);
  }
  return log_.contradicts_committed({message.log_term, message.index}) ||
         std::any_of(message.entries.begin(), message.entries.end(),
                     [this](const Entry& entry) { return log_.contradicts_committed(entry.id()); });
}

StepResult Core::forward_to_leader(Message& message, StepResult result_if_no_leader) {
  if (lead_ == kNoNode) return result_if_no_leader;
  message.to = lead_;
  message.term = 0;
  send(std::move(message));
  return StepResult::kOk;
}

// Clears the leader without changing the term, so that the node can grant votes and pre-votes
// immediately when the leader is known to be down. Does nothing with lease reads, where the leader
// relies on followers not voting during its lease.
void Core::forget_leader() {
  if (options_.read_mode != ReadMode::kLease) lead_ = kNoNode;
}

void Core::handle_append(const Message& message) {
  Message reply{.type = MessageType::kAppendResp, .to = message.from};
  if (message.index < log_.committed()) {
    reply.index = log_.committed();
  } else if (const auto last = log_.maybe_append({message.log_term, message.index}, message.entries,
                                                 message.commit)) {
    reply.index = *last;
  } else {
    // The hint is the last local entry whose term does not exceed the leader's term at that index.
    // It lets the leader skip whole conflicting terms at once (paper §5.3, last part).
    const EntryId hint =
        log_.find_conflict_by_term(std::min(message.index, log_.last_index()), message.log_term);
    reply.index = message.index;
    reply.reject = true;
    reply.reject_hint = hint.index;
    reply.log_term = hint.term;
  }
  if (is_repairing()) {
    // A delayed acknowledgement from before the corruption may have raised the leader's match index
    // again, so repeat the repair request.
    if (reply.reject) send_repair_request(message.from);
    if (!reply.reject) log_repair_->record_match(reply.index);
    maybe_finish_repair();
  }
  send(std::move(reply));
}

void Core::handle_heartbeat(const Message& message) {
  // During log repair, the leader's match index may exceed the local log, so its commit index is
  // not safe to use.
  if (!is_repairing()) log_.commit_to(message.commit);
  if (is_repairing() && !log_repair_->has_leader_last_index()) send_repair_request(message.from);
  send({.type = MessageType::kHeartbeatResp, .to = message.from, .read_round = message.read_round});
}

void Core::handle_snapshot(const Message& message) {
  const bool restored = restore(message.snapshot);
  const Index match_index = restored ? log_.last_index() : log_.committed();
  if (is_repairing()) log_repair_->record_match(match_index);
  send({.type = MessageType::kAppendResp, .to = message.from, .index = match_index});
}

// Installs the snapshot. Returns false if the log already covers it. A snapshot whose configuration
// does not include this node is accepted, because the entry that adds the node follows it in the
// log. Rejecting it would make the leader resend it forever.
bool Core::restore(const SnapshotPtr& snapshot) {
  BOOKSTORE_CHECK(role_ == Role::kFollower, "term ", term_);
  if (snapshot->last_included.index <= log_.committed()) return false;
  if (log_.contains(snapshot->last_included)) {
    // The log already has these entries, so only advance the commit index.
    log_.commit_to(snapshot->last_included.index);
    return false;
  }
  log_.restore(snapshot);
  // The snapshot's configuration replaces the current one entirely (openraft#1808).
  tracker_ = Tracker(Inflights(options_.max_inflight_messages, options_.max_inflight_bytes));
  switch_to_config(Changer(tracker_, log_.last_index()).restore(snapshot->config));
  return true;
}

void Core::handle_storage_append_resp(const Message& message) {
  if (message.index != 0) log_.unstable().stable_to({message.log_term, message.index});
  if (message.snapshot != nullptr) applied_snapshot(message.snapshot->last_included.index);
  maybe_finish_repair();
}

}  // namespace bookstore::raft
