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

class WordLog final : public StateMachine {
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

class RaftDriverTest : public testing::Test {
 protected:
  struct Node {
    explicit Node(uint64_t seed) : disk(seed), random(seed) {}
    SimulatedDisk disk;
    base::SeededRandom random;
    std::unique_ptr<WordLog> state_machine;
    std::unique_ptr<RaftDriver> driver;  // null while stopped
  };

  RaftDriverTest() {
    for (raft::NodeId id = 1; id <= 3; ++id) {
      nodes_.emplace(std::piecewise_construct, std::tuple(id), std::tuple(id));
      EXPECT_TRUE(
          RaftStorage::bootstrap(nodes_.at(id).disk, {{1, 2, 3}, {}, {}, {}, false}, "").ok());
      start(id);
    }
  }

  void start(raft::NodeId id) {
    Node& node = nodes_.at(id);
    node.state_machine = std::make_unique<WordLog>();
    RaftDriver::Config config = config_;
    config.raft.id = id;
    config.log.segment_size = 4'096;
    std::vector<std::string> notes;
    auto member = RaftDriver::start(node.disk, config, *node.state_machine, node.random, notes);
    ASSERT_TRUE(member.ok()) << member.status();
    node.driver = std::move(*member);
  }
  void stop(raft::NodeId id) {
    nodes_.at(id).driver.reset();
    nodes_.at(id).disk.power_loss();
  }
  void damage(raft::NodeId id) {
    nodes_.at(id).disk.flip_bit(segment_name(1), kSegmentHeaderSize + 20);
  }

  // Returns the number of snapshot chunks sent to any member.
  int chunks_sent() const { return chunks_sent_; }

  RaftDriver::Config config_;

  SimulatedDisk& disk(raft::NodeId id) { return nodes_.at(id).disk; }
  RaftDriver& member(raft::NodeId id) { return *nodes_.at(id).driver; }
  raft::NodeId leader() {
    for (auto& [id, node] : nodes_) {
      if (node.driver && node.driver->node().core().role() == raft::Role::kLeader) return id;
    }
    return raft::kNoNode;
  }
  bool all_applied(const std::string& text) {
    for (auto& [id, node] : nodes_) {
      if (node.driver && node.state_machine->encode() != text) return false;
    }
    return true;
  }

  // Runs ticks, writes and message delivery until `done` returns true. Returns false after 500
  // ticks.
  bool run_until(const std::function<bool()>& done) {
    for (int tick = 0; tick < 500; ++tick) {
      for (auto& [id, node] : nodes_) {
        if (node.driver) node.driver->tick();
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
      if (!node.driver) continue;
      while (const auto write = node.driver->next_write()) {
        node.driver->written(*write, node.driver->write(*write));
        busy = true;
      }
      if (const auto snapshot = node.driver->next_save())
        node.driver->saved(snapshot, node.driver->save(*snapshot));
      for (RaftDriver::PeerMessage& peer_message : node.driver->take_messages()) {
        busy = true;
        chunks_sent_ += std::holds_alternative<SnapshotChunk>(peer_message.content) ? 1 : 0;
        Node& to = nodes_.at(peer_message.to);
        if (to.driver) (void)to.driver->receive(id, std::move(peer_message.content));
      }
    }
    return busy;
  }

  std::map<raft::NodeId, Node> nodes_;
  int chunks_sent_ = 0;
};

TEST_F(RaftDriverTest, CorruptLogIsRepairedFromLeader) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
  const raft::NodeId old_leader = leader();
  const raft::NodeId damaged = old_leader % 3 + 1;
  EXPECT_EQ(member(old_leader).propose("one"), raft::StepResult::kOk);
  EXPECT_EQ(member(old_leader).propose("two"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return all_applied("one two "); }));
  stop(damaged);
  damage(damaged);
  start(damaged);
  EXPECT_THAT(member(damaged).abstention_reason(), HasSubstr("it neither votes nor campaigns"));
  // The repair must complete without any new proposals.
  ASSERT_TRUE(run_until([&] { return member(damaged).abstention_reason().empty(); }));
  ASSERT_TRUE(run_until([&] { return all_applied("one two "); }));
  EXPECT_EQ(leader(), old_leader) << "the repair must not cause a leader change";
  // The repaired member votes again, so the cluster survives the loss of the leader.
  stop(old_leader);
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
}

