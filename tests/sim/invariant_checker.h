#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "order_executor/replication/raft_driver.h"
#include "tests/sim/durable_model.h"

namespace bookstore::sim {

// Checks the Raft safety invariants during a Simulation. It observes every step, message and write
// of all nodes and keeps the history across their restarts. Not thread-safe.
class Judge {
 public:
  // Returns the first violation, or an empty string if there is none.
  const std::string& verdict() const { return verdict_; }
  // Records a violation, unless one is already recorded.
  void violated(const std::string& what) {
    if (verdict_.empty()) verdict_ = what;
  }

  using Models = std::map<raft::NodeId, DurableModel>;
  // Checks terms, roles, the commit index and the committed entries after each step of a node.
  void after_step(const order_executor::Member& member, const Models& models);
  // Called before a node sends a message. Checks that a vote or an acknowledgement is durable and
  // that the node does not vote twice in a term.
  void on_send(const raft::Core& from, const order_executor::Member::Letter& letter,
               const DurableModel& model);
  // Called when a write becomes durable. Checks Log Matching, by induction over single entries, and
  // that entries acknowledged to the current leader are not truncated.
  void on_durable(raft::NodeId node, const order_executor::GroupLog::Write& write,
                  const DurableModel& before, const DurableModel& after);
  // Called when log repair ends. Checks that the node has every committed entry that it had before.
  void on_repaired(raft::NodeId node, const DurableModel& before, const DurableModel& now);
  // Checks that all nodes have the same state hash after entry `index`.
  void on_applied(raft::NodeId node, raft::Index index, uint64_t state_hash);
  // Called when a process stops, because its volatile state may regress after a restart.
  void forget_life(raft::NodeId node) { lives_.erase(node); }

  // Linearizability: a read must observe at least the min_read_index() at which it started.
  void on_acknowledged(raft::Index index) { acknowledged_ = std::max(acknowledged_, index); }
  raft::Index must_see() const { return acknowledged_; }
  void on_read(raft::NodeId node, raft::Index must_see, raft::Index saw);

  raft::Index committed() const { return committed_.size(); }
  raft::Index acknowledged() const { return acknowledged_; }
  uint64_t elections() const { return leaders_.size(); }

 private:
  // The last observed volatile state of a running node.
  struct Life {
    raft::Term term = 0;
    raft::Index committed = 0;
    raft::Index applied = 0;
    raft::Role role = raft::Role::kFollower;
    raft::Term role_term = 0;
    raft::JointVoters voters;  // Before the current step.
  };
  void judge_member(const order_executor::Member& member, const Models& models);
  void judge_leader(const raft::Core& core, const Life& life);
  void judge_votes(const raft::Core& core, const Life& life);
  void on_vote(const raft::Core& voter, const raft::Message& vote, const DurableModel& model);
  void judge_entry(const raft::Entry& entry, raft::Term term_before);
  void judge_commit(const raft::Core& core, Life& life, const Models& models);
  void judge_quorum(const raft::Core& core, const Life& life, raft::EntryId committed,
                    const Models& models);

  std::string verdict_;
  std::map<raft::NodeId, Life> lives_;
  std::map<raft::Term, raft::NodeId> leaders_;
  std::map<std::pair<raft::Term, raft::NodeId>, raft::NodeId> votes_;  // By term and voter.
  // Each node's highest acknowledgement in its latest term.
  std::map<raft::NodeId, raft::EntryId> acknowledgements_;
  std::vector<raft::Term> committed_;  // The term of each committed entry, from index 1.
  std::vector<raft::Term> committed_in_;  // The term of the leader that committed each entry.
  struct Written {
    uint64_t hash;
    raft::Term term_before;
  };
  std::map<std::pair<raft::Index, raft::Term>, Written> written_;
  std::unordered_map<raft::Index, uint64_t> states_;
  raft::Index acknowledged_ = 0;
};

}  // namespace bookstore::sim
