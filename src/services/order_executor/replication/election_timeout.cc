#include "order_executor/replication/election_timeout.h"

#include <algorithm>
#include <utility>

namespace bookstore::order_executor {

void ElectionTimeout::on_write(int ticks) {
  write_ticks_ = std::min({ticks, std::exchange(last_write_ticks_, ticks), kTicksMax});
}

int ElectionTimeout::update(const raft::Core& core) {
  const bool term_ended = std::exchange(term_, core.term()) != core.term();
  if (term_ended && !term_has_commit_)
    backoff_factor_ = std::min(2 * backoff_factor_, kBackoffFactorMax);
  term_has_commit_ = core.log().committed_id().term >= term_;
  if (term_has_commit_) backoff_factor_ = 1;
  const raft::NodeId vote = core.hard_state().vote;
  const bool voted_for_peer =
      core.role() == raft::Role::kFollower && vote != raft::kNoNode && vote != core.id();
  const bool leaderless = core.lead() == raft::kNoNode;
  const bool in_election =
      leaderless && !term_has_commit_ && (core.role() == raft::Role::kCandidate || voted_for_peer);
  // A member that has lost, has refused its vote or sends PreVotes has no result to wait for.
  if (leaderless && !in_election) return configured_ticks_;

  // A voter finishes its current write, and then syncs the two copies of its vote.
  constexpr int kWritesPerVote = 3;
  const bool waits_for_writes = in_election || core.transferee() != raft::kNoNode;
  const int ticks =
      configured_ticks_ * backoff_factor_ + (waits_for_writes ? kWritesPerVote * write_ticks_ : 0);
  return std::max(configured_ticks_, std::min(ticks, kTicksMax));
}

}  // namespace bookstore::order_executor
