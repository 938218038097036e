#include "raft/node.h"

#include <algorithm>
#include <set>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "raft/describe.h"
#include "raft/log/memory_storage.h"

namespace bookstore::raft {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;

ConfState voters(std::vector<NodeId> ids) {
  return {std::move(ids), {}, {}, {}, false};
}

// Persists and advances until the node has no more work. Returns the messages sent.
std::vector<Message> process_until_idle(Node& node, MemoryStorage& storage) {
  std::vector<Message> sent;
  while (node.has_ready()) {
    Ready ready = node.ready();
    if (ready.hard_state) storage.set_hard_state(*ready.hard_state);
    storage.append(ready.entries);
    for (Message& message : ready.messages) sent.push_back(std::move(message));
    node.advance();
  }
  return sent;
}

TEST(Node, IsDeterministic) {
  const auto history = [] {
    std::string text;
    base::SeededRandom random(5);
    MemoryStorage storage(voters({1, 2, 3}));
    Node node({.id = 1}, storage, random);
    for (int i = 0; i < 60; ++i) {
      node.tick();
      for (const Message& message : process_until_idle(node, storage))
        text += describe(message) + "\n";
    }
    return text;
  };
  EXPECT_EQ(history(), history());
  EXPECT_NE(history(), "");
}

// Timeouts are drawn from [election_ticks, 2 * election_ticks), so split votes are rare (paper
// §5.2).
TEST(Node, RandomizedElectionTimeoutsRarelyCollide) {
  base::SeededRandom random(1);
  const auto ticks_until_it_campaigns = [&] {
    MemoryStorage storage(ConfState{{1, 2}, {}, {}, {}, false});
    Node node(Options{.id = 1, .election_ticks = 10}, storage, random);
    int ticks = 0;
    for (; node.core().role() == Role::kFollower; ++ticks) node.tick();
    return ticks;
  };
  std::set<int> seen;
  int collisions = 0;
  for (int round = 0; round < 1'000; ++round) {
    const int timeouts[] = {ticks_until_it_campaigns(), ticks_until_it_campaigns(),
                            ticks_until_it_campaigns()};
    seen.insert(std::begin(timeouts), std::end(timeouts));
    const int first = *std::min_element(std::begin(timeouts), std::end(timeouts));
    collisions += std::count(std::begin(timeouts), std::end(timeouts), first) > 1 ? 1 : 0;
  }
  EXPECT_EQ(*seen.begin(), 10);
  EXPECT_EQ(*seen.rbegin(), 19);
  EXPECT_EQ(seen.size(), 10u);
  EXPECT_LT(collisions, 200) << "collisions in 1,000 elections with three nodes";
}

// A leader with Options::piggyback and one follower that acknowledges every append.
class PiggybackTest : public ::testing::Test {
 protected:
  PiggybackTest() {
    node_.campaign();
    process_until_idle(node_, storage_);
    (void)node_.step({.type = MessageType::kVoteResp, .from = 2, .to = 1, .term = 1});
    exchange();
  }

  // Returns the types of the messages that the leader sends until it is idle.
  std::vector<MessageType> exchange() {
    std::vector<MessageType> types;
    while (node_.has_ready()) {
      for (const Message& sent : process_until_idle(node_, storage_)) {
        types.push_back(sent.type);
        if (sent.type != MessageType::kAppend) continue;
        (void)node_.step({.type = MessageType::kAppendResp,
                          .from = 2,
                          .to = 1,
                          .term = 1,
                          .index = sent.index + sent.entries.size()});
      }
    }
    return types;
  }

