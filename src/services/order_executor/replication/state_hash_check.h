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
class StateHashCheck {
 public:
  struct Round {
    uint64_t term = 0;   // term of the leader that started the round
    uint64_t index = 0;  // log index to compare at; 0 before the first round
    std::map<raft::NodeId, uint64_t> hashes;
  };
  struct Mismatch {
    raft::NodeId member = raft::kNoNode;
    uint64_t index = 0, hash = 0;
    uint64_t majority_hash = 0;  // 0 if undecided
    bool undecided = false;      // the voters disagree and no hash has a majority
  };

  explicit StateHashCheck(raft::NodeId self) : self_(self) {}

  // Starts a new round. Leader only.
  void start_round(uint64_t term, uint64_t index);
  // Merges a peer's round: ignores an older one, adopts a newer one, and never overwrites this
  // member's own hash.
  void merge(const Round& theirs);
  // Records this member's state hash at the round's index.
  void record_hash(uint64_t hash) { round_.hashes[self_] = hash; }

  const Round& round() const { return round_; }
  bool has_own_hash() const { return round_.hashes.contains(self_); }
  // Returns the members, including learners, whose hash differs from that of a majority of
  // `voters`. If all voters have reported and no hash has a majority, returns every member as
  // undecided.
  std::vector<Mismatch> find_mismatches(const std::vector<raft::NodeId>& voters) const;

 private:
  const raft::NodeId self_;
  Round round_;
};

// Returns a message for the operator.
std::string describe(const StateHashCheck::Mismatch& mismatch);

// Durably records that this member's state has diverged. Call before the process exits. The next
// start quarantines the log and snapshots, as after corruption, and recovers from the leader.
absl::Status mark_state_diverged(Disk& disk, const std::string& reason);
// If the state is marked as diverged, renames the snapshots to `*.damaged`, removes the marker and
// returns the recorded reason. Otherwise returns an empty string. Errors are those of the disk.
absl::StatusOr<std::string> discard_diverged_state(Disk& disk);

}  // namespace bookstore::order_executor
