// Runs a small number of seeds in the fast suite and checks that the simulator is deterministic. A
// failure message contains the command that replays the seed.
#include <gtest/gtest.h>

#include "tests/sim/runner.h"

namespace bookstore::sim {
namespace {

std::string describe_failures(const Plan& plan, const Report& report) {
  std::string text;
  for (const Failure& failure : report.failures) {
    text += "seed " + std::to_string(failure.seed) + ": " + failure.violation +
            "\n  replay: " + replay_command(plan, failure.seed) + "\n";
  }
  return text;
}

TEST(Simulation, InvariantsHoldForThreeHundredSeeds) {
  const Plan plan{.first_seed = 1, .seeds = 300, .minutes = 0.5, .jobs = 2};
  const Report report = run_seeds(plan);
  EXPECT_EQ(report.seeds, 300u);
  EXPECT_TRUE(report.failures.empty()) << describe_failures(plan, report);
  // Guard against a vacuous pass: an idle simulation would also satisfy every invariant.
  EXPECT_GT(report.sum.committed, 10'000u);
  EXPECT_GT(report.sum.elections, 300u);
  EXPECT_GT(report.sum.repairs, 5u);
  EXPECT_GT(report.sum.snapshots, 20u);
  EXPECT_LT(report.halted, 30u);
  for (int i = 0; i < kFaults; ++i) {
    EXPECT_GT(report.sum.faults[i], 0u) << name_of(static_cast<Fault>(i));
  }
}

// This seed replicates 17 entries per second, and has a backlog of 2,000 when the faults end.
TEST(Simulation, RecoversFromBacklogAtOneEntryPerRoundTrip) {
  Outcome outcome;
  (void)run_one(Workload::kRaft, 153'742'397, 2, nullptr, &outcome);
  EXPECT_EQ(outcome.violation, "");
  EXPECT_FALSE(outcome.halted);
  EXPECT_GT(outcome.committed, 2'900u);
}

TEST(ShopSimulation, ExecutesAcceptedOrdersOnceUnderFaults) {
  const Plan plan{.workload = Workload::kShop, .seeds = 60, .minutes = 0.5, .twice = 5, .jobs = 2};
  const Report report = run_seeds(plan);
  EXPECT_TRUE(report.failures.empty()) << describe_failures(plan, report);
  EXPECT_GT(report.sum.acknowledged, 5'000u);
  EXPECT_GT(report.sum.elections, 150u);
  EXPECT_GT(report.sum.restarts, 80u);
  EXPECT_GT(report.sum.replaced_logs, 5u);
  EXPECT_GT(report.sum.recovered, 0u);
  const std::vector<const char*> faults = fault_names(Workload::kShop);
  for (size_t i = 0; i < faults.size(); ++i) EXPECT_GT(report.sum.faults[i], 0u) << faults[i];
}

// This seed needs the operator early, and later has a slow election with a lagging member.
TEST(ShopSimulation, SlowElectionAfterRecoveryNeedsNoOperator) {
  Outcome outcome;
  std::string trace;
  (void)run_one(Workload::kShop, 593, 0.5, &trace, &outcome);
  EXPECT_EQ(outcome.violation, "");
  EXPECT_EQ(outcome.recovered, 1u);
  EXPECT_NE(trace.find("a leader failure on slow disks"), std::string::npos);
}

// In these seeds, the first member loses its log before it has recorded a term, and is upgraded.
TEST(ShopSimulation, FirstMemberMayCreateItsLogAgainInANewerFormat) {
  for (const uint64_t seed : {1'022'571u, 1'024'035u}) {
    Outcome outcome;
    (void)run_one(Workload::kShop, seed, 0.5, nullptr, &outcome);
    EXPECT_EQ(outcome.violation, "") << seed;
  }
}

TEST(Simulation, SameSeedGivesIdenticalTrace) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    std::string first;
    std::string second;
    (void)run_one(Workload::kRaft, seed, 0.3, &first, nullptr);
    (void)run_one(Workload::kRaft, seed, 0.3, &second, nullptr);
    EXPECT_GT(first.size(), 1'000u);
    EXPECT_EQ(first, second) << seed;
  }
}

TEST(Simulation, TraceHashIsIndependentOfKeepingText) {
  Outcome kept;
  Outcome hashed;
  std::string text;
  (void)run_one(Workload::kRaft, 7, 0.3, &text, &kept);
  (void)run_one(Workload::kRaft, 7, 0.3, nullptr, &hashed);
  EXPECT_EQ(kept.trace_hash, hashed.trace_hash);
}

}  // namespace
}  // namespace bookstore::sim
