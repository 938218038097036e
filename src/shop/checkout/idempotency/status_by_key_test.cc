#include "checkout/idempotency/status_by_key.h"

#include <gtest/gtest.h>

#include <latch>

#include "gmock/gmock.h"
#include "tests/fakes/checkout/runner_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::checkout {
namespace {

const std::string kRandomSecret =
    "9f2c41d07be85a36c1e0f74b29d8a6530c7e1b94f62a8d35e07b4c19a8f3d256";

TEST(RecoverySecret, AcceptsRandomSecretAndAbsentHeader) {
  EXPECT_TRUE(valid_recovery_secret(kRandomSecret, "order-2026-000777"));
  EXPECT_TRUE(valid_recovery_secret("", "order-2026-000777"));
}

TEST(RecoverySecret, RejectsShortPaddedAndNonHexadecimalSecrets) {
  for (const std::string& weak :
       {kRandomSecret.substr(1), kRandomSecret + "0", "g" + kRandomSecret.substr(1),
        std::string(54, '0') + "2026000777"}) {
    EXPECT_FALSE(valid_recovery_secret(weak, "order-2026-000777")) << weak;
  }
}

TEST(RecoverySecret, RejectsSecretThatOverlapsKey) {
  for (const std::string& key : {kRandomSecret, kRandomSecret.substr(32), "k-" + kRandomSecret}) {
    EXPECT_FALSE(valid_recovery_secret(kRandomSecret, key)) << key;
  }
}

TEST(RecoverySecret, HashDiffersPerKey) {
  EXPECT_NE(recovery_hash(kRandomSecret, "order-2026-000777"),
            recovery_hash(kRandomSecret, "order-2026-000778"));
}

using ::testing::Not;

constexpr char kSecret[] = "9f2c41d07be85a36c1e0f74b29d8a6530c7e1b94f62a8d35e07b4c19a8f3d256";
constexpr char kOtherSecret[] = "1b94f62a8d35e07b4c19a8f3d2569f2c41d07be85a36c1e0f74b29d8a6530c7e";
constexpr char kBuyer[] = "cus_0000000000000000000000000A";
constexpr char kOtherBuyer[] = "cus_0000000000000000000000000B";

class StatusByKeyTest : public RunnerTest {
 protected:
  Response report(const std::string& key = kKey, const std::string& secret = "",
                  const std::string& customer_id = "") {
    return status_by_key(TestDatabase::shared().pool(), HmacKeys(platform_->key),
                         keys::CustomerTokens(platform_->key),
                         {key, secret, customer_id, "", platform_->clock.wall_ms()}, deadline());
  }
  Response checkout_with_secret(const std::string& secret = kSecret) {
    const auto promise = std::make_shared<std::promise<Response>>();
    platform_->runner.run(
        cart(), {.idempotency_key = kKey, .customer_id = kBuyer, .recovery_secret = secret},
        [promise](Response response) { promise->set_value(std::move(response)); });
    return promise->get_future().get();
  }
  void complete() {
    sql("UPDATE orders.orders SET state = 'completed', completed_transaction = 1, revision = 9");
  }
  static void expect_status_only(const Response& response) {
    EXPECT_EQ(text(parse(response), "status"), "completed");
    for (const char* field : {"customer_token", "lines", "totals", "last4"})
      EXPECT_THAT(response.body, Not(testing::HasSubstr(field)));
  }
};

TEST_F(StatusByKeyTest, SecretYieldsCurrentOrderAndTokenUntilTokenExpires) {
  const Response bought = checkout_with_secret();
  ASSERT_EQ(bought.status, 202);
  EXPECT_EQ(report().status, 200);
  complete();
  const Response found = report(kKey, kSecret);
  EXPECT_EQ(found.status, 200);
  EXPECT_EQ(header(found, "Location"), header(bought, "Location"));
  EXPECT_EQ(text(parse(found), "status"), "completed");
  EXPECT_EQ(parse(found)["lines"], parse(bought)["lines"]);
  EXPECT_FALSE(text(parse(bought), "customer_token").empty());
  EXPECT_EQ(text(parse(found), "customer_token"), text(parse(bought), "customer_token"));
  sql("UPDATE orders.orders SET created_at = now() - interval '721 hours'");
  expect_status_only(report(kKey, kSecret));
  EXPECT_EQ(count("orders.orders"), 1);
}

TEST_F(StatusByKeyTest, KeyWithoutBuyersCredentialYieldsStatusOnly) {
  ASSERT_EQ(checkout_with_secret().status, 202);
  complete();
  expect_status_only(report());
  expect_status_only(report(kKey, kOtherSecret));
  expect_status_only(report(kKey, "", kOtherBuyer));
}

TEST_F(StatusByKeyTest, CheckoutWithoutSecretIsRecoveredOnlyByToken) {
  ASSERT_EQ(checkout_with_secret("").status, 202);
  complete();
  expect_status_only(report());
  expect_status_only(report(kKey, kSecret));
  EXPECT_TRUE(parse(report(kKey, "", kBuyer)).contains("lines"));
}

TEST_F(StatusByKeyTest, SecretOfOrderWithoutCustomerYieldsStatusOnly) {
  ASSERT_EQ(checkout_with_secret().status, 202);
  complete();
  sql("UPDATE orders.orders SET customer_id = NULL");
  expect_status_only(report(kKey, kSecret));
}

TEST_F(StatusByKeyTest, SameBodyIsReplayedOnlyWithSameSecret) {
  const Response bought = checkout_with_secret();
  complete();
  for (const char* field : {"id", "customer_token"})
    EXPECT_EQ(text(parse(checkout_with_secret()), field), text(parse(bought), field));
  EXPECT_EQ(code(checkout_with_secret("")), "key_reused");
  EXPECT_EQ(code(checkout_with_secret(kOtherSecret)), "key_reused");
}

TEST_F(StatusByKeyTest, WeakSecretIsRejectedBeforeOrderIsCreated) {
  const std::string weak(64, '0');
  EXPECT_EQ(code(checkout_with_secret(weak)), "recovery_secret_invalid");
  EXPECT_EQ(code(report(kKey, weak)), "recovery_secret_invalid");
  EXPECT_EQ(count("orders.orders"), 0);
}

TEST_F(StatusByKeyTest, ShowsReasonOfRejectionOnlyToBuyer) {
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("incorrect_cvc");
      return reply;
    };
  });
  const Response rejected = checkout_with_secret();
  ASSERT_EQ(code(rejected), "card_declined");
  for (const Response& found : {report(kKey, kSecret), report(kKey, "", kBuyer)}) {
    EXPECT_EQ(found.status, rejected.status);
    EXPECT_EQ(found.body, rejected.body);
  }
  for (const Response& found : {report(), report(kKey, kOtherSecret, kOtherBuyer)}) {
    EXPECT_EQ(code(found), "order_declined");
    EXPECT_THAT(found.body, Not(testing::HasSubstr("cvc")));
  }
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
  ASSERT_OK(pool.query({"INSERT INTO orders.lost_order VALUES ($1, true, $2, 'EUR', 940, '', "
                        "'provider', '')"},
                       {lost_id, postgres::Bytes{HmacKeys(platform_->key).idempotency(kKey)}},
                       deadline()));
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
