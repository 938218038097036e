#include <algorithm>

#include "base/check.h"
#include "raft/core.h"

// Leader side of proposals and acknowledgements (paper §5.3), and leader transfer (thesis §3.10).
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

// Sending entries and advancing the commit index (paper §5.3, §5.4.2), with pipelining (thesis
// §10.2).

// Sends one append to `to`, or a snapshot if the entries are compacted, subject to flow control.
// Returns false if no message was sent.
bool Core::maybe_send_append(NodeId to, bool even_if_empty) {
  Progress* peer = tracker_.find(to);
  BOOKSTORE_CHECK(peer != nullptr, to, " is not a member");
  if (peer->paused()) return false;
  const Index before = peer->next() - 1;
  const std::optional<Term> before_term = log_.term(before);
  if (!before_term.has_value()) return maybe_send_snapshot(to, *peer);

  // If the window is full, send no entries. An empty append still detects lost messages.
  const bool full = peer->state() == ProgressState::kReplicate && peer->inflights().full();
  std::vector<Entry> entries;
  if (!full && peer->next() <= log_.last_index()) {
    const bool readable =
        log_.read(peer->next(), log_.last_index() + 1, options_.max_append_bytes, &entries);
    if (!readable) return maybe_send_snapshot(to, *peer);
  }
  if (entries.empty() && !even_if_empty) return false;
  peer->sent_entries(entries.size(), payload_bytes(entries));
  peer->sent_commit(log_.committed());
  send({.type = MessageType::kAppend,
        .to = to,
        .log_term = *before_term,
        .index = before,
        .entries = std::move(entries),
        .commit = log_.committed()});
  return true;
}

bool Core::maybe_send_snapshot(NodeId to, Progress& peer) {
  // Do not send a snapshot to an inactive node. Its next heartbeat response triggers a retry.
  if (!peer.recently_active) return false;
  SnapshotPtr snapshot = log_.snapshot();
  if (snapshot == nullptr) return false;
  BOOKSTORE_CHECK(!snapshot->empty(), "entries are compacted but the snapshot is empty");
  peer.become_snapshot(snapshot->last_included.index);
  send({.type = MessageType::kSnapshot, .to = to, .snapshot = std::move(snapshot)});
  return true;
}

void Core::broadcast_append() {
  for (const auto& [peer, progress] : tracker_.progress()) {
    if (peer != id()) send_append(peer);
  }
}

// Caps the commit index at the follower's match index, because its later entries may differ from
// the leader's.
void Core::send_heartbeat(NodeId to, uint64_t read_round) {
  Progress* peer = tracker_.find(to);
  const Index commit = std::min(peer->match(), log_.committed());
  send({.type = MessageType::kHeartbeat, .to = to, .commit = commit, .read_round = read_round});
  peer->sent_commit(commit);
}

void Core::broadcast_heartbeat(uint64_t read_round) {
  for (const auto& [peer, progress] : tracker_.progress()) {
    if (peer != id()) send_heartbeat(peer, read_round);
  }
}

bool Core::maybe_commit() {
  return log_.maybe_commit(tracker_.committed(), term_);
}

// Adds `bytes` to the uncommitted size, or returns false if that would exceed the limit. Always
// accepts empty proposals, and a proposal of any size when nothing is uncommitted.
bool Core::increase_uncommitted_size(uint64_t bytes) {
  if (uncommitted_bytes_ > 0 && bytes > 0 &&
      uncommitted_bytes_ + bytes > options_.max_uncommitted_bytes) {
    return false;
  }
  uncommitted_bytes_ += bytes;
  return true;
}

void Core::applied_to(Index index, uint64_t entry_bytes, uint64_t payload_bytes) {
  log_.applied_to(std::max(index, log_.applied()), entry_bytes);
  maybe_leave_joint();
  uncommitted_bytes_ -= std::min(uncommitted_bytes_, payload_bytes);
}

void Core::applied_snapshot(Index index) {
  log_.unstable().stable_snapshot(index);
  applied_to(index, 0, 0);
}

}  // namespace bookstore::raft
