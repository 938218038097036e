// Injects random faults into the cluster to find cases that the scenarios do not cover. A failure
// message includes the seed.
#include "base/random.h"
#include "gtest/gtest.h"
#include "tests/scenarios/raft/cluster.h"

namespace bookstore::raft_scenarios {
namespace {

constexpr size_t kNodes = 5;

class RandomFaultRun {
 public:
  explicit RandomFaultRun(uint64_t seed) : random_(seed), cluster_(seed) {
    raft::Options options{.election_ticks = 10,
                          .heartbeat_ticks = 1,
                          .asynchronous_writes = chance(2),
                          .max_append_bytes = chance(2) ? 64u : 1u << 20,
                          .max_inflight_messages = 1 + random_.below(8),
                          .check_quorum = chance(2),
                          .pre_vote = chance(2)};
    // Without CheckQuorum and PreVote, a node that missed its own removal can depose leaders
    // forever.
    can_recover_ = options.check_quorum || options.pre_vote;
    cluster_.report_snapshots();
    for (size_t i = 0; i < kNodes; ++i) cluster_.add(options, {{1, 2, 3}, {}, {}, {}, false});
  }

  // Runs random steps and faults. Cluster CHECKs safety as they run.
  void run_steps(int steps) {
    for (int i = 0; i < steps; ++i) one_fault_or_step();
  }

  // Heals all faults, then expects a leader to be elected and every member to catch up.
  void recover() {
    if (!can_recover_) return;
    cluster_.heal();
    for (raft::NodeId id = 1; id <= kNodes; ++id) {
      if (!cluster_.is_up(id)) cluster_.restart(id);
    }
    raft::NodeId leader = raft::kNoNode;
    for (int i = 0; i < 500; ++i) {
      for (raft::NodeId id = 1; id <= kNodes; ++id) cluster_.node(id).tick();
      cluster_.run();
      leader = cluster_.leader();
      if (i < 300 || leader == raft::kNoNode) continue;
      if (!proposed_ && cluster_.node(leader).propose("last") == raft::StepResult::kOk) {
        proposed_ = true;
      }
    }
    ASSERT_NE(leader, raft::kNoNode);
    ASSERT_TRUE(proposed_);
    const auto& expected = cluster_.at(leader).applied;
    ASSERT_FALSE(expected.empty());
    ASSERT_EQ(expected.back(), "last");
    const raft::Configuration& config = cluster_.node(leader).core().tracker().config();
    for (raft::NodeId id = 1; id <= kNodes; ++id) {
      if (!config.is_member(id)) continue;
      EXPECT_EQ(cluster_.at(id).applied, expected)
          << id << " is " << cluster_.node(leader).core().tracker().find(id)->to_string();
    }
  }

  uint64_t proposals() const { return next_proposal_; }

 private:
  bool chance(uint64_t one_in) { return random_.below(one_in) == 0; }

  void one_fault_or_step() {
    const raft::NodeId id = 1 + random_.below(kNodes);
    const uint64_t roll = random_.below(1000);
    if (!cluster_.is_up(id)) {
      if (roll < 100) cluster_.restart(id);
      return;
    }
    raft::Node& node = cluster_.node(id);
    if (roll < 350) {
      if (node.has_ready()) cluster_.process_ready(id);
    } else if (roll < 450) {
      cluster_.process_append(id);
    } else if (roll < 500) {
      cluster_.process_apply(id);
    } else if (roll < 800) {
      if (cluster_.in_flight() > 0) {
        cluster_.deliver(random_.below(cluster_.in_flight()), chance(20));
      }
    } else if (roll < 900) {
      node.tick();
    } else if (roll < 960) {
      (void)node.propose(std::to_string(++next_proposal_));
    } else if (roll < 970) {
      (void)node.propose_conf_change(random_change());
    } else {
      rare_fault(id, node);
    }
  }

  void rare_fault(raft::NodeId id, raft::Node& node) {
    const raft::NodeId other = 1 + random_.below(kNodes);
    switch (random_.below(9)) {
      case 0:
        return cluster_.crash(id, chance(2));
      case 1:
        return cluster_.cut_one_way(id, other);
      case 2:
        return cluster_.isolate(id);
      case 3:
      case 4:
        return cluster_.heal();
      case 5:
        return chance(5) ? cluster_.drop_in_flight() : cluster_.heal();
      case 6:
        return cluster_.compact(id, cluster_.at(id).applied_index);
      case 7:
        return node.transfer_leadership(other);
      default:
        chance(2) ? node.report_unreachable(other) : node.report_snapshot(other, chance(2));
    }
  }

  raft::ConfChange random_change() {
    raft::ConfChange change;
    change.transition = static_cast<raft::Transition>(random_.below(3));
    for (uint64_t n = random_.below(3); n > 0; --n) {
      change.changes.push_back(
          {static_cast<raft::ConfChangeKind>(random_.below(4)), 1 + random_.below(kNodes)});
    }
    return change;
  }

  base::SeededRandom random_;
  Cluster cluster_;
  uint64_t next_proposal_ = 0;
  bool can_recover_ = true;
  bool proposed_ = false;
};

TEST(Faults, ClusterStaysSafeAndRecoversUnderRandomFaults) {
  for (uint64_t seed = 1; seed <= 120; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RandomFaultRun run(seed);
    run.run_steps(8'000);
    run.recover();
    EXPECT_GT(run.proposals(), 10u);
    if (::testing::Test::HasFailure()) break;
  }
}

}  // namespace
}  // namespace bookstore::raft_scenarios
