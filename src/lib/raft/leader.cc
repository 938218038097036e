// Leader side of proposals and acknowledgements (paper §5.3), and leader transfer (thesis §3.10).
#include <algorithm>

#include "base/check.h"
#include "raft/core.h"

namespace bookstore::raft {

StepResult Core::step_leader(Message& message) {
  if (message.type == MessageType::kPropose) return propose(message.entries);
  if (message.type == MessageType::kReadIndex) return handle_read_request(message);
  if (is_from_leader(message.type)) {
    // The two logs may hold different entries with the same term and index, so this node must not
    // follow the sender. The next term deposes both leaders.
    become_follower(term_ + 1, kNoNode);
    return StepResult::kSecondLeader;
  }
  Progress* peer = tracker_.find(message.from);
  if (peer == nullptr) return StepResult::kOk;
  switch (message.type) {
    case MessageType::kAppendResp:
      if (message.index > log_.last_index()) return StepResult::kMalformed;
      handle_append_resp(message, *peer);
      break;
    case MessageType::kHeartbeatResp:
      handle_heartbeat_resp(message, *peer);
      break;
    case MessageType::kTransferLeader:
      handle_transfer(message.from, *peer);
      break;
    default:
      break;
  }
  return StepResult::kOk;
}

StepResult Core::propose(std::vector<Entry>& entries) {
  BOOKSTORE_CHECK(!entries.empty(), "proposal has no entries");
  // If this leader was removed or is transferring leadership, new entries might be lost.
  if (tracker_.find(id()) == nullptr || transferee_ != kNoNode) return StepResult::kProposalDropped;
  StepResult result = StepResult::kOk;
  for (size_t i = 0; i < entries.size(); ++i) {
    if (!entries[i].is_conf_change()) continue;
    const auto change = ConfChange::decode(entries[i].data.bytes());
    const bool rejected = !change.has_value() || (!options_.disable_conf_change_validation &&
                                                  !validate_conf_change(*change).empty());
    if (rejected) {
      entries[i] = Entry{};
      result = StepResult::kConfChangeRejected;
    } else {
      pending_conf_index_ = log_.last_index() + i + 1;
    }
  }
  const Index previous_index = log_.last_index();
  if (!append_as_leader(entries)) return StepResult::kProposalDropped;
  broadcast_append();
  // Entries that went to every follower count as a heartbeat. Reads and log repair need real
  // heartbeats, so at least one is still sent in each election timeout. CheckQuorum needs them
  // from a follower whose acknowledgements are waiting for its disk.
  if (options_.piggyback && reads_.size() == 0 &&
      election_elapsed_ + options_.heartbeat_ticks < options_.election_ticks &&
      std::ranges::all_of(tracker_.progress(), [&](const auto& peer) {
        const Progress& progress = peer.second;
        const bool responds = progress.recently_active || progress.match() == previous_index;
        return peer.first == id() || (responds && progress.next() > log_.last_index());
      })) {
    heartbeat_elapsed_ = 0;
  }
  return result;
}

// Assigns term and indexes to `entries` and appends them. Returns false, without appending, if
// max_uncommitted_bytes would be exceeded.
bool Core::append_as_leader(std::vector<Entry>& entries) {
  Index index = log_.last_index();
  for (Entry& entry : entries) {
    entry.term = term_;
    entry.index = ++index;
  }
  if (!increase_uncommitted_size(payload_bytes(entries))) return false;
  log_.append(entries);
  // The leader counts towards the quorum only once the entries are durable locally.
  send({.type = MessageType::kAppendResp, .to = id(), .index = index});
  return true;
}

void Core::handle_append_resp(const Message& message, Progress& peer) {
  peer.recently_active = true;
  message.reject ? handle_rejection(message, peer) : handle_acknowledgement(message, peer);
}

void Core::handle_rejection(const Message& message, Progress& peer) {
  Index hint = message.reject_hint;
  // The follower's entries up to the hint have terms of at most log_term, so skip all local entries
  // with a higher term.
  if (message.log_term > 0) hint = log_.find_conflict_by_term(hint, message.log_term).index;
  if (!peer.decrease(message.index, hint)) return;
  if (peer.state() == ProgressState::kReplicate) peer.become_probe();
  send_append(message.from);
}

void Core::handle_acknowledgement(const Message& message, Progress& peer) {
  // An acknowledgement of the current match index also ends probing (etcd's
  // heartbeat_resp_recovers_from_probing).
  const bool made_progress = peer.update(message.index) || (peer.match() == message.index &&
                                                            peer.state() == ProgressState::kProbe);
  if (!made_progress) return;
  if (peer.state() == ProgressState::kProbe) {
    peer.become_replicate();
  } else if (peer.state() == ProgressState::kReplicate) {
    peer.free_inflights(message.index);
  } else if (peer.match() + 1 >= log_.first_index()) {
    // The follower can be caught up from the log, so the snapshot is no longer needed.
    peer.become_probe();
    peer.become_replicate();
  } else if (peer.match() >= peer.pending_snapshot()) {
    // The snapshot arrived, but the log has since been compacted past it. Probe now so that a newer
    // snapshot is sent without waiting for report_snapshot().
    peer.become_probe();
  }
  // A configuration change must take effect on the followers without delay.
  const bool send_commit = !options_.piggyback || pending_conf_index_ > log_.applied();
  if (maybe_commit()) {
    release_deferred_reads();
    if (send_commit) broadcast_append();
  } else if (send_commit && message.from != id() && peer.can_bump_commit(log_.committed())) {
    send_append(message.from);
  }
  if (message.from == id()) return;
  // The in-flight window may now have room for several messages.
  while (maybe_send_append(message.from, false)) {
  }
  if (message.from == transferee_ && peer.match() == log_.last_index()) {
    send_timeout_now(message.from);
  }
}

void Core::handle_heartbeat_resp(const Message& message, Progress& peer) {
  peer.recently_active = true;
  peer.resume_appends();
  // Send an append even if the window is full. If all in-flight messages were lost, the follower's
  // rejection restarts replication.
  if (peer.match() < log_.last_index() || peer.state() == ProgressState::kProbe) {
    send_append(message.from);
  }
  if (message.read_round == 0 || options_.read_mode != ReadMode::kQuorum) return;
  reads_.acknowledge(message.from, message.read_round);
  for (const ReadQueue::Read& read : reads_.take_confirmed(tracker_.config().voters)) {
    respond_to_read(read.from, read.context, read.index);
  }
}

void Core::handle_transfer(NodeId to, const Progress& peer) {
  if (peer.is_learner || transferee_ == to) return;
  transferee_ = kNoNode;
  if (to == id()) return;
  // The transfer must finish within one election timeout.
  election_elapsed_ = 0;
  transferee_ = to;
  if (peer.match() == log_.last_index()) {
    send_timeout_now(to);
  } else {
    send_append(to);
  }
}

void Core::send_timeout_now(NodeId to) {
  send({.type = MessageType::kTimeoutNow, .to = to});
}

void Core::report_unreachable(NodeId peer) {
  Progress* progress = role_ == Role::kLeader ? tracker_.find(peer) : nullptr;
  // The pipelined appends were probably lost, so go back to probing.
  if (progress != nullptr && progress->state() == ProgressState::kReplicate) {
    progress->become_probe();
  }
}

void Core::report_snapshot(NodeId peer, bool delivered) {
  Progress* progress = role_ == Role::kLeader ? tracker_.find(peer) : nullptr;
  if (progress == nullptr || progress->state() != ProgressState::kSnapshot) return;
  if (!delivered) progress->snapshot_failed();
  progress->become_probe();
  // After a success, wait for the follower's acknowledgement. After a failure, wait for the next
  // heartbeat before retrying.
  progress->pause_appends();
}

}  // namespace bookstore::raft
