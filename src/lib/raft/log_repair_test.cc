// Tests how a node that lost log entries behaves during repair, and when the repair completes.
#include "raft/log_repair.h"

#include <gtest/gtest.h>

#include "raft/log/memory_storage.h"
#include "raft/node.h"

namespace bookstore::raft {
namespace {

const JointVoters kThreeVoters{{1, 2, 3}, {}};

TEST(LogRepair, CompletesWhenLeadersLogIsDurable) {
  LogRepair repair(5, 77);
  repair.record_match(9);
  EXPECT_FALSE(repair.is_complete(9)) << "the leader's last index is unknown";
  repair.set_leader_last_index(10);
  EXPECT_FALSE(repair.is_complete(20)) << "only 9 of the 20 entries match the leader's";
  repair.record_match(10);
  EXPECT_FALSE(repair.is_complete(9)) << "the last entry is not durable yet";
  EXPECT_TRUE(repair.is_complete(10));
}

TEST(LogRepair, NewTermDiscardsProgress) {
  LogRepair repair(5, 77);
  repair.set_leader_last_index(6);
  repair.record_match(6);
  repair.reset_for_new_term();
  EXPECT_FALSE(repair.is_complete(6));
  repair.set_leader_last_index(7);
  EXPECT_FALSE(repair.is_complete(7));
}

TEST(LogRepair, DetectsLostQuorum) {
  LogRepair repair(5, 77);
  repair.record_voter_state(3, false);
  EXPECT_FALSE(repair.quorum_lost(1, kThreeVoters));
  repair.record_voter_state(2, true);
  EXPECT_TRUE(repair.quorum_lost(1, kThreeVoters));
}

// One of three nodes, with a corrupt log. Entries 1 to 3 are intact. Entries 4 and 5 of term 1 are
// present, but the lost records may have overwritten them.
class LogRepairNodeTest : public testing::Test {
 protected:
  LogRepairNodeTest() : storage_(ConfState{{1, 2, 3}, {}, {}, {}, false}) {
    for (Index index = 1; index <= 5; ++index) {
      Entry entry;
      entry.term = 1;
      entry.index = index;
      storage_.append({&entry, 1});
    }
    storage_.set_hard_state({2, kNoNode, 3});
    node_.emplace(Options{.id = 1, .lost_after = 3}, storage_, random_);
    process();
  }

  // Persists and advances every pending Ready. Returns the messages sent.
  std::vector<Message> process() {
    std::vector<Message> sent;
    while (node_->has_ready()) {
      Ready ready = node_->ready();
      storage_.append(ready.entries);
      if (ready.hard_state) storage_.set_hard_state(*ready.hard_state);
      for (Message& message : ready.messages) sent.push_back(std::move(message));
      node_->advance();
    }
    return sent;
  }
  std::vector<Message> step(Message message) {
    EXPECT_EQ(node_->step(std::move(message)), StepResult::kOk);
    return process();
  }
  Message vote_request(Index last) {
    return {
        .type = MessageType::kVote, .from = 2, .to = 1, .term = 9, .log_term = 8, .index = last};
  }
  Message heartbeat() {
    return {.type = MessageType::kHeartbeat, .from = 2, .to = 1, .term = 3, .commit = 6};
  }
  Message leader_repair_resp(Index last) {
    return {.type = MessageType::kRepairResp,
            .from = 2,
            .to = 1,
            .log_term = 3,
            .index = last,
            .read_round = node_->core().log_repair()->nonce()};
  }
  Message append(Index after, Term after_term, size_t count) {
    Message message{.type = MessageType::kAppend,
                    .from = 2,
                    .to = 1,
                    .term = 3,
                    .log_term = after_term,
                    .index = after,
                    .commit = 4};
    for (size_t i = 1; i <= count; ++i) {
      Entry entry;
      entry.term = 3;
      entry.index = after + i;
      message.entries.push_back(entry);
    }
    return message;
  }

  base::SeededRandom random_{1};
  MemoryStorage storage_;
  std::optional<Node> node_;
};

TEST_F(LogRepairNodeTest, RejectsVoteEvenForLongerLog) {
  const auto sent = step(vote_request(100));
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].type, MessageType::kVoteResp);
  EXPECT_TRUE(sent[0].reject);
}

// Regression test for simulator seed 8823: a rejection must carry a term, but the node had none.
TEST(LogRepair, DropsPreVoteBeforeFirstElection) {
  base::SeededRandom random(1);
  const MemoryStorage storage(ConfState{{1, 2, 3}, {}, {}, {}, false});
  Node node(Options{.id = 1, .lost_after = 0}, storage, random);
  ASSERT_EQ(node.core().term(), 0u);
  EXPECT_EQ(node.step({.type = MessageType::kPreVote, .from = 2, .to = 1, .term = 1}),
            StepResult::kOk);
  EXPECT_FALSE(node.has_ready() && !node.ready().messages.empty());
}

TEST_F(LogRepairNodeTest, SendsRepairRequestsInsteadOfCampaigning) {
  std::vector<Message> sent;
  for (int i = 0; i < 40 && sent.empty(); ++i) {
    node_->tick();
    sent = process();
  }
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[0].type, MessageType::kRepair);
  EXPECT_EQ(node_->core().role(), Role::kFollower);
  node_->campaign();
  EXPECT_TRUE(process().empty());
}

