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

// Whether the members' states are the same: their logs are, and the machine is a pure function, so
// a difference is a bug or a broken memory. The leader asks for the hash of the state after one
// entry, the last that it has applied itself; everybody answers on reaching it. Question and
// answers go with the letters that are sent anyway, and each tells all that it has heard: so each
// judges for itself, the leader too. What more than half of the voters have is right. A value.
class StateCheck {
 public:
  struct Question {
    uint64_t term = 0;   // of the leader that asks
    uint64_t index = 0;  // the entry; 0: nobody has asked yet
    std::map<raft::NodeId, uint64_t> answers;
  };
  struct Difference {
    raft::NodeId member = raft::kNobody;
    uint64_t index = 0, hash = 0;
    uint64_t right = 0;      // the majority's
    bool undecided = false;  // the voters differ, and none has a majority on its side
  };

  explicit StateCheck(raft::NodeId self) : self_(self) {}

  void ask(uint64_t term, uint64_t index);
  void hear(const Question& theirs);
  // The state after that entry; has to be told when the question is about it.
  void answer(uint64_t hash) { question_.answers[self_] = hash; }

  const Question& question() const { return question_; }
  bool answered() const { return question_.answers.contains(self_); }
  // Who has another state than the majority of these voters; a learner may, too.
  std::vector<Difference> judge(const std::vector<raft::NodeId>& voters) const;

 private:
  const raft::NodeId self_;
  Question question_;
};

// For people.
std::string describe(const StateCheck::Difference& difference);

// A member whose state is wrong writes that down before its process ends. Its next start gives up
// what it has, log and snapshots, and takes the leader's; they are kept beside, as after damage.
absl::Status mark_state_as_wrong(Disk& disk, const std::string& why);
// What mark_state_as_wrong() was told; empty: the state is not known to be wrong.
absl::StatusOr<std::string> give_up_wrong_state(Disk& disk);

}  // namespace bookstore::order_executor
