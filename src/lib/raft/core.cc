#include "raft/core.h"

#include "base/check.h"

namespace bookstore::raft {
namespace {

Options validate_and_fill_defaults(Options options) {
  BOOKSTORE_CHECK(options.validation_error().empty(), options.validation_error());
  if (options.max_committed_bytes == 0) options.max_committed_bytes = options.max_append_bytes;
  if (options.max_uncommitted_bytes == 0) options.max_uncommitted_bytes = kNoLimit;
  return options;
}

bool has_explicit_term(MessageType type) {
  return type == MessageType::kVote || type == MessageType::kVoteResp ||
         type == MessageType::kPreVote || type == MessageType::kPreVoteResp;
}

}  // namespace

Core::Core(const Options& options, const Storage& storage, base::Random& random)
    : options_(validate_and_fill_defaults(options)),
      random_(random),
      log_(storage, options_.max_committed_bytes),
      tracker_(Inflights(options_.max_inflight_messages, options_.max_inflight_bytes)) {
  const Storage::InitialState start = storage.initial_state();
  switch_to_config(Changer(tracker_, log_.last_index()).restore(start.config));
  if (!start.hard_state.empty()) {
    // The stored commit index may be behind the snapshot, because a change of only the commit index
    // is not synced.
    log_.commit_to(start.hard_state.commit);
    term_ = start.hard_state.term;
    vote_ = start.hard_state.vote;
  }
  if (options_.lost_after.has_value()) log_repair_.emplace(*options_.lost_after, random_.next());
  if (options_.applied > 0) {
    log_.commit_to(options_.applied);  // Applied entries are committed.
    log_.applied_to(options_.applied, 0);
  }
  become_follower(term_, kNoNode);
}

// Queues a message. Votes and append responses, including those addressed to this node, go to
// after_append so that they are sent only once the state they acknowledge is durable.
void Core::send(Message&& message) {
  if (message.from == kNoNode) message.from = id();
  if (has_explicit_term(message.type)) {
    BOOKSTORE_CHECK(message.term != 0, "vote message has no term");
  } else {
    BOOKSTORE_CHECK(message.term == 0, "term must not be set by the caller: ", message.term);
    // Proposals and reads are forwarded to the leader of any term, and repair messages are
    // independent of terms, so these carry no term.
    const bool any_term =
        message.type == MessageType::kPropose || message.type == MessageType::kReadIndex ||
        message.type == MessageType::kRepair || message.type == MessageType::kRepairResp;
    if (!any_term) message.term = term_;
  }
  if (waits_for_append(message.type)) {
    after_append.push_back(std::move(message));
  } else {
    BOOKSTORE_CHECK(message.to != id(), "only votes and append responses may be self-addressed");
    messages.push_back(std::move(message));
  }
}

StepResult Core::step(Message&& message) {
  if (!handle_term(message)) return StepResult::kOk;
  switch (message.type) {
    case MessageType::kStorageAppendResp:
      handle_storage_append_resp(message);
      return StepResult::kOk;
    case MessageType::kStorageApplyResp:
      if (!message.entries.empty()) {
        applied_to(message.entries.back().index, entries_bytes(message.entries),
                   payload_bytes(message.entries));
      }
      return StepResult::kOk;
    case MessageType::kVote:
    case MessageType::kPreVote:
      handle_vote_request(message);
      return StepResult::kOk;
    case MessageType::kRepair:
      handle_repair_request(message);
      return StepResult::kOk;
    case MessageType::kRepairResp:
      handle_repair_resp(message);
      return StepResult::kOk;
    default:
      return step_role(message);
  }
}

// Handles the message's term (paper §5.1): a higher term makes this node a follower, and a lower
// term is rejected. Returns false if the message must not be processed further.
bool Core::handle_term(const Message& message) {
  if (message.term == 0 || message.term == term_) return true;
  if (message.term > term_) return handle_higher_term(message);
  handle_lower_term(message);
  return false;
}

bool Core::handle_higher_term(const Message& message) {
  const bool vote_request =
      message.type == MessageType::kVote || message.type == MessageType::kPreVote;
  // Ignore vote requests while the leader is active, so that a partitioned node cannot raise the
  // term (thesis §4.2.3).
  if (vote_request && !message.by_transfer && in_lease()) return false;
  if (message.type == MessageType::kPreVote) return true;  // A PreVote never changes the term.
  // A granted PreVote carries the proposed term, which has not started yet.
  if (message.type == MessageType::kPreVoteResp && !message.reject) return true;
  become_follower(message.term, is_from_leader(message.type) ? message.from : kNoNode);
  return true;
}

void Core::handle_lower_term(const Message& message) {
  switch (message.type) {
    case MessageType::kHeartbeat:
    case MessageType::kAppend:
      // The sender is a stale leader. With CheckQuorum or PreVote, this node's vote requests would
      // not raise the sender's term, so respond with the current term to make it step down.
      if (options_.check_quorum || options_.pre_vote) {
        send({.type = MessageType::kAppendResp, .to = message.from});
      }
      break;
    case MessageType::kPreVote:
      // Reject explicitly. Otherwise a node with a longer log and a lower term would retry forever
      // (etcd#8243).
      send({.type = MessageType::kPreVoteResp, .to = message.from, .term = term_, .reject = true});
      break;
    case MessageType::kStorageAppendResp:
      // The entries may have been overwritten since, so ignore them. A snapshot is committed state
      // and is valid in any term.
      if (message.snapshot != nullptr) applied_snapshot(message.snapshot->last_included.index);
      break;
    default:
      break;
  }
}

StepResult Core::step_role(Message& message) {
  switch (role_) {
    case Role::kFollower:
      return step_follower(message);
    case Role::kCandidate:
    case Role::kPreCandidate:
      return step_candidate(message);
    case Role::kLeader:
      return step_leader(message);
  }
  return StepResult::kOk;
}

void Core::reset(Term term) {
  BOOKSTORE_CHECK(term >= term_, "term ", term_, " cannot decrease to ", term);
  if (term != term_) {
    term_ = term;
    vote_ = kNoNode;
    if (is_repairing()) log_repair_->reset_for_new_term();
  }
  lead_ = kNoNode;
  transferee_ = kNoNode;
  election_elapsed_ = 0;
  heartbeat_elapsed_ = 0;
  reset_randomized_election_timeout();
  tracker_.restart(id(), log_.last_index());
  pending_conf_index_ = 0;
  uncommitted_bytes_ = 0;
  reads_.clear();
  deferred_reads_.clear();
}

void Core::reset_randomized_election_timeout() {
  const auto spread = random_.below(static_cast<uint64_t>(options_.election_ticks));
  election_timeout_ = options_.election_ticks + static_cast<int>(spread);
}

void Core::become_follower(Term term, NodeId lead) {
  reset(term);
  lead_ = lead;
  role_ = Role::kFollower;
}

// Starts the PreVote phase, which changes neither the term nor the vote (thesis §9.6).
void Core::become_pre_candidate() {
  BOOKSTORE_CHECK(role_ != Role::kLeader, "term ", term_);
  tracker_.reset_votes();
  lead_ = kNoNode;
  role_ = Role::kPreCandidate;
}

void Core::become_candidate() {
  BOOKSTORE_CHECK(role_ != Role::kLeader, "term ", term_);
  reset(term_ + 1);
  vote_ = id();
  role_ = Role::kCandidate;
}

void Core::become_leader() {
  BOOKSTORE_CHECK(role_ == Role::kCandidate, "term ", term_);
  reset(term_);
  lead_ = id();
  role_ = Role::kLeader;
  Progress* self = tracker_.find(id());
  BOOKSTORE_CHECK(self != nullptr, "elected leader is not in the configuration");
  self->become_replicate();
  self->recently_active = true;
  // Any entry in the log may be a configuration change, so accept no new change until all of them
  // are applied.
  pending_conf_index_ = log_.last_index();
  std::vector<Entry> no_op(1);  // The no-op entry commits entries of earlier terms (paper §8).
  const bool appended = append_as_leader(no_op);
  BOOKSTORE_CHECK(appended, "the leader's no-op entry was dropped");
}

}  // namespace bookstore::raft
