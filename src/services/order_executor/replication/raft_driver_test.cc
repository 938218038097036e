// Tests a three-member cluster on simulated disks: log corruption, full disks and snapshot
// transfer.
#include "order_executor/replication/raft_driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "tests/fakes/order_executor/simulated_disk.h"

namespace bookstore::order_executor {
namespace {

using testing::HasSubstr;

class Words final : public StateMachine {
 public:
  void apply(raft::Index, std::string_view entry) override { text_.append(entry).append(" "); }
  std::string encode() const override { return text_; }
  bool restore(std::string_view bytes) override {
    text_ = bytes;
    return true;
  }

 private:
  std::string text_;
};

class ThreeMembers : public testing::Test {
 protected:
  struct Node {
    explicit Node(uint64_t seed) : disk(seed), random(seed) {}
    SimulatedDisk disk;
    base::SeededRandom random;
    std::unique_ptr<Words> machine;
    std::unique_ptr<Member> member;  // null while stopped
  };

  ThreeMembers() {
    for (raft::NodeId id = 1; id <= 3; ++id) {
      nodes_.emplace(std::piecewise_construct, std::tuple(id), std::tuple(id));
      EXPECT_TRUE(GroupLog::found(nodes_.at(id).disk, {{1, 2, 3}, {}, {}, {}, false}, "").ok());
      start(id);
    }
  }

  void start(raft::NodeId id) {
    Node& node = nodes_.at(id);
    node.machine = std::make_unique<Words>();
    Member::Config config = config_;
    config.raft.id = id;
    config.log.segment_size = 4'096;
    std::vector<std::string> notes;
    auto member = Member::start(node.disk, config, *node.machine, node.random, notes);
    ASSERT_TRUE(member.ok()) << member.status();
    node.member = std::move(*member);
  }
  void stop(raft::NodeId id) {
    nodes_.at(id).member.reset();
    nodes_.at(id).disk.power_loss();
  }
  void damage(raft::NodeId id) {
    nodes_.at(id).disk.flip(segment_name(1), kSegmentHeaderSize + 20);
  }

  // Returns the number of snapshot chunks sent to any member.
  int pieces() const { return pieces_; }

  Member::Config config_;

  SimulatedDisk& disk(raft::NodeId id) { return nodes_.at(id).disk; }
  Member& member(raft::NodeId id) { return *nodes_.at(id).member; }
  raft::NodeId leader() {
    for (auto& [id, node] : nodes_) {
      if (node.member && node.member->node().core().role() == raft::Role::kLeader) return id;
    }
    return raft::kNobody;
  }
  bool says(const std::string& text) {
    for (auto& [id, node] : nodes_) {
      if (node.member && node.machine->encode() != text) return false;
    }
    return true;
  }

  // Runs ticks, writes and message delivery until `done` returns true. Returns false after 500
  // ticks.
  bool run_until(const std::function<bool()>& done) {
    for (int tick = 0; tick < 500; ++tick) {
      for (auto& [id, node] : nodes_) {
        if (node.member) node.member->tick();
      }
      do {
        if (done()) return true;
      } while (exchange());
    }
    return false;
  }
  void settle() {
    while (exchange()) {
    }
  }

 private:
  bool exchange() {
    bool busy = false;
    for (auto& [id, node] : nodes_) {
      if (!node.member) continue;
      while (const auto write = node.member->next_write()) {
        node.member->written(*write, node.member->write(*write));
        busy = true;
      }
      if (const auto snapshot = node.member->next_save())
        node.member->saved(snapshot, node.member->save(*snapshot));
      for (Member::Letter& letter : node.member->take_letters()) {
        busy = true;
        pieces_ += std::holds_alternative<SnapshotChunk>(letter.content) ? 1 : 0;
        Node& to = nodes_.at(letter.to);
        if (to.member) (void)to.member->receive(id, std::move(letter.content));
      }
    }
    return busy;
  }

