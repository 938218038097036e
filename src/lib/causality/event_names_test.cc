#include "causality/event_names.h"

#include <gtest/gtest.h>

namespace bookstore::causality {
namespace {

TEST(EventNames, SplitReturnsActionAndPeer) {
  const std::string text = with_peer("Init failed CANCELLED", "fraud-2");
  EXPECT_EQ(text, "Init failed CANCELLED (fraud-2)");
  EXPECT_EQ(split_peer(text).action, "Init failed CANCELLED");
  EXPECT_EQ(split_peer(text).peer, "fraud-2");
}

TEST(EventNames, TextWithoutPeerIsUnchanged) {
  for (const char* text : {"", " ", " )", "send Init", "recv Init (clock too large, not merged)"}) {
    EXPECT_EQ(split_peer(text).action, text);
    EXPECT_EQ(split_peer(text).peer, "");
  }
}

TEST(EventNames, EachKindOfHostIsDescribed) {
  EXPECT_EQ(describe_host("fraud-2"), "scores the fraud risk");
  EXPECT_EQ(describe_host("fraud#1"), "fraud repeats its checks (restart 1)");
  EXPECT_EQ(describe_host("executor-2.7.2"),
            "executor-2 executes the order as the leader of Raft term 7");
  EXPECT_EQ(describe_host("orchestrator-1#pay"),
            "orchestrator-1 has the payment authorised and submits the order");
  EXPECT_EQ(describe_host("orchestrator-1#c1"),
            "orchestrator-1 clears the order from the checkers");
  EXPECT_EQ(describe_host("orchestrator-1#c2"),
            "orchestrator-1 clears the order from the checkers (try 2)");
  EXPECT_EQ(describe_host("orchestrator-1#r3"),
            "orchestrator-1 records a decision on revision 3 of the order");
  EXPECT_EQ(describe_host("orchestrator-1#3"),
            "orchestrator-1 submits the order under its lease number 3");
  EXPECT_EQ(describe_host("other"), "");
}

}  // namespace
}  // namespace bookstore::causality
