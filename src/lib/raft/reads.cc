// Linearizable reads that bypass the log (ReadIndex, thesis §6.4).
#include "raft/core.h"

namespace bookstore::raft {

bool Core::committed_in_current_term() const {
  return log_.term(log_.committed()) == term_;
}

StepResult Core::handle_read_request(Message& message) {
  if (message.entries.size() != 1) return StepResult::kReadDropped;
  if (reads_.size() + deferred_reads_.size() >= options_.max_pending_reads) {
    return StepResult::kReadDropped;
  }
  // The commit index may be stale until the leader commits an entry of its own term. This also
  // applies to a single voter after a restart, because a change of only the commit index is not
  // synced.
  if (committed_in_current_term()) {
    start_read(message);
  } else {
    deferred_reads_.push_back(std::move(message));
  }
  return StepResult::kOk;
}

void Core::start_read(const Message& message) {
  const Payload& context = message.entries.front().data;
  const bool single_voter = tracker_.is_singleton() && tracker_.config().voters.contains(id());
  if (single_voter || options_.read_mode == ReadMode::kLease) {
    respond_to_read(message.from, context, log_.committed());
    return;
  }
  broadcast_heartbeat(reads_.add({message.from, context, log_.committed()}, id()));
}

void Core::respond_to_read(NodeId from, const Payload& context, Index index) {
  if (from == kNoNode || from == id()) {
    read_states.push_back({index, context});
    return;
  }
  Entry entry;
  entry.data = context;
  send({.type = MessageType::kReadIndexResp, .to = from, .index = index, .entries = {entry}});
}

void Core::release_deferred_reads() {
  if (deferred_reads_.empty() || !committed_in_current_term()) return;
  const std::vector<Message> reads = std::exchange(deferred_reads_, {});
  for (const Message& read : reads) start_read(read);
}

}  // namespace bookstore::raft