  base::SeededRandom random_{1};
  MemoryStorage storage_{voters({1, 2})};
  Node node_{
      {.id = 1, .election_ticks = 6, .heartbeat_ticks = 2, .pre_vote = false, .piggyback = true},
      storage_,
      random_};
};

TEST_F(PiggybackTest, CommitIndexIsSentWithTheNextHeartbeat) {
  (void)node_.propose("entry");
  EXPECT_EQ(exchange(), std::vector{MessageType::kAppend});
  node_.tick();
  node_.tick();
  const std::vector<Message> sent = process_until_idle(node_, storage_);
  ASSERT_THAT(sent, SizeIs(1));
  EXPECT_EQ(sent[0].commit, 2u);
}

TEST_F(PiggybackTest, ContinuousAppendsLeaveOneHeartbeatPerElectionTimeout) {
  int64_t heartbeats = 0;
  for (int tick = 0; tick < 60; ++tick) {
    (void)node_.propose("entry");
    node_.tick();
    heartbeats += std::ranges::count(exchange(), MessageType::kHeartbeat);
  }
  EXPECT_EQ(heartbeats, 10);
}

TEST_F(PiggybackTest, LeaderKeepsQuorumWhileAcknowledgementsWaitForASlowDisk) {
  std::vector<int> response_ticks;  // A heartbeat response takes no tick or one tick, in turn.
  for (int tick = 0; tick < 60; ++tick) {
    (void)node_.propose("entry");
    node_.tick();
    for (const Message& sent : process_until_idle(node_, storage_)) {
      if (sent.type == MessageType::kHeartbeat) response_ticks.push_back(tick + tick / 6 % 2);
    }
    if (std::ranges::count(response_ticks, tick) == 0) continue;
    (void)node_.step({.type = MessageType::kHeartbeatResp, .from = 2, .to = 1, .term = 1});
  }
  EXPECT_EQ(node_.core().role(), Role::kLeader);
}

TEST(Node, RejectsInvalidNetworkMessages) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2, 3}));
  Node node({.id = 1}, storage, random);
  EXPECT_EQ(node.step({.type = MessageType::kStorageAppendResp, .from = 2, .to = 1, .index = 9}),
            StepResult::kLocalMessage);
  EXPECT_EQ(node.step({.type = MessageType::kVoteResp, .from = 9, .to = 1, .term = 1}),
            StepResult::kUnknownPeer);
  EXPECT_EQ(node.step({.type = MessageType::kVote, .from = 2, .to = 1}), StepResult::kMalformed);
  EXPECT_EQ(node.step({.type = MessageType::kPropose, .from = 2, .to = 1}), StepResult::kMalformed);
  Message gap{.type = MessageType::kAppend, .from = 2, .to = 1, .term = 1};
  gap.entries.push_back({1, 5, EntryKind::kNormal, {}});
  EXPECT_EQ(node.step(gap), StepResult::kMalformed);
  Message snapshot{.type = MessageType::kSnapshot, .from = 2, .to = 1, .term = 1};
  EXPECT_EQ(node.step(snapshot), StepResult::kMalformed);
  snapshot.snapshot = std::make_shared<Snapshot>(
      Snapshot{{1, 5}, {{1, 2}, {}, {2}, {}, false}, {}});  // Node 2 is both a voter and a learner.
  EXPECT_EQ(node.step(snapshot), StepResult::kMalformed);
  EXPECT_FALSE(node.has_ready());
}

TEST(Node, LeaderLimitsUncommittedBytes) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2, 3}));
  Node node({.id = 1, .max_uncommitted_bytes = 10, .pre_vote = false}, storage, random);
  node.campaign();
  process_until_idle(node, storage);
  ASSERT_EQ(node.step({.type = MessageType::kVoteResp, .from = 2, .to = 1, .term = 1}),
            StepResult::kOk);
  ASSERT_EQ(node.core().role(), Role::kLeader);
  EXPECT_EQ(node.propose("a proposal of any size is taken alone"), StepResult::kOk);
  EXPECT_EQ(node.propose("more"), StepResult::kProposalDropped);
  EXPECT_EQ(node.propose(""), StepResult::kOk) << "empty proposals are always accepted";
  process_until_idle(node, storage);
  ASSERT_EQ(
      node.step({.type = MessageType::kAppendResp, .from = 2, .to = 1, .term = 1, .index = 3}),
      StepResult::kOk);
  process_until_idle(node, storage);
  EXPECT_EQ(node.propose("more"), StepResult::kOk) << "applying entries frees the quota";
}

