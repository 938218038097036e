#include "checkout/idempotency/status_by_key.h"

#include <latch>

#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

using ::testing::Not;

class StatusByKeyTest : public RunnerTest {
 protected:
  Response report(const std::string& key = kKey) {
    return status_by_key(TestDatabase::shared().pool(), HmacKeys(platform_->key),
                         crypto::CustomerTokens(platform_->key), key, "", deadline());
  }
};

TEST_F(StatusByKeyTest, ReturnsCurrentOrderWithTokenForOneDay) {
  const Response bought = checkout();
  ASSERT_EQ(bought.status, 202);
  EXPECT_EQ(code(report()), "in_progress") << "the order is still submitting";
  sql("UPDATE orders.orders SET state = 'completed', completed_transaction = 1, revision = 9");
  const Response found = report();
  EXPECT_EQ(found.status, 200);
  EXPECT_EQ(header(found, "Location"), header(bought, "Location"));
  EXPECT_EQ(text(parse(found), "id"), text(parse(bought), "id"));
  EXPECT_EQ(text(parse(found), "status"), "completed");
  // A shopper who reloads the page before the response arrives can still cancel the order.
  EXPECT_FALSE(text(parse(bought), "customer_token").empty());
  EXPECT_EQ(text(parse(found), "customer_token"), text(parse(bought), "customer_token"));
  sql("UPDATE orders.orders SET created_at = now() - interval '25 hours'");
  EXPECT_THAT(report().body, Not(testing::HasSubstr("customer_token")));
  EXPECT_EQ(count("orders.orders"), 1);
}

TEST_F(StatusByKeyTest, ReplaysRejection) {
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("incorrect_cvc");
      return reply;
    };
  });
  const Response rejected = checkout();
  ASSERT_EQ(code(rejected), "card_declined");
  const Response found = report();
  EXPECT_EQ(found.status, rejected.status);
  EXPECT_EQ(found.body, rejected.body);
}

TEST_F(StatusByKeyTest, ReportsInProgressUntilLeaseExpires) {
  std::latch checking(1), resume(1);
  set([&](FakeServices::Handlers& handlers) {
    handlers.billing = [&](rpc::ServerCall&, const auto&) {
      checking.count_down();
      resume.wait();
      return contracts::verification::CheckReply();
    };
  });
  auto response = begin(cart());
  checking.wait();
  const Response found = report();
  EXPECT_EQ(found.status, 409);
  EXPECT_EQ(code(found), "in_progress");
  EXPECT_EQ(header(found, "Retry-After"), "1");
  expire_leases();
  EXPECT_EQ(code(report()), "no_such_purchase");
  resume.count_down();
  response.get();
}

TEST_F(StatusByKeyTest, KeyOfChargedLostOrderCreatesNoOrder) {
  const std::string lost_id = "ord_00000000000000000000000001";
  postgres::Pool& pool = TestDatabase::shared().pool();
  ASSERT_TRUE(
      pool.query({"INSERT INTO orders.lost_order VALUES ($1, true, $2, 'EUR', 940, '', "
                  "'provider', '')"},
                 {lost_id, postgres::Bytes{HmacKeys(platform_->key).idempotency(kKey, "").hash}},
                 deadline())
          .ok());
  for (const Response& response : {checkout(), report()}) {
    EXPECT_EQ(response.status, 409);
    EXPECT_EQ(code(response), "order_lost");
    EXPECT_THAT(response.body, testing::HasSubstr(lost_id));
  }
  EXPECT_EQ(count("orders.orders"), 0);
  sql("UPDATE orders.lost_order SET charged = false");
  EXPECT_EQ(checkout().status, 202) << "an uncharged lost order leaves its key usable";
  sql("DELETE FROM orders.lost_order");
}

TEST_F(StatusByKeyTest, RejectsUnknownMissingAndInvalidKeys) {
  EXPECT_EQ(report("an-unused-key-000000").status, 404);
  EXPECT_EQ(code(report("")), "idempotency_key_missing");
  EXPECT_EQ(code(report("short")), "idempotency_key_invalid");
  EXPECT_EQ(code(report("has a blank in the middle")), "idempotency_key_invalid");
}

}  // namespace
}  // namespace bookstore::checkout
