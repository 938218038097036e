#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "order_executor/storage/disk.h"
#include "raft/types.h"

namespace bookstore::order_executor {

// Detects members whose state has diverged; used by Replica. The logs are identical and the state
// machine is deterministic, so a mismatch indicates a bug or faulty memory. The leader starts a
// round for its last applied index, and each member records its state hash on reaching that index.
// Rounds and hashes are piggybacked on Raft messages, and the leader forwards all hashes, so every
// member evaluates the round independently. The hash of a majority of the voters is taken as
// correct. Not thread-safe.
class StateCheck {
 public:
  struct Question {
    uint64_t term = 0;  // term of the leader that started the round
    uint64_t index = 0;  // log index to compare at; 0 before the first round
    std::map<raft::NodeId, uint64_t> answers;
  };
  struct Difference {
    raft::NodeId member = raft::kNobody;
    uint64_t index = 0, hash = 0;
    uint64_t right = 0;  // 0 if undecided
    bool undecided = false;  // the voters disagree and no hash has a majority
  };

  explicit StateCheck(raft::NodeId self) : self_(self) {}

  // Starts a new round. Leader only.
  void ask(uint64_t term, uint64_t index);
  // Merges a peer's round: ignores an older one, adopts a newer one, and never overwrites this
  // member's own hash.
  void hear(const Question& theirs);
  // Records this member's state hash at the round's index.
  void answer(uint64_t hash) { question_.answers[self_] = hash; }

  const Question& question() const { return question_; }
  bool answered() const { return question_.answers.contains(self_); }
  // Returns the members, including learners, whose hash differs from that of a majority of
  // `voters`. If all voters have reported and no hash has a majority, returns every member as
  // undecided.
  std::vector<Difference> judge(const std::vector<raft::NodeId>& voters) const;

 private:
  const raft::NodeId self_;
  Question question_;
};

// Returns a message for the operator.
std::string describe(const StateCheck::Difference& difference);

// Durably records that this member's state has diverged. Call before the process exits. The next
// start sets the log and snapshots aside, as after corruption, and recovers from the leader.
absl::Status mark_state_as_wrong(Disk& disk, const std::string& why);
// If the state is marked as diverged, sets the snapshots aside, removes the marker and returns the
// recorded reason. Otherwise returns an empty string.
absl::StatusOr<std::string> give_up_wrong_state(Disk& disk);

}  // namespace bookstore::order_executor