TEST(Node, AsynchronousVoteIsSentOnlyAfterItsWrite) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2}));
  Node node({.id = 1, .asynchronous_writes = true}, storage, random);
  ASSERT_EQ(node.step({.type = MessageType::kVote, .from = 2, .to = 1, .term = 3}),
            StepResult::kOk);
  const Ready ready = node.ready();
  EXPECT_TRUE(ready.must_sync);
  ASSERT_THAT(ready.messages, SizeIs(1));
  const Message& write = ready.messages.front();
  EXPECT_EQ(write.to, kAppendThread);
  EXPECT_EQ(write.term, 3u);
  EXPECT_EQ(write.vote, 2u);
  ASSERT_THAT(write.responses, SizeIs(1));
  EXPECT_EQ(describe(write.responses.front()), "1->2 MsgVoteResp Term:3 Log:0/0");
  EXPECT_FALSE(node.has_ready());
}

// Regression test for simulator seed 17793: a node that became leader before its vote was durable
// could crash, lose the term and win it a second time.
TEST(Node, CandidateBecomesLeaderOnlyAfterOwnVoteIsDurable) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2, 3}));
  Node node({.id = 1, .asynchronous_writes = true, .pre_vote = false}, storage, random);
  node.campaign();
  const Ready ready = node.ready();
  const auto write = std::find_if(
      ready.messages.begin(), ready.messages.end(),
      [](const Message& message) { return message.type == MessageType::kStorageAppend; });
  ASSERT_NE(write, ready.messages.end());
  for (const NodeId voter : {2, 3}) {
    ASSERT_EQ(node.step({.type = MessageType::kVoteResp, .from = voter, .to = 1, .term = 1}),
              StepResult::kOk);
  }
  EXPECT_EQ(node.core().role(), Role::kCandidate)
      << "it has a quorum, but its own vote is not durable";
  for (const Message& response : write->responses) ASSERT_EQ(node.step(response), StepResult::kOk);
  EXPECT_EQ(node.core().role(), Role::kLeader);
}

// The node would otherwise count votes in a superseded configuration (etcd-io/raft#80).
TEST(Node, DoesNotCampaignWithUnappliedConfChange) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2, 3}));
  Node node({.id = 1, .pre_vote = false}, storage, random);
  Message append{.type = MessageType::kAppend, .from = 2, .to = 1, .term = 1, .commit = 1};
  append.entries.push_back({1, 1, EntryKind::kConfChangeV2, Payload()});
  ASSERT_EQ(node.step(append), StepResult::kOk);
  node.campaign();
  EXPECT_EQ(node.core().role(), Role::kFollower);
  process_until_idle(node, storage);
  node.campaign();
  EXPECT_EQ(node.core().role(), Role::kCandidate);
}

// Otherwise a node with a longer log and a lower term would retry forever, and no leader would be
// elected (etcd#8243).
TEST(Node, RejectsLowerTermPreVoteWithCurrentTerm) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2}));
  storage.set_hard_state({5, kNoNode, 0});
  Node node({.id = 1}, storage, random);
  ASSERT_EQ(node.step({.type = MessageType::kPreVote, .from = 2, .to = 1, .term = 3}),
            StepResult::kOk);
  const std::vector<Message> sent = process_until_idle(node, storage);
  ASSERT_THAT(sent, SizeIs(1));
  EXPECT_EQ(describe(sent.front()), "1->2 MsgPreVoteResp Term:5 Log:0/0 Rejected (Hint: 0)");
}

TEST(Node, CommitIndexChangeAloneNeedsNoSync) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2}));
  Node node({.id = 1}, storage, random);
  Message append{.type = MessageType::kAppend, .from = 2, .to = 1, .term = 1};
  append.entries.push_back({1, 1, EntryKind::kNormal, Payload("a")});
  ASSERT_EQ(node.step(append), StepResult::kOk);
  process_until_idle(node, storage);
  ASSERT_EQ(
      node.step({.type = MessageType::kHeartbeat, .from = 2, .to = 1, .term = 1, .commit = 1}),
      StepResult::kOk);
  const Ready ready = node.ready();
  EXPECT_FALSE(ready.must_sync);
  EXPECT_EQ(ready.hard_state->commit, 1u);
  EXPECT_THAT(ready.committed_entries, SizeIs(1));
}