  std::map<raft::NodeId, Node> nodes_;
  int pieces_ = 0;
};

TEST_F(ThreeMembers, CorruptLogIsRepairedFromLeader) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNobody; }));
  const raft::NodeId leads = leader();
  const raft::NodeId damaged = leads % 3 + 1;
  EXPECT_EQ(member(leads).propose("one"), raft::StepResult::kOk);
  EXPECT_EQ(member(leads).propose("two"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return says("one two "); }));
  stop(damaged);
  damage(damaged);
  start(damaged);
  EXPECT_THAT(member(damaged).abstains_because(), HasSubstr("it neither votes nor campaigns"));
  // The repair must complete without any new proposals.
  ASSERT_TRUE(run_until([&] { return member(damaged).abstains_because().empty(); }));
  ASSERT_TRUE(run_until([&] { return says("one two "); }));
  EXPECT_EQ(leader(), leads) << "the repair must not cause a leader change";
  // The repaired member votes again, so the cluster survives the loss of the leader.
  stop(leads);
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNobody; }));
}

TEST_F(ThreeMembers, MemberWithCorruptLogDoesNotVote) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNobody; }));
  const raft::NodeId leads = leader();
  const raft::NodeId damaged = leads % 3 + 1;
  EXPECT_EQ(member(leads).propose("one"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return says("one "); }));
  stop(leads);
  stop(damaged);
  damage(damaged);
  start(damaged);
  EXPECT_FALSE(run_until([&] { return leader() != raft::kNobody; }));
  start(leads);
  EXPECT_TRUE(run_until([&] { return leader() != raft::kNobody && says("one "); }));
  EXPECT_TRUE(run_until([&] { return member(damaged).abstains_because().empty(); }));
}

TEST_F(ThreeMembers, CorruptionOnAllMembersHaltsWithRestoreInstructions) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNobody; }));
  EXPECT_EQ(member(leader()).propose("one"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return says("one "); }));
  for (raft::NodeId id = 1; id <= 3; ++id) stop(id), damage(id);
  for (raft::NodeId id = 1; id <= 3; ++id) start(id);
  EXPECT_FALSE(run_until([&] { return leader() != raft::kNobody; }));
  for (raft::NodeId id = 1; id <= 3; ++id) {
    EXPECT_TRUE(member(id).health().ok());
    EXPECT_THAT(member(id).abstains_because(), HasSubstr("restore the data directories of a majority"));
    EXPECT_EQ(member(id).propose("two"), raft::StepResult::kProposalDropped);
  }
}

TEST_F(ThreeMembers, LeaderWithFullDiskTransfersLeadershipAndRejoinsLater) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNobody; }));
  const raft::NodeId full = leader();
  std::string text;
  disk(full).set_no_space(true);
  while (!member(full).disk_is_full()) {
    if (member(full).propose("word") == raft::StepResult::kOk) text += "word ";
    ASSERT_LT(text.size(), 5'000u);
    settle();
  }
  ASSERT_TRUE(run_until([&] { return leader() != full && leader() != raft::kNobody; }));
  EXPECT_EQ(member(full).propose("refused"), raft::StepResult::kProposalDropped);
  EXPECT_EQ(member(leader()).propose("last"), raft::StepResult::kOk);
  disk(full).set_no_space(false);
  EXPECT_TRUE(run_until([&] { return says(text + "last "); }));
  EXPECT_FALSE(member(full).disk_is_full());
}

class FarBehind : public ThreeMembers {
 protected:
  // Compacts the leader's log past a stopped member, which then needs a snapshot of about 100
  // chunks.
  void SetUp() override {
    config_.snapshot_every = 50;
    config_.chunk_bytes = 100;
    config_.log.kept_entries = 1;
    for (raft::NodeId id = 1; id <= 3; ++id) start(id);
    ASSERT_TRUE(run_until([&] { return leader() != raft::kNobody; }));
    behind_ = leader() % 3 + 1;
    stop(behind_);
    const std::string word(49, 'x');
    for (int i = 0; i < 200; ++i) {
      EXPECT_EQ(member(leader()).propose(word), raft::StepResult::kOk);
      text_ += word + " ";
      settle();
    }
    ASSERT_TRUE(run_until([&] { return says(text_); }));
  }

  raft::NodeId behind_ = raft::kNobody;
  std::string text_;
};

TEST_F(FarBehind, SnapshotTransferResumesAfterEachCrash) {
  start(behind_);
  int deaths = 0;
  for (int next = 10; next < 100; next += 10) {
    ASSERT_TRUE(run_until([&] { return pieces() >= next + deaths || says(text_); }));
    stop(behind_);
    start(behind_);
    ++deaths;
  }
  ASSERT_TRUE(run_until([&] { return says(text_); }));
  EXPECT_LE(pieces(), 103 + deaths);
  EXPECT_GT(pieces(), 90);
}

}  // namespace
}  // namespace bookstore::order_executor
