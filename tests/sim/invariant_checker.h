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
class InvariantChecker {
 public:
  // Returns the first violation, or an empty string if there is none.
  const std::string& violation() const { return violation_; }
  // Records a violation, unless one is already recorded.
  void report_violation(const std::string& violation) {
    if (violation_.empty()) violation_ = violation;
  }

  using Models = std::map<raft::NodeId, DurableModel>;
  // Checks terms, roles, the commit index and the committed entries after each step of a node.
  void after_step(const order_executor::RaftDriver& driver, const Models& models);
  // Called before a node sends a message. Checks that a vote or an acknowledgement is durable and
  // that the node does not vote twice in a term.
  void on_send(const raft::Core& from, const order_executor::RaftDriver::PeerMessage& peer_message,
               const DurableModel& model);
  // Called when a write becomes durable. Checks Log Matching, by induction over single entries, and
  // that entries acknowledged to the current leader are not truncated.
  void on_durable(raft::NodeId node, const order_executor::RaftStorage::Write& write,
                  const DurableModel& before, const DurableModel& after);
  // Called when log repair ends. Checks that the node has every committed entry that it had before.
  void on_repaired(raft::NodeId node, const DurableModel& before, const DurableModel& now);
  // Checks that all nodes have the same state hash after entry `index`.
  void on_applied(raft::NodeId node, raft::Index index, uint64_t state_hash);
  // Called when a process stops, because its volatile state may regress after a restart.
  void end_incarnation(raft::NodeId node) { incarnations_.erase(node); }

  // Linearizability: a read must observe at least the min_read_index() at which it started.
  void on_acknowledged(raft::Index index) { acknowledged_ = std::max(acknowledged_, index); }
  raft::Index min_read_index() const { return acknowledged_; }
  void on_read(raft::NodeId node, raft::Index min_read_index, raft::Index read_index);

  raft::Index committed() const { return committed_.size(); }
  raft::Index acknowledged() const { return acknowledged_; }
  uint64_t elections() const { return leaders_.size(); }

 private:
  // The last observed volatile state of a running node.
  struct Incarnation {
    raft::Term term = 0;
    raft::Index committed = 0;
    raft::Index applied = 0;
    raft::Role role = raft::Role::kFollower;
    raft::Term role_term = 0;
    raft::JointVoters voters;  // Before the current step.
  };
  void check_node(const order_executor::RaftDriver& driver, const Models& models);
  void check_leader(const raft::Core& core, const Incarnation& incarnation);
  void check_votes(const raft::Core& core, const Incarnation& incarnation);
  void on_vote(const raft::Core& voter, const raft::Message& vote, const DurableModel& model);
  void check_entry(const raft::Entry& entry, raft::Term term_before);
  void check_commit(const raft::Core& core, Incarnation& incarnation, const Models& models);
  void check_quorum(const raft::Core& core, const Incarnation& incarnation, raft::EntryId committed,
                    const Models& models);

  std::string violation_;
  std::map<raft::NodeId, Incarnation> incarnations_;
  std::map<raft::Term, raft::NodeId> leaders_;
  std::map<std::pair<raft::Term, raft::NodeId>, raft::NodeId> votes_;  // By term and voter.
  // Each node's highest acknowledgement in its latest term.
  std::map<raft::NodeId, raft::EntryId> acknowledgements_;
  std::vector<raft::Term> committed_;     // The term of each committed entry, from index 1.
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