TEST(Node, SendsNewerSnapshotWhenLogIsCompactedDuringTransfer) {
  base::SeededRandom random(1);
  const ConfState config{{1}, {}, {2}, {}, false};
  MemoryStorage storage(config);
  Node node({.id = 1}, storage, random);
  node.campaign();
  process_until_idle(node, storage);
  const auto snapshot_at = [&](Index index) {
    storage.set_snapshot(std::make_shared<Snapshot>(Snapshot{{1, index}, config, {}}));
    ASSERT_TRUE(storage.compact(index));
  };
  const auto snapshots_sent = [&] {
    std::string text;
    for (const Message& message : process_until_idle(node, storage)) {
      if (message.type == MessageType::kSnapshot) text += describe(*message.snapshot);
    }
    return text;
  };
  ASSERT_EQ(node.propose("a"), StepResult::kOk);
  process_until_idle(node, storage);
  snapshot_at(2);
  ASSERT_EQ(node.step({.type = MessageType::kHeartbeatResp, .from = 2, .to = 1, .term = 1}),
            StepResult::kOk);
  EXPECT_THAT(snapshots_sent(), ::testing::StartsWith("Index:2 "));
  ASSERT_EQ(node.propose("b"), StepResult::kOk);
  process_until_idle(node, storage);
  snapshot_at(3);
  ASSERT_EQ(
      node.step({.type = MessageType::kAppendResp, .from = 2, .to = 1, .term = 1, .index = 2}),
      StepResult::kOk);
  EXPECT_THAT(snapshots_sent(), ::testing::StartsWith("Index:3 "));
}

TEST(Node, StartsWithCommitIndexBehindSnapshot) {
  base::SeededRandom random(1);
  MemoryStorage storage;
  ASSERT_TRUE(storage.install(
      std::make_shared<Snapshot>(Snapshot{{2, 10}, voters({1, 2}), Payload("state")})));
  storage.set_hard_state({2, 1, 7});
  Node node({.id = 1, .applied = 10}, storage, random);
  EXPECT_EQ(node.core().log().committed(), 10u);
  EXPECT_EQ(node.core().hard_state().vote, 1u);
}

TEST(Node, DropsReadsBeyondPendingLimit) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1, 2, 3}));
  Node node({.id = 1, .max_pending_reads = 2, .pre_vote = false}, storage, random);
  node.campaign();
  process_until_idle(node, storage);
  ASSERT_EQ(node.step({.type = MessageType::kVoteResp, .from = 2, .to = 1, .term = 1}),
            StepResult::kOk);
  EXPECT_EQ(node.read_index("a"), StepResult::kOk);
  EXPECT_EQ(node.read_index("b"), StepResult::kOk);
  EXPECT_EQ(node.read_index("c"), StepResult::kReadDropped);
}

TEST(Node, LeaderEntersNextTermOnSecondLeaderInSameTerm) {
  base::SeededRandom random(1);
  MemoryStorage storage(voters({1}));
  Node node({.id = 1}, storage, random);
  node.campaign();
  process_until_idle(node, storage);
  ASSERT_EQ(node.core().role(), Role::kLeader);
  EXPECT_EQ(node.step({.type = MessageType::kHeartbeat, .from = 2, .to = 1, .term = 1}),
            StepResult::kSecondLeader);
  EXPECT_EQ(node.core().role(), Role::kFollower);
  EXPECT_EQ(node.core().term(), 2u);
}

// A follower in term 3 with entries 1 to 4 of term 2, of which 3 are committed.
class NodeWithCommittedEntries : public ::testing::Test {
 protected:
  NodeWithCommittedEntries() {
    Message append = from_leader({.type = MessageType::kAppend, .commit = 3});
    for (Index index = 1; index <= 4; ++index) append.entries.push_back({2, index});
    EXPECT_EQ(node_.step(append), StepResult::kOk);
    process_until_idle(node_, storage_);
  }
  static Message from_leader(Message message) {
    message.from = 2;
    message.term = 3;
    return message;
  }

  base::SeededRandom random_{1};
  MemoryStorage storage_{voters({1, 2, 3})};
  Node node_{{.id = 1, .check_quorum = false}, storage_, random_};
};

