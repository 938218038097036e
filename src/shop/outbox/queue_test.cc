#include "outbox/queue.h"

#include "outbox/store.h"
#include "tests/fakes/outbox/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::outbox {
namespace {

class OutboxQueue : public OutboxTest {
 protected:
  void queue(int count) {
    endpoint_ = add_endpoint("https://receiver.example");
    sql(change_sql("withdrawal.closed", count));
    while (dispatch() > 0) continue;
  }
  std::optional<LeasedBatch> lease() { return lease_batch(pool(), endpoint_, deadline()).value(); }
  static size_t finish(const LeasedBatch& batch, const std::vector<Attempt>& attempts) {
    return finish_batch(pool(), batch, attempts, deadline()).value();
  }
  static void end_pause() {
    sql("UPDATE orders.destination SET paused_until = now(), lease_until = now()");
  }

  int64_t endpoint_ = 0;
};

TEST_F(OutboxQueue, ExpiredLeaseIsTakenOverAndCannotReleaseItsSuccessor) {
  queue(2);
  const LeasedBatch first = lease().value();
  EXPECT_FALSE(lease());
  end_pause();
  EXPECT_EQ(lease().value().messages.size(), 2u);
  EXPECT_FALSE(renew_lease(pool(), first, deadline()).value());
  finish(first, {{}});
  EXPECT_FALSE(lease());
}

TEST_F(OutboxQueue, DrillLeasesNothingAndKeepsItsMessages) {
  queue(2);
  sql("SELECT executor.begin_drill()");
  EXPECT_FALSE(lease());
  sql("SELECT executor.end_drill()");
  EXPECT_EQ(lease().value().messages.size(), 2u);
}

TEST_F(OutboxQueue, FailurePausesDestinationAndNewMessagesComeFirst) {
  queue(2);
  const LeasedBatch batch = lease().value();
  finish(batch, {{Verdict::kUnreachable, "refused"}});
  const auto delays = texts(
      "SELECT paused_until - due_at FROM orders.destination JOIN orders.message "
      "USING (destination_id) WHERE attempts = 1");
  EXPECT_THAT(delays, testing::ElementsAre("00:00:01"));
  sql("UPDATE orders.destination SET paused_until = now() + interval '1 minute'");
  EXPECT_FALSE(lease());
  end_pause();
  const LeasedBatch next = lease().value();
  EXPECT_EQ(next.messages.at(0).id, batch.messages[1].id);
  EXPECT_EQ(next.destination.last_error, "refused");
  finish(next, {{}, {}});
  EXPECT_EQ(list_endpoints(pool(), deadline())->at(0).failures, 0);
}

TEST_F(OutboxQueue, DeferredMessagesAreReportedAndDelayNoOtherMessage) {
  queue(11);
  const LeasedBatch batch = lease().value();
  finish(batch, std::vector<Attempt>(10, {Verdict::kDeferred, "450"}));
  const LeasedBatch next = lease().value();
  EXPECT_EQ(next.messages.at(0).id, batch.messages.at(10).id);
  EXPECT_EQ(next.destination.last_error, "450");
}

TEST_F(OutboxQueue, OldBacklogFailsOnlyInLastingOutageAndCanBeRetried) {
  queue(20);
  sql("UPDATE orders.message SET queued_at = now() - interval '4 days'");
  std::vector<size_t> failed;
  for (; const auto batch = lease(); end_pause())
    failed.push_back(finish(*batch, {{Verdict::kUnreachable, "refused"}}));
  EXPECT_THAT(failed, testing::ElementsAre(1, 1, 1, 1, 1, 1, 1, 13));
  EXPECT_EQ(retry_failed_messages(pool(), deadline()).value(), 20u);
  EXPECT_EQ(finish(lease().value(), {{Verdict::kUnreachable, "refused"}}), 0u);
}

TEST_F(OutboxQueue, DeletingEndpointDeletesItsBacklog) {
  queue(2);
  const LeasedBatch batch = lease().value();
  finish(batch, {{}});
  EXPECT_TRUE(delete_endpoint(pool(), endpoint_, deadline()).value());
  EXPECT_FALSE(retry_message(pool(), batch.messages[0].id, deadline()).value());
  EXPECT_THAT(texts("SELECT status FROM orders.message"), testing::ElementsAre("delivered"));
}

TEST_F(OutboxQueue, OrderLinkIsNotQueuedWhileAnotherIsPending) {
  ASSERT_OK(queue_order_link(pool(), order_, deadline()));
  sql("UPDATE orders.message SET reference = 'earlier'");
  ASSERT_OK(queue_order_link(pool(), order_, deadline()));
  EXPECT_EQ(texts("SELECT kind FROM orders.message").size(), 1u);
}

TEST_F(OutboxQueue, QueriesReadFewRowsOfLargeBacklog) {
  queue(5'000);
  sql("VACUUM ANALYZE orders.message, orders.change");
  // Flushes the statistics of the shared connections, which rows_read() would otherwise count.
  database().allow_connections(false);
  database().allow_connections(true);
  postgres::Pool own({database().conninfo(), 1}, database().clock());
  const int64_t before = postgres::rows_read(own);
  ASSERT_OK(read_queue_state(own, deadline()));
  ASSERT_OK(dispatch_changes(own, true, deadline()));
  ASSERT_OK(list_messages(own, {.limit = 10}, deadline()));
  const LeasedBatch batch = lease_batch(own, endpoint_, deadline())->value();
  ASSERT_OK(finish_batch(own, batch, {{Attempt()}}, deadline()));
  EXPECT_LT(postgres::rows_read(own) - before, 1'000);
}

}  // namespace
}  // namespace bookstore::outbox
