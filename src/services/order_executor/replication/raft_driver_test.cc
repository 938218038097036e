// Tests a three-member cluster on simulated disks: log corruption, full disks, snapshot
// transfer and arbitrary messages.
#include "order_executor/replication/raft_driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "raft/codec.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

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

  RaftDriverTest() { reset(); }

  void reset() {
    nodes_.clear();
    for (raft::NodeId id = 1; id <= 3; ++id) {
      nodes_.emplace(std::piecewise_construct, std::tuple(id), std::tuple(id));
      EXPECT_OK(RaftStorage::bootstrap(nodes_.at(id).disk, {{1, 2, 3}, {}, {}, {}, false}, ""));
      start(id);
    }
  }

  void start(raft::NodeId id) { ASSERT_EQ(try_start(id), absl::OkStatus()); }
  absl::Status try_start(raft::NodeId id) {
    Node& node = nodes_.at(id);
    node.state_machine = std::make_unique<WordLog>();
    RaftDriver::Config config = config_;
    config.raft.id = id;
    config.log.segment_size = 4'096;
    std::vector<std::string> notes;
    auto member = RaftDriver::start(node.disk, config, *node.state_machine, node.random, notes);
    if (member.ok()) node.driver = std::move(*member);
    return member.status();
  }
  bool is_up(raft::NodeId id) const { return nodes_.contains(id) && nodes_.at(id).driver; }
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
        if (!is_up(peer_message.to)) continue;
        (void)member(peer_message.to).receive(id, std::move(peer_message.content));
      }
    }
    return busy;
  }

 private:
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

