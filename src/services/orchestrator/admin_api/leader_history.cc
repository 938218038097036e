#include "orchestrator/admin_api/leader_history.h"

namespace bookstore::orchestrator {

void LeaderHistory::record(const std::vector<executor_client::MemberStatus>& members) {
  const base::WallMs now_ms = clock_.wall_ms();
  const contracts::executor::StatusReply* const status = executor_client::leader_of(members);
  if (status == nullptr) return;
  const uint64_t leader = status->member(), term = status->term();
  const std::lock_guard lock(mutex_);
  if (leader == 0 || term < term_) return;
  if (term > term_) {
    changes_.push_back({.at_ms = now_ms,
                        .leader = leader,
                        .term = term,
                        .previous_leader = leader_,
                        .leaderless_ms = leader_ == 0 ? 0 : now_ms - last_seen_ms_});
    if (changes_.size() > kChangesMax) changes_.pop_front();
  }
  leader_ = leader;
  term_ = term;
  last_seen_ms_ = now_ms;
  last_seen_steady_ms_ = clock_.steady_ms();
}

base::DurationMs LeaderHistory::since_last_seen_ms() const {
  const std::lock_guard lock(mutex_);
  return clock_.steady_ms() - last_seen_steady_ms_;
}

std::vector<LeaderHistory::Change> LeaderHistory::last_hour() const {
  const base::WallMs now_ms = clock_.wall_ms();
  const std::lock_guard lock(mutex_);
  std::vector<Change> changes;
  for (const Change& change : changes_) {
    if (change.at_ms > now_ms - kRetentionMs) changes.push_back(change);
  }
  return changes;
}

}  // namespace bookstore::orchestrator
