#include "raft/tracker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::raft {

void Inflights::add(Index last, uint64_t bytes) {
  BOOKSTORE_CHECK(!full(), messages_.size(), " messages, ", bytes_, " bytes in flight");
  BOOKSTORE_CHECK(messages_.empty() || messages_.back().last < last, messages_.back().last,
                  " is already in flight; cannot add ", last);
  messages_.push_back({last, bytes});
  bytes_ += bytes;
}

void Inflights::free_up_to(Index index) {
  while (!messages_.empty() && messages_.front().last <= index) {
    bytes_ -= messages_.front().bytes;
    messages_.pop_front();
  }
  BOOKSTORE_CHECK(!messages_.empty() || bytes_ == 0, bytes_,
                  " bytes are counted but the window is empty");
}

void Inflights::clear() {
  messages_.clear();
  bytes_ = 0;
}

const char* to_string(ProgressState state) {
  switch (state) {
    case ProgressState::kProbe:
      return "StateProbe";
    case ProgressState::kReplicate:
      return "StateReplicate";
    case ProgressState::kSnapshot:
      return "StateSnapshot";
  }
  return "State(?)";
}

Progress::Progress(Index match, Index next, const Inflights& window, bool learner)
    : is_learner(learner), match_(match), next_(next), inflights_(window) {
  check();
}

void Progress::check() const {
  BOOKSTORE_CHECK(match_ < next_, "match ", match_, ", next ", next_);
}

void Progress::enter(ProgressState state) {
  state_ = state;
  append_paused_ = false;
  pending_snapshot_ = 0;
  inflights_.clear();
}

void Progress::become_probe() {
  // Assume that a snapshot arrived unless it was reported as failed.
  const Index snapshot = state_ == ProgressState::kSnapshot ? pending_snapshot_ : 0;
  enter(ProgressState::kProbe);
  next_ = std::max(match_, snapshot) + 1;
  sent_commit_ = std::min(sent_commit_, next_ - 1);
  check();
}

void Progress::become_replicate() {
  enter(ProgressState::kReplicate);
  next_ = match_ + 1;
  check();
}

void Progress::become_snapshot(Index snapshot) {
  enter(ProgressState::kSnapshot);
  pending_snapshot_ = snapshot;
  next_ = snapshot + 1;
  sent_commit_ = snapshot;
  check();
}

void Progress::sent_entries(size_t entry_count, uint64_t bytes) {
  BOOKSTORE_CHECK(state_ != ProgressState::kSnapshot, to_string());
  if (state_ == ProgressState::kProbe) {
    if (entry_count > 0) append_paused_ = true;
    return;
  }
  if (entry_count > 0) {
    next_ += entry_count;
    inflights_.add(next_ - 1, bytes);
  }
  // The window is full if this message filled it, or if it was an empty append sent to detect lost
  // messages.
  append_paused_ = inflights_.full();
}

bool Progress::can_bump_commit(Index commit) const {
  return commit > sent_commit_ && sent_commit_ < next_ - 1;
}

bool Progress::update(Index index) {
  if (index <= match_) return false;
  match_ = index;
  next_ = std::max(next_, index + 1);
  append_paused_ = false;
  check();
  return true;
}

bool Progress::decrease(Index rejected, Index hint) {
  if (state_ == ProgressState::kReplicate) {
    if (rejected <= match_) return false;
    next_ = match_ + 1;
  } else {
    // Only one probe is in flight, so a rejection of any other index is stale. A rejection at or
    // below match_ is ignored too: a follower that lost entries sends a repair request instead
    // (raft/log_repair.h).
    if (next_ - 1 != rejected || rejected <= match_) return false;
    next_ = std::max(std::min(rejected, hint + 1), match_ + 1);
    append_paused_ = false;
  }
  sent_commit_ = std::min(sent_commit_, next_ - 1);
  check();
  return true;
}

void Progress::reset_for_repair(Index hint) {
  match_ = 0;
  enter(ProgressState::kProbe);
  next_ = hint + 1;
  sent_commit_ = 0;
  check();
}

std::string Progress::to_string() const {
  std::string text = absl::StrCat(raft::to_string(state_), " match=", match_, " next=", next_);
  if (is_learner) text += " learner";
  if (paused()) text += " paused";
  if (pending_snapshot_ > 0) absl::StrAppend(&text, " pendingSnap=", pending_snapshot_);
  if (!recently_active) text += " inactive";
  if (inflights_.count() > 0) {
    absl::StrAppend(&text, " inflight=", inflights_.count(), inflights_.full() ? "[full]" : "");
  }
  return text;
}

std::string to_string(const ProgressMap& progress) {
  std::string text;
  for (const auto& [id, member] : progress) {
    absl::StrAppend(&text, id, ": ", member.to_string(), "\n");
  }
  return text;
}

Progress* Tracker::find(NodeId id) {
  const auto found = progress_.find(id);
  return found == progress_.end() ? nullptr : &found->second;
}

const Progress* Tracker::find(NodeId id) const {
  const auto found = progress_.find(id);
  return found == progress_.end() ? nullptr : &found->second;
}

void Tracker::install(Configuration config, ProgressMap progress) {
  config.check();
  for (const auto& [id, member] : progress) {
    BOOKSTORE_CHECK(config.is_member(id), id, " is not a member of ", config.to_string());
    BOOKSTORE_CHECK(member.is_learner == config.learners.contains(id), id, ": ", member.to_string(),
                    " in ", config.to_string());
  }
  BOOKSTORE_CHECK(progress.size() == config.voters.all().size() + config.learners.size(),
                  "a member has no progress in ", config.to_string());
  config_ = std::move(config);
  progress_ = std::move(progress);
}

void Tracker::restart(NodeId self, Index last) {
  reset_votes();
  for (auto& [id, member] : progress_) {
    member = make_progress(id == self ? last : 0, last + 1, member.is_learner);
  }
}

Index Tracker::committed() const {
  return committed_index(config_.voters, [this](NodeId id) -> std::optional<Index> {
    const Progress* member = find(id);
    return member == nullptr ? std::nullopt : std::optional(member->match());
  });
}

bool Tracker::quorum_active() const {
  const auto active = [this](NodeId id) -> std::optional<bool> {
    const Progress* member = find(id);
    return member == nullptr ? std::nullopt : std::optional(member->recently_active);
  };
  return vote_result(config_.voters, active) == VoteResult::kWon;
}

VoteResult Tracker::tally() const {
  return vote_result(config_.voters, [this](NodeId id) -> std::optional<bool> {
    const auto found = votes_.find(id);
    return found == votes_.end() ? std::nullopt : std::optional(found->second);
  });
}

}  // namespace bookstore::raft
