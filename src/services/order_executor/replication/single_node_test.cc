// Tests a single-node RaftDriver, mainly the number of syncs that it performs.
#include <gtest/gtest.h>

#include "order_executor/replication/raft_driver.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

class Counter final : public StateMachine {
 public:
  void apply(raft::Index, std::string_view entry) override {
    if (entry == "from the future") error = absl::FailedPreconditionError("install a newer one");
    applied += error.ok() ? 1 : 0;
  }
  std::string encode() const override { return std::to_string(applied); }
  bool restore(std::string_view) override { return true; }
  absl::Status apply_error() const override { return error; }
  int applied = 0;
  absl::Status error;
};

// A cluster with one member.
class SingleNodeTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_OK(RaftStorage::bootstrap(disk_, {{1}, {}, {}, {}, false}, "0"));
    RaftDriver::Config config;
    config.raft.id = 1;
    std::vector<std::string> notes;
    auto started = RaftDriver::start(disk_, config, state_machine_, random_, notes);
    ASSERT_OK(started);
    driver_ = std::move(*started);
    tick(3 * config.raft.election_ticks);
    ASSERT_EQ(driver_->node().core().role(), raft::Role::kLeader);
  }

  void tick(int ticks) {
    for (; ticks > 0; --ticks) {
      driver_->tick();
      write();
    }
  }
  void write() {
    while (const auto write = driver_->next_write()) {
      driver_->written(*write, driver_->write(*write));
    }
  }
  uint64_t syncs() const { return driver_->log().wal().counters().batches; }

  SimulatedDisk disk_{1};
  base::SeededRandom random_{1};
  Counter state_machine_;
  std::unique_ptr<RaftDriver> driver_;
};

TEST_F(SingleNodeTest, SequentialProposalsCostOneSyncEach) {
  const uint64_t before = syncs();
  for (int i = 0; i < 10; ++i) {
    ASSERT_EQ(driver_->propose("an order"), raft::StepResult::kOk);
    write();
  }
  EXPECT_EQ(state_machine_.applied, 10);
  EXPECT_EQ(syncs() - before, 10u) << "a commit index update must not need its own sync";
}

// Skipping the entry would make the state diverge, and a snapshot would preserve the divergence.
TEST_F(SingleNodeTest, HaltsAtUnreadableEntry) {
  for (int i = 0; i < 90; ++i) ASSERT_EQ(driver_->propose("an order"), raft::StepResult::kOk);
  write();
  const raft::Index before = driver_->applied();
  std::vector<std::string> batch(30, "an order");  // enough for a snapshot
  batch[5] = "from the future";
  ASSERT_TRUE(driver_->append(batch));
  write();
  EXPECT_EQ(driver_->applied(), before + 5);
  EXPECT_EQ(state_machine_.applied, 95);
  EXPECT_EQ(driver_->next_save(), nullptr);
  EXPECT_EQ(driver_->health().message(), "install a newer one");
  EXPECT_EQ(driver_->propose("an order"), raft::StepResult::kProposalDropped);
  EXPECT_TRUE(driver_->take_messages().empty());
}

TEST_F(SingleNodeTest, CommitIndexIsWrittenWhenIdle) {
  ASSERT_EQ(driver_->propose("an order"), raft::StepResult::kOk);
  write();
  const raft::Index committed = driver_->node().core().log().committed();
  EXPECT_LT(driver_->log().storage().initial_state().hard_state.commit, committed);
  tick(20);
  EXPECT_EQ(driver_->log().storage().initial_state().hard_state.commit, committed);
  const uint64_t before = syncs();
  tick(100);
  EXPECT_EQ(syncs(), before) << "an idle cluster must not write";
}

}  // namespace
}  // namespace bookstore::order_executor
