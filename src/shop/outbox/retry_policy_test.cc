#include <gtest/gtest.h>

#include "outbox/message.h"

namespace bookstore::outbox {
namespace {

TEST(RetryPolicy, OnlyPermanentReplyForMessageRejectsIt) {
  EXPECT_EQ(verdict_of_smtp_reply(550, /*is_for_message=*/true), Verdict::kRejected);
  EXPECT_EQ(verdict_of_smtp_reply(451, /*is_for_message=*/true), Verdict::kDeferred);
  EXPECT_EQ(verdict_of_smtp_reply(421, /*is_for_message=*/true), Verdict::kDeferred);
  EXPECT_EQ(verdict_of_smtp_reply(421, /*is_for_message=*/false), Verdict::kUnreachable);
  EXPECT_EQ(verdict_of_smtp_reply(530, /*is_for_message=*/true), Verdict::kUnreachable);
  EXPECT_EQ(verdict_of_smtp_reply(550, /*is_for_message=*/false), Verdict::kUnreachable);
}

TEST(RetryPolicy, DeferredMessageBacksOffAndFailsAfterThreeDays) {
  Message message;
  for (NextState next; (next = next_state(message, Verdict::kDeferred)).status == "pending";) {
    ASSERT_GE(next.delay_ms, 5'000);
    message.queued_ms += next.delay_ms;
    ++message.attempts;
  }
  EXPECT_EQ(message.queued_ms / 3'600'000, 72);
  EXPECT_LT(message.attempts, 100);
  EXPECT_EQ(next_state(message, Verdict::kDeferred).status, "failed");
  EXPECT_EQ(next_state(message, Verdict::kDelivered).status, "delivered");
}

TEST(RetryPolicy, OutageDoesNotDelayMessageBeyondPauseOfDestination) {
  EXPECT_EQ(next_state({.attempts = 50}, verdict_of_http_status(503)).delay_ms, 0);
  EXPECT_GT(next_state({.attempts = 50}, verdict_of_http_status(500)).delay_ms, 0);
}

}  // namespace
}  // namespace bookstore::outbox