TEST_F(LogRepairNodeTest, SendsRepairRequestOnHeartbeatUntilLeaderResponds) {
  const auto sent = step(heartbeat());
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[0].type, MessageType::kRepair);
  EXPECT_EQ(sent[0].index, 3u);
  EXPECT_EQ(sent[1].type, MessageType::kHeartbeatResp);
  step(leader_repair_resp(6));
  EXPECT_EQ(step(heartbeat()).size(), 1u) << "the repair request is not repeated";
}

TEST_F(LogRepairNodeTest, IgnoresCommitIndexInHeartbeat) {
  step(heartbeat());
  EXPECT_EQ(node_->core().log().committed(), 3u);
}

TEST_F(LogRepairNodeTest, VotesAgainAfterReceivingLeadersWholeLog) {
  step(heartbeat());
  step(leader_repair_resp(6));
  step(append(3, 1, 2));
  EXPECT_TRUE(node_->core().log_repair().has_value()) << "entry 6 is still missing";
  step(append(5, 3, 1));
  EXPECT_FALSE(node_->core().log_repair().has_value());
  Message request = vote_request(100);
  request.by_transfer = true;  // Bypasses the leader lease.
  const auto sent = step(request);
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_FALSE(sent[0].reject);
}

// The local log is as long as the leader's from the start, but holds entries that the lost records
// overwrote. If length were enough, the node would vote for a candidate that lacks entry 4 of term
// 2.
TEST_F(LogRepairNodeTest, EqualLogLengthDoesNotCompleteRepair) {
  step(heartbeat());
  step(leader_repair_resp(5));
  step(append(3, 1, 0));
  EXPECT_TRUE(node_->core().log_repair().has_value()) << "the logs match only up to index 3";
  step(append(3, 1, 2));
  EXPECT_FALSE(node_->core().log_repair().has_value());
  EXPECT_EQ(node_->core().log().term(5), 3u);
}

TEST_F(LogRepairNodeTest, IgnoresResponseWithWrongNonceOrNotFromCurrentLeader) {
  step(heartbeat());
  step(append(3, 1, 2));
  Message wrong_nonce = leader_repair_resp(4);
  wrong_nonce.read_round ^= 1;
  step(wrong_nonce);
  Message no_leader = leader_repair_resp(4);
  no_leader.log_term = 0;  // A non-leader may have lost, in a restart, entries that it sent.
  step(no_leader);
  Message earlier_term = leader_repair_resp(4);
  earlier_term.log_term = 2;
  step(earlier_term);
  EXPECT_TRUE(node_->core().log_repair().has_value());
  step(leader_repair_resp(5));
  EXPECT_FALSE(node_->core().log_repair().has_value());
}

TEST_F(LogRepairNodeTest, RepairResponseReportsOwnRepair) {
  const auto sent = step({.type = MessageType::kRepair, .from = 3, .to = 1});
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].type, MessageType::kRepairResp);
  EXPECT_EQ(sent[0].index, 5u);
  EXPECT_EQ(sent[0].log_term, 0u) << "the node is not a leader";
  EXPECT_TRUE(sent[0].reject);
}

// A delayed acknowledgement from before the corruption raises the leader's match index again, so
// the node must repeat its repair request.
TEST_F(LogRepairNodeTest, RepeatsRepairRequestWhenRejectingAppend) {
  step(heartbeat());
  step(leader_repair_resp(9));
  step(append(3, 1, 1));
  const auto sent = step(append(8, 3, 1));
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[0].type, MessageType::kRepair);
  EXPECT_EQ(sent[0].index, 4u) << "entries received since the corruption are intact";
  EXPECT_TRUE(sent[1].reject);
}

// Covers the leader's side of the repair.
TEST(LogRepair, LeaderResetsMatchAndProbesFromIntactIndex) {
  base::SeededRandom random(1);
  MemoryStorage storage(ConfState{{1, 2}, {}, {}, {}, false});
  Node leader(Options{.id = 1, .pre_vote = false}, storage, random);
  const auto process = [&] {
    std::vector<Message> sent;
    while (leader.has_ready()) {
      Ready ready = leader.ready();
      storage.append(ready.entries);
      if (ready.hard_state) storage.set_hard_state(*ready.hard_state);
      for (Message& message : ready.messages) sent.push_back(std::move(message));
      leader.advance();
    }
    return sent;
  };
  const auto step = [&](Message message) {
    message.from = 2;
    message.to = 1;
    EXPECT_EQ(leader.step(std::move(message)), StepResult::kOk);
    return process();
  };
  leader.campaign();
  process();
  step({.type = MessageType::kVoteResp, .term = 1});
  for (int i = 0; i < 5; ++i) EXPECT_EQ(leader.propose("x"), StepResult::kOk);
  process();
  step({.type = MessageType::kAppendResp, .term = 1, .index = 6});
  ASSERT_EQ(leader.core().tracker().find(2)->match(), 6u);

  const auto sent = step({.type = MessageType::kRepair, .index = 3, .read_round = 77});
  ASSERT_EQ(sent.size(), 2u);
  EXPECT_EQ(sent[0].type, MessageType::kRepairResp);
  EXPECT_EQ(sent[0].index, 6u);
  EXPECT_EQ(sent[0].log_term, 1u);
  EXPECT_EQ(sent[0].read_round, 77u);
  EXPECT_EQ(sent[1].type, MessageType::kAppend);
  EXPECT_EQ(sent[1].index, 3u);
  EXPECT_EQ(leader.core().tracker().find(2)->match(), 0u);
}

}  // namespace
}  // namespace bookstore::raft
