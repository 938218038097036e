// Leader election (paper §5.2, §5.4.1), leader stickiness and CheckQuorum (thesis §4.2.3, §6.2),
// PreVote (thesis §9.6) and leader transfer (thesis §3.10).
#include "base/check.h"
#include "raft/core.h"

namespace bookstore::raft {

void Core::tick() {
  role_ == Role::kLeader ? tick_leader() : tick_follower();
}

void Core::set_election_ticks(int ticks) {
  if (ticks == options_.election_ticks) return;
  BOOKSTORE_CHECK(ticks > options_.heartbeat_ticks && options_.read_mode != ReadMode::kLease,
                  ticks);
  options_.election_ticks = ticks;
  reset_randomized_election_timeout();
}

void Core::tick_follower() {
  ++election_elapsed_;
  if (!(is_repairing() || promotable()) || election_elapsed_ < election_timeout_) return;
  election_elapsed_ = 0;
  is_repairing() ? broadcast_repair_request() : campaign();
}

void Core::tick_leader() {
  ++heartbeat_elapsed_;
  ++election_elapsed_;
  if (election_elapsed_ >= options_.election_ticks) {
    election_elapsed_ = 0;
    if (options_.check_quorum) check_quorum();
    // Abort a leader transfer that did not finish within an election timeout.
    if (role_ == Role::kLeader) transferee_ = kNoNode;
  }
  if (role_ != Role::kLeader || heartbeat_elapsed_ < options_.heartbeat_ticks) return;
  heartbeat_elapsed_ = 0;
  broadcast_heartbeat(reads_.newest_round());
}

// Steps down unless a quorum has responded within the last election timeout.
void Core::check_quorum() {
  if (!tracker_.quorum_active()) become_follower(term_, kNoNode);
  for (auto& [peer, progress] : tracker_.progress()) {
    if (peer != id()) progress.recently_active = false;
  }
}

void Core::campaign() {
  maybe_campaign(options_.pre_vote ? Election::kPreVote : Election::kVote);
}

bool Core::promotable() const {
  const Progress* self = tracker_.find(id());
  if (is_repairing()) return false;
  return self != nullptr && !self->is_learner && log_.unstable().snapshot() == nullptr;
}

void Core::maybe_campaign(Election election) {
  if (role_ == Role::kLeader || !promotable()) return;
  // With a committed but unapplied change, votes would be counted in the old configuration.
  if (log_.has_unapplied_conf_change()) return;
  start_election(election);
}

void Core::start_election(Election election) {
  const bool is_pre_vote = election == Election::kPreVote;
  is_pre_vote ? become_pre_candidate() : become_candidate();
  const Term term = is_pre_vote ? term_ + 1 : term_;
  const EntryId last = log_.last_id();
  for (const NodeId voter : tracker_.config().voters.all()) {
    if (voter == id()) {
      // The node's own vote, like any other, counts only once it is durable.
      send({.type = is_pre_vote ? MessageType::kPreVoteResp : MessageType::kVoteResp,
            .to = voter,
            .term = term});
      continue;
    }
    send({.type = is_pre_vote ? MessageType::kPreVote : MessageType::kVote,
          .to = voter,
          .term = term,
          .log_term = last.term,
          .index = last.index,
          .by_transfer = election == Election::kTransfer,
          .known_commit = log_.committed_id()});
  }
}

bool Core::in_lease() const {
  return options_.check_quorum && lead_ != kNoNode && election_elapsed_ < options_.election_ticks;
}

// Advances the commit index from a vote request or response. Without a leader, this is the only way
// to learn that a configuration change is committed. An election in the old configuration may need
// members that are down, or that reject this node because they hold entries that were never
// committed (etcd#12359).
void Core::commit_from_vote_message(const Message& message) {
  if (role_ == Role::kLeader || !log_.contains(message.known_commit)) return;
  // An entry that was committed in a later term may conflict with the log of this term's leader,
  // which would look like an inconsistent log. So enter the sender's term first. A PreVote carries
  // that term plus one, and a granted PreVote does not reveal it.
  if (message.type == MessageType::kPreVoteResp && !message.reject) return;
  if (message.known_commit.index > log_.committed() && message.term > term_ + 1) {
    become_follower(message.term - 1, kNoNode);
  }
  log_.commit_to(message.known_commit.index);
  // Abandon the election, because its votes belong to a superseded configuration.
  if (role_ != Role::kFollower && log_.has_unapplied_conf_change()) {
    become_follower(term_, kNoNode);
  }
}

// Learners vote too. A learner may have been promoted without having applied the change yet, and no
// leader might be electable without its vote.
void Core::handle_vote_request(const Message& message) {
  const bool is_pre_vote = message.type == MessageType::kPreVote;
  const bool can_vote = vote_ == message.from || (vote_ == kNoNode && lead_ == kNoNode) ||
                        (is_pre_vote && message.term > term_);
  const bool up_to_date = log_.is_up_to_date({message.log_term, message.index});
  // During log repair, this node may have acknowledged entries that its log no longer holds.
  const bool granted = can_vote && up_to_date && !is_repairing();
  commit_from_vote_message(message);
  // A rejection must carry a term, and there is none before the first election, so drop the
  // request.
  if (!granted && term_ == 0) return;
  // A grant carries the requested term; a rejection carries this node's term.
  send({.type = is_pre_vote ? MessageType::kPreVoteResp : MessageType::kVoteResp,
        .to = message.from,
        .term = granted ? message.term : term_,
        .reject = !granted,
        .known_commit = log_.committed_id()});
  if (!granted || is_pre_vote) return;
  election_elapsed_ = 0;
  vote_ = message.from;
}

StepResult Core::step_candidate(Message& message) {
  switch (message.type) {
    case MessageType::kPropose:
      return StepResult::kProposalDropped;
    case MessageType::kReadIndex:
      return StepResult::kReadDropped;
    case MessageType::kAppend:
    case MessageType::kHeartbeat:
    case MessageType::kSnapshot:
      // Another node won the election for this term (paper §5.2).
      become_follower(message.term, message.from);
      return step_follower(message);
    case MessageType::kVoteResp:
      if (role_ == Role::kCandidate) handle_vote_resp(message);
      return StepResult::kOk;
    case MessageType::kPreVoteResp:
      if (role_ == Role::kPreCandidate) handle_vote_resp(message);
      return StepResult::kOk;
    default:
      return StepResult::kOk;
  }
}

void Core::handle_vote_resp(const Message& message) {
  commit_from_vote_message(message);
  if (role_ == Role::kFollower) return;
  tracker_.record_vote(message.from, !message.reject);
  switch (tracker_.tally()) {
    case VoteResult::kPending:
      break;
    case VoteResult::kLost:
      become_follower(term_, kNoNode);
      break;
    case VoteResult::kWon:
      if (role_ == Role::kPreCandidate) {
        start_election(Election::kVote);
      } else if (tracker_.has_vote_of(id())) {
        // Wait for the node's own vote to be durable, even if a quorum of peers has responded.
        // Otherwise it could lead, crash, restart without a record of this term, win the same term
        // again and write different entries in it.
        become_leader();
        broadcast_append();
      }
  }
}

}  // namespace bookstore::raft