TEST_F(RaftDriverTest, MemberWithCorruptLogDoesNotVote) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
  const raft::NodeId old_leader = leader();
  const raft::NodeId damaged = old_leader % 3 + 1;
  EXPECT_EQ(member(old_leader).propose("one"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return all_applied("one "); }));
  stop(old_leader);
  stop(damaged);
  damage(damaged);
  start(damaged);
  EXPECT_FALSE(run_until([&] { return leader() != raft::kNoNode; }));
  start(old_leader);
  EXPECT_TRUE(run_until([&] { return leader() != raft::kNoNode && all_applied("one "); }));
  EXPECT_TRUE(run_until([&] { return member(damaged).abstention_reason().empty(); }));
}

TEST_F(RaftDriverTest, CorruptionOnAllMembersHaltsWithRestoreInstructions) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
  EXPECT_EQ(member(leader()).propose("one"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return all_applied("one "); }));
  for (raft::NodeId id = 1; id <= 3; ++id) stop(id), damage(id);
  for (raft::NodeId id = 1; id <= 3; ++id) start(id);
  EXPECT_FALSE(run_until([&] { return leader() != raft::kNoNode; }));
  for (raft::NodeId id = 1; id <= 3; ++id) {
    EXPECT_TRUE(member(id).health().ok());
    EXPECT_THAT(member(id).abstention_reason(),
                HasSubstr("restore the data directories of a majority"));
    EXPECT_EQ(member(id).propose("two"), raft::StepResult::kProposalDropped);
  }
}

TEST_F(RaftDriverTest, LeaderWithFullDiskTransfersLeadershipAndRejoinsLater) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
  const raft::NodeId full = leader();
  std::string text;
  disk(full).set_no_space(true);
  while (!member(full).disk_is_full()) {
    if (member(full).propose("word") == raft::StepResult::kOk) text += "word ";
    ASSERT_LT(text.size(), 5'000u);
    settle();
  }
  ASSERT_TRUE(run_until([&] { return leader() != full && leader() != raft::kNoNode; }));
  EXPECT_EQ(member(full).propose("refused"), raft::StepResult::kProposalDropped);
  EXPECT_EQ(member(leader()).propose("last"), raft::StepResult::kOk);
  disk(full).set_no_space(false);
  EXPECT_TRUE(run_until([&] { return all_applied(text + "last "); }));
  EXPECT_FALSE(member(full).disk_is_full());
}

class RaftDriverSnapshotTest : public RaftDriverTest {
 protected:
  // Compacts the leader's log past a stopped member, which then needs a snapshot of about 100
  // chunks.
  void SetUp() override {
    config_.snapshot_every = 50;
    config_.chunk_bytes = 100;
    config_.log.retained_entries = 1;
    for (raft::NodeId id = 1; id <= 3; ++id) start(id);
    ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
    lagging_ = leader() % 3 + 1;
    stop(lagging_);
    const std::string word(49, 'x');
    for (int i = 0; i < 200; ++i) {
      EXPECT_EQ(member(leader()).propose(word), raft::StepResult::kOk);
      text_ += word + " ";
      settle();
    }
    ASSERT_TRUE(run_until([&] { return all_applied(text_); }));
  }

  raft::NodeId lagging_ = raft::kNoNode;
  std::string text_;
};

TEST_F(RaftDriverSnapshotTest, SnapshotTransferResumesAfterEachCrash) {
  start(lagging_);
  int crashes = 0;
  for (int next = 10; next < 100; next += 10) {
    ASSERT_TRUE(run_until([&] { return chunks_sent() >= next + crashes || all_applied(text_); }));
    stop(lagging_);
    start(lagging_);
    ++crashes;
  }
  ASSERT_TRUE(run_until([&] { return all_applied(text_); }));
  EXPECT_LE(chunks_sent(), 103 + crashes);
  EXPECT_GT(chunks_sent(), 90);
}

}  // namespace
}  // namespace bookstore::order_executor
