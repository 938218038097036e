#include "checkout/idempotency/status_by_key.h"

#include <latch>

#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

using ::testing::Not;

class KeyReportTest : public RunnerTest {
 protected:
  Answer report(const std::string& key = kKey) {
    return report_purchase(TestDatabase::shared().pool(), Keys(platform_->key),
                           crypto::CustomerTokens(platform_->key), key, "", deadline());
  }
};

TEST_F(KeyReportTest, ReturnsCurrentOrderWithTokenForOneDay) {
  const Answer bought = checkout();
  ASSERT_EQ(bought.status, 202);
  EXPECT_EQ(code(report()), "in_progress") << "the order is still submitting";
  sql("UPDATE orders.orders SET state = 'completed', completed_transaction = 1, revision = 9");
  const Answer found = report();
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

TEST_F(KeyReportTest, ReplaysRejection) {
  set([](FakeServices::Answers& answers) {
    answers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_refusal_code("incorrect_cvc");
      return reply;
    };
  });
  const Answer refused = checkout();
  ASSERT_EQ(code(refused), "card_declined");
  const Answer found = report();
  EXPECT_EQ(found.status, refused.status);
  EXPECT_EQ(found.body, refused.body);
}

TEST_F(KeyReportTest, ReportsInProgressUntilLeaseExpires) {
  std::latch checking(1), goes_on(1);
  set([&](FakeServices::Answers& answers) {
    answers.billing = [&](rpc::ServerCall&, const auto&) {
      checking.count_down();
      goes_on.wait();
      return contracts::verification::CheckReply();
    };
  });
  auto answer = begin(cart());
  checking.wait();
  const Answer found = report();
  EXPECT_EQ(found.status, 409);
  EXPECT_EQ(code(found), "in_progress");
  EXPECT_EQ(header(found, "Retry-After"), "1");
  lapse_leases();
  EXPECT_EQ(code(report()), "no_such_purchase");
  goes_on.count_down();
  answer.get();
}

TEST_F(KeyReportTest, RejectsUnknownMissingAndInvalidKeys) {
  EXPECT_EQ(report("nobody-used-this-one").status, 404);
  EXPECT_EQ(code(report("")), "idempotency_key_missing");
  EXPECT_EQ(code(report("short")), "idempotency_key_invalid");
  EXPECT_EQ(code(report("has a blank in the middle")), "idempotency_key_invalid");
}

}  // namespace
}  // namespace bookstore::checkout