TEST_F(RaftDriverTest, CorruptionOnAllMembersHaltsWithRecoveryInstructions) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
  EXPECT_EQ(member(leader()).propose("one"), raft::StepResult::kOk);
  ASSERT_TRUE(run_until([&] { return all_applied("one "); }));
  for (raft::NodeId id = 1; id <= 3; ++id) stop(id), damage(id);
  for (raft::NodeId id = 1; id <= 3; ++id) start(id);
  EXPECT_FALSE(run_until([&] { return leader() != raft::kNoNode; }));
  for (raft::NodeId id = 1; id <= 3; ++id) {
    EXPECT_OK(member(id).health());
    EXPECT_THAT(member(id).abstention_reason(), HasSubstr("cluster force-new"));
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

TEST_F(RaftDriverTest, StalledFollowerAnswersOnlyHeartbeatsAndBoundsItsQueue) {
  ASSERT_TRUE(run_until([&] { return leader() != raft::kNoNode; }));
  settle();
  const raft::NodeId id = leader() % 3 + 1;
  const raft::EntryId last = member(id).node().core().log().last_id();
  const auto receive = [&](raft::MessageType type) {
    return member(id).receive(leader(), raft::Message{.type = type,
                                                      .from = leader(),
                                                      .to = id,
                                                      .term = last.term,
                                                      .log_term = last.term,
                                                      .index = last.index});
  };
  for (int queued = 0; receive(raft::MessageType::kAppend) == raft::StepResult::kOk; ++queued) {
    ASSERT_LT(queued, 4'096);
  }
  EXPECT_TRUE(member(id).take_messages().empty());
  EXPECT_EQ(receive(raft::MessageType::kHeartbeat), raft::StepResult::kOk);
  EXPECT_EQ(member(id).take_messages().size(), 1u);
}

// Generates messages whose numbers are mostly close to the state of their recipient, so that they
// pass the first checks, and sometimes extreme.
class ArbitraryMessages {
 public:
  explicit ArbitraryMessages(uint64_t seed) : random_(seed) {}

  RaftDriver::Content next(raft::NodeId from, const raft::Core& to) {
    raft::Message message = plausible(from, to);
    if (message.snapshot != nullptr && random_.below(2) == 0) {
      return *SnapshotSender(message.snapshot->last_included, message.term,
                             raft::encode(*message.snapshot), 1'000)
                  .next();
    }
    if (raft::is_local(message.type) || random_.below(4) != 0) return message;
    std::string bytes = raft::encode(message);
    bytes[random_.below(bytes.size())] = static_cast<char>(random_.below(24));
    return raft::decode_message(bytes).value_or(message);
  }

 private:
  uint64_t near(uint64_t value) {
    constexpr uint64_t kExtremes[] = {0, raft::kCounterMax, UINT64_MAX - 1, UINT64_MAX};
    if (random_.below(100) == 0) return kExtremes[random_.below(4)];
    return random_.below(2) == 0 ? value : value + 2 - random_.below(6);
  }
  std::vector<raft::NodeId> ids(uint64_t one_in) {
    std::vector<raft::NodeId> some;
    for (raft::NodeId id = 0; id <= 4; ++id) {
      if (random_.below(one_in) == 0) some.push_back(id);
    }
    return some;
  }
  raft::EntryId entry_id(const raft::Log& log) {
    const raft::Index index = near(random_.below(2) == 0 ? log.last_index() : log.committed());
    return {near(log.term(index).value_or(log.last_id().term)), index};
  }
  raft::Entry entry(raft::EntryId id) {
    if (random_.below(4) != 0) return {id.term, id.index, {}, raft::Payload("word")};
    raft::ConfChange change{static_cast<raft::Transition>(random_.below(3))};
    for (const raft::NodeId node : ids(4)) {
      change.changes.push_back({static_cast<raft::ConfChangeKind>(random_.below(4)), node});
    }
    return {id.term, id.index, raft::EntryKind::kConfChangeV2,
            raft::Payload(random_.below(8) == 0 ? "invalid" : change.encode())};
  }
  raft::Message plausible(raft::NodeId from, const raft::Core& to) {
    const raft::EntryId id = entry_id(to.log());
    raft::Message message{.type = random_.below(5) == 0 ? raft::MessageType::kAppend
                                                        : static_cast<raft::MessageType>(
                                                              random_.below(raft::kMessageTypes)),
                          .from = random_.below(8) == 0 ? near(from) : from,
                          .to = to.id(),
                          .term = near(to.term()),
                          .log_term = id.term,
                          .index = id.index,
                          .commit = entry_id(to.log()).index,
                          .reject = random_.below(3) == 0,
                          .reject_hint = entry_id(to.log()).index,
                          .by_transfer = random_.below(2) == 0,
                          .read_round = to.log_repair() ? to.log_repair()->nonce() : near(1),
                          .known_commit = entry_id(to.log())};
    for (uint64_t i = 1, count = random_.below(3); i <= count; ++i) {
      message.entries.push_back(entry({near(message.term), id.index + i}));
    }
    if (message.type == raft::MessageType::kSnapshot || random_.below(20) == 0) {
      message.snapshot = std::make_shared<raft::Snapshot>(raft::Snapshot{
          id, {ids(2), ids(8), ids(8), ids(30), random_.below(8) == 0}, raft::Payload("state")});
    }
    return message;
  }

  base::SeededRandom random_;
};

class RaftDriverArbitraryInputTest : public RaftDriverTest {
 protected:
  void run(uint64_t seed) {
    base::SeededRandom random(seed);
    ArbitraryMessages messages(seed);
    config_.snapshot_every = 5;
    config_.log.retained_entries = 1;
    config_.raft.pre_vote = random.below(2) == 0;
    reset();
    for (int step = 0; step < 300; ++step) {
      const raft::NodeId id = 1 + random.below(3);
      const uint64_t action = random.below(100);
      if (!is_up(id)) continue;
      if (action < 60) {
        const raft::NodeId from = 1 + random.below(4);
        ++results_[member(id).receive(from, messages.next(from, member(id).node().core()))];
      } else if (action < 70) {
        (void)member(id).propose("word");
      } else if (action < 74) {
        member(id).campaign();
      } else if (action < 76) {
        stop(id);
        try_start(id).IgnoreError();
      } else if (action < 82) {
        member(id).tick();
      } else {
        exchange();
      }
    }
  }

  std::map<raft::StepResult, int> results_;
};

// A failed CHECK aborts this test. Members may halt or refuse to restart.
TEST_F(RaftDriverArbitraryInputTest, NoMessageCrashesAMemberInAnyRole) {
  for (uint64_t seed = 0; seed < 1'000; ++seed) run(seed);
  using enum raft::StepResult;
  for (const auto result : {kOk, kMalformed, kUnknownPeer, kLogInconsistent, kSecondLeader}) {
    EXPECT_GT(results_[result], 100) << static_cast<int>(result);
  }
}

TEST_F(RaftDriverTest, MessageWithAnotherSenderThanTheConnectionIsDropped) {
  const raft::Message heartbeat{
      .type = raft::MessageType::kHeartbeat, .from = 3, .to = 1, .term = 9};
  EXPECT_EQ(member(1).receive(2, heartbeat), raft::StepResult::kMalformed);
  EXPECT_EQ(member(1).node().core().term(), 0u);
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
