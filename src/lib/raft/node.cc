#include "raft/node.h"

#include "base/check.h"

namespace bookstore::raft {

Node::Node(const Options& options, const Storage& storage, base::Random& random)
    : core_(options, storage, random),
      soft_state_(core_.soft_state()),
      hard_state_(core_.hard_state()) {}

StepResult Node::propose(std::string_view data) {
  std::vector<Entry> entries(1);
  entries.front().data = Payload(data);
  return propose(std::move(entries));
}

StepResult Node::propose(std::vector<Entry> entries) {
  return core_.step(
      {.type = MessageType::kPropose, .from = core_.id(), .entries = std::move(entries)});
}

StepResult Node::propose_conf_change(const ConfChange& change, EntryKind kind) {
  std::vector<Entry> entries(1);
  entries.front().kind = kind;
  entries.front().data = Payload(change.encode());
  return propose(std::move(entries));
}

StepResult Node::read_index(std::string_view context) {
  std::vector<Entry> entries(1);
  entries.front().data = Payload(context);
  return core_.step(
      {.type = MessageType::kReadIndex, .from = core_.id(), .entries = std::move(entries)});
}

StepResult Node::step(Message message) {
  const bool misdirected =
      message.from == core_.id() && !waits_for_append(message.type) && !is_forwarded(message.type);
  if (is_local(message.type)) {
    if (!is_local_thread(message.from)) return StepResult::kLocalMessage;
  } else if (is_malformed(message) || misdirected) {
    return StepResult::kMalformed;
  } else if (is_response(message.type) && core_.tracker().find(message.from) == nullptr) {
    return StepResult::kUnknownPeer;
  }
  return core_.step(std::move(message));
}

void Node::transfer_leadership(NodeId to) {
  core_.step({.type = MessageType::kTransferLeader, .from = to});
}

void Node::forget_leader() {
  core_.step({.type = MessageType::kForgetLeader});
}

bool Node::can_apply(const ConfChange& change) const {
  return std::holds_alternative<ChangedConfiguration>(
      Changer(core_.tracker(), core_.log().last_index()).apply(change));
}

bool Node::has_ready() const {
  const HardState hard = core_.hard_state();
  const Unstable& unstable = core_.log().unstable();
  return core_.soft_state() != soft_state_ || (!hard.empty() && hard != hard_state_) ||
         unstable.next_snapshot() != nullptr || !core_.messages.empty() ||
         !core_.after_append.empty() || !unstable.next_entries().empty() ||
         core_.log().has_next_committed(apply_unstable()) || !core_.read_states.empty();
}

Ready Node::ready() {
  Ready result;
  ready(&result);
  return result;
}

void Node::ready(Ready* out) {
  BOOKSTORE_CHECK(!advancing_, "ready() called again before advance()");
  Ready& ready = *out;
  const Unstable& unstable = core_.log().unstable();
  const auto next = unstable.next_entries();
  ready.entries.assign(next.begin(), next.end());
  ready.committed_entries.clear();
  core_.log().next_committed(apply_unstable(), &ready.committed_entries);
  ready.snapshot = unstable.next_snapshot();
  ready.messages.clear();
  ready.messages.swap(core_.messages);
  ready.read_states.clear();
  ready.read_states.swap(core_.read_states);
  ready.soft_state.reset();
  if (core_.soft_state() != soft_state_) ready.soft_state = core_.soft_state();
  ready.hard_state.reset();
  const HardState hard = core_.hard_state();
  if (hard != hard_state_) ready.hard_state = hard;
  ready.must_sync =
      !ready.entries.empty() || hard.vote != hard_state_.vote || hard.term != hard_state_.term;
  if (core_.options().asynchronous_writes) {
    if (!ready.entries.empty() || ready.hard_state || ready.snapshot ||
        !core_.after_append.empty()) {
      ready.messages.push_back(storage_append(ready, std::exchange(core_.after_append, {})));
    }
    if (!ready.committed_entries.empty()) ready.messages.push_back(storage_apply(ready));
  } else {
    for (Message& message : core_.after_append) {
      auto& destination = message.to == core_.id() ? steps_on_advance_ : ready.messages;
      destination.push_back(std::move(message));
    }
    core_.after_append.clear();
  }
  accept(ready);
}

void Node::accept(const Ready& ready) {
  if (ready.soft_state) soft_state_ = *ready.soft_state;
  if (ready.hard_state) hard_state_ = *ready.hard_state;
  const uint64_t bytes = entries_bytes(ready.committed_entries);
  if (!core_.options().asynchronous_writes) {
    advancing_ = true;
    if (needs_storage_append_resp(ready)) steps_on_advance_.push_back(storage_append_resp(ready));
    if (!ready.committed_entries.empty()) {
      applied_on_advance_ = ready.committed_entries.back().index;
      applied_entry_bytes_ = bytes;
      applied_payload_bytes_ = payload_bytes(ready.committed_entries);
    }
  }
  core_.log().unstable().accept();
  if (!ready.committed_entries.empty()) {
    core_.log().accept_applying(ready.committed_entries.back().index, bytes, apply_unstable());
  }
}

void Node::advance() {
  BOOKSTORE_CHECK(!core_.options().asynchronous_writes,
                  "advance() must not be called with asynchronous writes");
  BOOKSTORE_CHECK(advancing_, "advance() called without ready()");
  advancing_ = false;
  for (Message& message : steps_on_advance_) core_.step(std::move(message));
  steps_on_advance_.clear();
  if (const Index applied = std::exchange(applied_on_advance_, 0)) {
    core_.applied_to(applied, applied_entry_bytes_, applied_payload_bytes_);
  }
}

Message Node::storage_append(const Ready& ready, std::vector<Message> responses) const {
  Message message{.type = MessageType::kStorageAppend, .from = core_.id(), .to = kAppendThread};
  if (ready.hard_state) {
    message.term = ready.hard_state->term;
    message.vote = ready.hard_state->vote;
    message.commit = ready.hard_state->commit;
  }
  message.entries = ready.entries;
  message.snapshot = ready.snapshot;
  message.responses = std::move(responses);
  // This response goes last, so that a leader handles its own acknowledgement while the entries are
  // still in the unstable log.
  if (needs_storage_append_resp(ready)) message.responses.push_back(storage_append_resp(ready));
  return message;
}

bool Node::needs_storage_append_resp(const Ready& ready) const {
  return !core_.log().unstable().empty() || ready.snapshot != nullptr;
}

// Builds the response to a storage append. It identifies the last entry of the log, not of this
// write, and carries the current term. A response from an earlier term is dropped, because an entry
// with the same index and term may have been overwritten and appended again in between (ABA
// problem).
Message Node::storage_append_resp(const Ready& ready) const {
  Message message{.type = MessageType::kStorageAppendResp,
                  .from = kAppendThread,
                  .to = core_.id(),
                  .term = core_.term()};
  if (!core_.log().unstable().empty()) {
    const EntryId last = core_.log().last_id();
    message.index = last.index;
    message.log_term = last.term;
  }
  message.snapshot = ready.snapshot;
  return message;
}

Message Node::storage_apply(const Ready& ready) const {
  Message response{.type = MessageType::kStorageApplyResp, .from = kApplyThread, .to = core_.id()};
  response.entries = ready.committed_entries;
  Message message{.type = MessageType::kStorageApply, .from = core_.id(), .to = kApplyThread};
  message.entries = ready.committed_entries;
  message.responses.push_back(std::move(response));
  return message;
}

}  // namespace bookstore::raft