TEST_F(NodeWithCommittedEntries, ProofOfLostOrDifferentEntriesIsReportedAndChangesNothing) {
  const auto snapshot = [](EntryId id) {
    return std::make_shared<Snapshot>(Snapshot{id, voters({1, 2, 3})});
  };
  for (const Message& message : std::vector<Message>{
           {.type = MessageType::kHeartbeat, .commit = 5},
           {.type = MessageType::kAppend, .log_term = 3, .index = 3},
           {.type = MessageType::kAppend, .log_term = 1, .index = 2},
           {.type = MessageType::kAppend, .log_term = 1, .index = 9},
           {.type = MessageType::kAppend, .log_term = 2, .index = 1, .entries = {{3, 2}}},
           {.type = MessageType::kSnapshot, .snapshot = snapshot({3, 2})},
           {.type = MessageType::kSnapshot, .snapshot = snapshot({1, 9})}}) {
    EXPECT_EQ(node_.step(from_leader(message)), StepResult::kLogInconsistent) << describe(message);
    EXPECT_FALSE(node_.has_ready()) << describe(message);
  }
}

TEST_F(NodeWithCommittedEntries, ConflictWithAnUncommittedEntryIsNotInconsistent) {
  const Message append{
      .type = MessageType::kAppend, .log_term = 2, .index = 3, .entries = {{3, 4}}};
  EXPECT_EQ(node_.step(from_leader(append)), StepResult::kOk);
  EXPECT_EQ(node_.core().log().term(4), 3u);
}

// The leader of term 3 lacks entry 4, which the leader of term 4 has committed (paper fig. 8).
TEST_F(NodeWithCommittedEntries, CommitFromALaterTermDoesNotMakeAStaleAppendInconsistent) {
  ASSERT_EQ(
      node_.step({.type = MessageType::kPreVote, .from = 3, .term = 5, .known_commit = {2, 4}}),
      StepResult::kOk);
  const Message append{
      .type = MessageType::kAppend, .log_term = 2, .index = 3, .entries = {{3, 4}}};
  EXPECT_EQ(node_.step(from_leader(append)), StepResult::kOk);
  EXPECT_EQ(node_.core().log().committed_id(), (EntryId{2, 4}));
}

TEST(Options, ValidationNamesInvalidField) {
  EXPECT_EQ(Options{}.validation_error(), "id: must not be 0 or a storage thread id");
  EXPECT_EQ((Options{.id = 1}).validation_error(), "");
  EXPECT_THAT((Options{.id = 1, .election_ticks = 1}).validation_error(),
              ::testing::StartsWith("election"));
  EXPECT_THAT(
      (Options{.id = 1, .check_quorum = false, .read_mode = ReadMode::kLease}).validation_error(),
      ::testing::HasSubstr("lease"));
}

TEST(ReadQueue, RoundNeedsBothMajoritiesInJointConfig) {
  ReadQueue reads;
  const JointVoters joint{NodeSet{1, 2, 3}, NodeSet{3, 4, 5}};
  EXPECT_EQ(reads.newest_round(), 0u);
  const uint64_t first = reads.add({1, Payload("a"), 7}, 1);
  const uint64_t second = reads.add({1, Payload("b"), 8}, 1);
  reads.acknowledge(3, second);
  reads.acknowledge(9, second + 100);  // This round was never started.
  EXPECT_THAT(reads.take_confirmed(joint), IsEmpty())
      << "only node 3 of the outgoing voters responded";
  reads.acknowledge(4, first);
  const auto confirmed = reads.take_confirmed(joint);
  ASSERT_THAT(confirmed, SizeIs(1));
  EXPECT_EQ(confirmed.front().index, 7u);
  EXPECT_EQ(reads.size(), 1u);
}

TEST(Payload, CopiesShareBytes) {
  const Payload one("some bytes");
  Payload other = one;
  EXPECT_EQ(other.bytes().data(), one.bytes().data());
  other = Payload();
  EXPECT_EQ(one.bytes(), "some bytes");
  EXPECT_TRUE(other.empty());
}

TEST(Describe, QuotedEscapesSpecialCharacters) {
  EXPECT_EQ(quoted("a\"\\\n\x01"), "\"a\\\"\\\\\\n\\x01\"");
}

}  // namespace
}  // namespace bookstore::raft
