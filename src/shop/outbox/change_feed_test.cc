#include "outbox/change_feed.h"

#include <atomic>
#include <set>
#include <thread>

#include "outbox/store.h"
#include "tests/fakes/outbox/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::outbox {
namespace {

class ChangeFeed : public OutboxTest {
 protected:
  static std::optional<FeedPage> read(const std::optional<Cursor>& after, size_t limit = 100) {
    return read_changes(pool(), after, limit, deadline()).value();
  }
  static void move_to(const std::string& state, const std::string& more = "") {
    sql("UPDATE orders.orders SET revision = revision + 1, response_body = '', review_until = "
        "now(), "
        "completed_transaction = 1, payment_due_at = now(), submit_bytes = '', state = '" +
        state + "'" + more);
  }
  static size_t delete_old(RetentionRule rule) {
    return apply_retention(pool(), rule, 3'600'000, 100, deadline()).value();
  }
  static std::vector<std::string> mails() {
    return texts("SELECT kind FROM orders.message WHERE destination_id = 0 ORDER BY message_id");
  }
};

TEST_F(ChangeFeed, OrdinaryOrderYieldsOneChangeAndOneMail) {
  for (const char* state : {"accepted", "executing", "completed", "completed"}) move_to(state);
  EXPECT_EQ(dispatch(), 1u);
  EXPECT_THAT(read({})->changes,
              testing::ElementsAre(testing::AllOf(testing::HasSubstr("order.completed"),
                                                  testing::HasSubstr(R"("version": 4)"))));
  EXPECT_THAT(mails(), testing::ElementsAre("confirmation"));
}

TEST_F(ChangeFeed, RejectionIsRecordedIfAcknowledgedAndMailedIfCardWasHeld) {
  move_to("rejected");
  EXPECT_EQ(dispatch(), 0u);
  move_to("awaiting_payment", ", acknowledged = true, pay_until = now()");
  move_to("rejected");
  EXPECT_EQ(dispatch(), 1u);
  EXPECT_THAT(mails(), testing::IsEmpty());
  move_to("in_review");
  move_to("rejected");
  EXPECT_EQ(dispatch(), 2u);
  EXPECT_THAT(mails(), testing::ElementsAre("owner", "not_completed"));
}

TEST_F(ChangeFeed, RefundThatSucceedsTwiceIsMailedOnceAndEndpointsGetTheirTypes) {
  add_endpoint("https://all.example");
  add_endpoint("https://failures.example", {"refund.failed"});
  for (const char* type : {"refund.succeeded", "refund.failed", "refund.succeeded"}) {
    sql(change_sql(type, 1, R"({"refund_id": "ref_1"})"));
    dispatch();
  }
  EXPECT_THAT(mails(), testing::ElementsAre("refund", "owner"));
  EXPECT_THAT(texts("SELECT count(*) FROM orders.message WHERE destination_id > 0 "
                    "GROUP BY destination_id ORDER BY destination_id"),
              testing::ElementsAre("3", "1"));
}

TEST_F(ChangeFeed, ChangeThatCommitsLateFollowsCursor) {
  const auto slow = pool().acquire(deadline());
  ASSERT_OK((*slow)->run(
      "BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; " + change_sql("dispute.opened"),
      deadline()));
  sql(change_sql("dispute.closed"));
  dispatch();
  const Cursor cursor = read({})->cursor;
  ASSERT_OK((*slow)->run("COMMIT", deadline()));
  dispatch();
  EXPECT_THAT(read(cursor)->changes, testing::ElementsAre(testing::HasSubstr("dispute.opened")));
}

TEST_F(ChangeFeed, ConsumerSeesEachChangeOnceWithConcurrentWritersAndDispatchers) {
  std::atomic<int> writers = 4;
  std::vector<std::jthread> threads;
  threads.reserve(4);
  for (int writer = 0; writer < 4; ++writer) {
    threads.emplace_back([&] {
      for (int round = 0; round < 20; ++round) {
        sql(change_sql("dispute.opened", 2));
        dispatch();
      }
      --writers;
    });
  }
  std::vector<std::string> seen;
  FeedPage page;
  for (bool was_done = false; !was_done || page.has_more;) {
    was_done = writers == 0;
    const auto cursor = parse_cursor(to_text(page.cursor));
    ASSERT_TRUE(cursor);
    page = read(cursor, 7).value();
    seen.insert(seen.end(), page.changes.begin(), page.changes.end());
  }
  EXPECT_EQ(seen.size(), 160u);
  EXPECT_EQ(std::set(seen.begin(), seen.end()).size(), 160u);
}

TEST_F(ChangeFeed, CursorFromBeforeRestoreIsRefused) {
  sql(change_sql("dispute.opened", 2));
  dispatch();
  const Cursor cursor = read({})->cursor;
  sql("DELETE FROM orders.change WHERE position = 2");
  EXPECT_FALSE(read(cursor));
  sql(change_sql("dispute.opened", 2));
  dispatch();
  EXPECT_FALSE(read(cursor));
}

TEST_F(ChangeFeed, RetentionRefusesOnlyCursorsThatAreBehind) {
  sql(change_sql("dispute.opened", 3));
  dispatch();
  const Cursor behind = read({}, 1)->cursor, current = latest_cursor(pool(), deadline()).value();
  EXPECT_EQ(delete_old(RetentionRule::kChanges), 0u);
  sql("UPDATE orders.change SET created_at = now() - interval '2 hours'");
  EXPECT_EQ(delete_old(RetentionRule::kChanges), 2u);
  sql(change_sql("dispute.closed"));
  dispatch();
  EXPECT_EQ(delete_old(RetentionRule::kChanges), 0u);
  EXPECT_FALSE(read(Cursor()));
  EXPECT_FALSE(read(behind));
  EXPECT_EQ(read(current).value().changes.size(), 1u);
}

TEST_F(ChangeFeed, RetentionKeepsPendingAndRecentMessages) {
  add_endpoint("https://all.example");
  sql(change_sql("withdrawal.closed", 3));
  dispatch();
  sql("UPDATE orders.message SET status = CASE WHEN message_id % 3 = 0 THEN status ELSE 'failed' "
      "END, created_at = now() - interval '2 hours' * (message_id % 3 < 2)::int");
  EXPECT_EQ(delete_old(RetentionRule::kMessages), 1u);
}

}  // namespace
}  // namespace bookstore::outbox
