// Tests a single-node RaftDriver, mainly the number of syncs that it performs.
#include <gtest/gtest.h>

#include "order_executor/replication/raft_driver.h"
#include "tests/fakes/order_executor/simulated_disk.h"

namespace bookstore::order_executor {
namespace {

class Counter final : public StateMachine {
 public:
  void apply(raft::Index, std::string_view entry) override {
    if (entry == "from the future") refused = absl::FailedPreconditionError("install a newer one");
    applied += refused.ok() ? 1 : 0;
  }
  std::string encode() const override { return std::to_string(applied); }
  bool restore(std::string_view) override { return true; }
  absl::Status refusal() const override { return refused; }
  int applied = 0;
  absl::Status refused;
};

// A cluster with one member.
class LoneMemberTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(GroupLog::found(disk_, {{1}, {}, {}, {}, false}, "0").ok());
    Member::Config config;
    config.raft.id = 1;
    std::vector<std::string> notes;
    auto started = Member::start(disk_, config, machine_, random_, notes);
    ASSERT_TRUE(started.ok()) << started.status();
    member_ = std::move(*started);
    tick(3 * config.raft.election_ticks);
    ASSERT_EQ(member_->node().core().role(), raft::Role::kLeader);
  }

  void tick(int ticks) {
    for (; ticks > 0; --ticks) {
      member_->tick();
      write();
    }
  }
  void write() {
    while (const auto write = member_->next_write()) {
      member_->written(*write, member_->write(*write));
    }
  }
  uint64_t syncs() const { return member_->log().wal().counters().batches; }

  SimulatedDisk disk_{1};
  base::SeededRandom random_{1};
  Counter machine_;
  std::unique_ptr<Member> member_;
};

TEST_F(LoneMemberTest, SequentialProposalsCostOneSyncEach) {
  const uint64_t before = syncs();
  for (int i = 0; i < 10; ++i) {
    ASSERT_EQ(member_->propose("an order"), raft::StepResult::kOk);
    write();
  }
  EXPECT_EQ(machine_.applied, 10);
  EXPECT_EQ(syncs() - before, 10u) << "a commit index update must not need its own sync";
}

// Skipping the entry would make the state diverge, and a snapshot would preserve the divergence.
TEST_F(LoneMemberTest, HaltsAtUnreadableEntry) {
  for (int i = 0; i < 90; ++i) ASSERT_EQ(member_->propose("an order"), raft::StepResult::kOk);
  write();
  const raft::Index before = member_->applied();
  std::vector<std::string> batch(30, "an order");  // enough for a snapshot
  batch[5] = "from the future";
  ASSERT_TRUE(member_->append(batch));
  write();
  EXPECT_EQ(member_->applied(), before + 5);
  EXPECT_EQ(machine_.applied, 95);
  EXPECT_EQ(member_->next_save(), nullptr);
  EXPECT_EQ(member_->health().message(), "install a newer one");
  EXPECT_EQ(member_->propose("an order"), raft::StepResult::kProposalDropped);
  EXPECT_TRUE(member_->take_letters().empty());
}

TEST_F(LoneMemberTest, CommitIndexIsWrittenWhenIdle) {
  ASSERT_EQ(member_->propose("an order"), raft::StepResult::kOk);
  write();
  const raft::Index committed = member_->node().core().log().committed();
  EXPECT_LT(member_->log().storage().start().hard_state.commit, committed);
  tick(20);
  EXPECT_EQ(member_->log().storage().start().hard_state.commit, committed);
  const uint64_t before = syncs();
  tick(100);
  EXPECT_EQ(syncs(), before) << "an idle cluster must not write";
}

}  // namespace
}  // namespace bookstore::order_executor
