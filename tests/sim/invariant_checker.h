#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "order_executor/replication/raft_driver.h"
#include "tests/sim/durable_model.h"

namespace bookstore::sim {

// What the group has promised so far, and whether a step has broken it. It sees everything, and it
// never forgets what a node does.
class Judge {
 public:
  // The first broken property; empty while all hold.
  const std::string& verdict() const { return verdict_; }
  void violated(const std::string& what) {
    if (verdict_.empty()) verdict_ = what;
  }

  using Models = std::map<raft::NodeId, DurableModel>;
  // After each step of a node: terms and roles, commit, and what is committed.
  void after_step(const order_executor::Member& member, const Models& models);
  // Before `letter` leaves a node: what it promises is durable, and contradicts no earlier promise.
  void on_send(const raft::Core& from, const order_executor::Member::Letter& letter,
               const DurableModel& model);
  // Entries became durable: Log Matching, as an induction over single entries; and what a leader
  // counts on stays.
  void on_durable(raft::NodeId node, const order_executor::GroupLog::Write& write,
                  const DurableModel& before, const DurableModel& after);
  // A member takes part again: it has every committed entry that it once had.
  void on_repaired(raft::NodeId node, const DurableModel& before, const DurableModel& now);
  void on_applied(raft::NodeId node, raft::Index index, uint64_t state_hash);
  // A process ended: what it only knew in memory may fall back.
  void forget_life(raft::NodeId node) { lives_.erase(node); }

  // Clients. A read that begins now has to see everything up to the returned entry.
  void on_acknowledged(raft::Index index) { acknowledged_ = std::max(acknowledged_, index); }
  raft::Index must_see() const { return acknowledged_; }
  void on_read(raft::NodeId node, raft::Index must_see, raft::Index saw);

  raft::Index committed() const { return committed_.size(); }
  raft::Index acknowledged() const { return acknowledged_; }
  uint64_t elections() const { return leaders_.size(); }

 private:
  struct Life {
    raft::Term term = 0;
    raft::Index committed = 0;
    raft::Index applied = 0;
    raft::Role role = raft::Role::kFollower;
    raft::Term role_term = 0;
    raft::JointVoters voters;  // before the step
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
  std::map<std::pair<raft::Term, raft::NodeId>, raft::NodeId> votes_;  // by term and voter
  std::map<raft::NodeId, raft::EntryId> acknowledgements_;             // the last of each, by term
  std::vector<raft::Term> committed_;                                  // terms, from entry 1 on
  std::vector<raft::Term> committed_in_;  // the term of the leader that committed it
  struct Written {
    uint64_t hash;
    raft::Term term_before;
  };
  std::map<std::pair<raft::Index, raft::Term>, Written> written_;
  std::unordered_map<raft::Index, uint64_t> states_;
  raft::Index acknowledged_ = 0;
};

}  // namespace bookstore::sim
