#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/buyer_fixture.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class PaidOrderRoutesTest : public BuyerTest {
 protected:
  std::string listed_orders() {
    return get("/v1/customers/me/orders", {{"Authorization", ada_.authorization}}).body;
  }
  static int64_t stock() {
    return sql("SELECT initial FROM inventory.stock WHERE book_id = 'dune'")
        .row_or_die()
        .int64("initial");
  }
};

TEST_F(PaidOrderRoutesTest, RepeatedCancelRefundsAndRestocksOnce) {
  const int64_t stock_before = stock();
  for (int times = 0; times < 2; ++times) {
    const http::Response response = call("POST", ada_, "/cancel");
    EXPECT_EQ(response.status, 200) << response.body;
    EXPECT_THAT(response.body, HasSubstr(R"("fulfilment":{"status":"canceled"})"));
  }
  EXPECT_EQ(count_rows("orders.refund"), 1);
  EXPECT_EQ(stock(), stock_before + 2);
  EXPECT_THAT(call("GET", ada_, "/fulfilment").body,
              HasSubstr(R"("minor":2598},"status":"pending")"));
  EXPECT_THAT(listed_orders(), HasSubstr(R"("fulfilment":{"status":"canceled"})"));
}

TEST_F(PaidOrderRoutesTest, RefundWithoutMoneyIsNotListed) {
  ASSERT_EQ(call("POST", ada_, "/cancel").status, 200);
  sql("WITH parts AS (UPDATE orders.refund_part SET goods_minor = 0, goods_tax_minor = 0) "
      "UPDATE orders.refund SET amount_minor = 0");
  EXPECT_THAT(call("GET", ada_, "/fulfilment").body, HasSubstr(R"("refunds":[])"));
}

TEST_F(PaidOrderRoutesTest, CancelAfterFirstShipmentIsTooLate) {
  ship_one_copy(ada_);
  EXPECT_EQ(code(call("POST", ada_, "/cancel")), "too_late_to_cancel");
  EXPECT_EQ(count_rows("orders.refund"), 0);
  EXPECT_THAT(listed_orders(), HasSubstr(R"("fulfilment":{"status":"partly_shipped"})"));
  ship_one_copy(ada_);
  EXPECT_THAT(call("GET", ada_, "").body, HasSubstr(R"("fulfilment":{"status":"shipped"})"));
}

TEST_F(PaidOrderRoutesTest, BuyerSeesTrackingButNeitherRefundReasonNorFailure) {
  ship_one_copy(ada_);
  const auto refunded = fulfilment::refund(
      platform_->backends.pool, target_of(ada_), {"key", "refund"},
      {.reason = "tiresome customer", .amount_minor = 100}, TestDatabase::shared().deadline());
  ASSERT_TRUE(refunded.ok() && !refunded->rejection) << refunded.status();
  sql("UPDATE orders.refund SET status = 'failed', failure = 'lost_or_stolen_card'");
  const std::string shown = call("GET", ada_, "/fulfilment").body;
  EXPECT_THAT(shown, HasSubstr("https://track.example/JJD01"));
  EXPECT_THAT(shown, HasSubstr(R"("minor":100},"status":"pending")"));
  for (const std::string& body : {shown, call("GET", ada_, "/receipt").body}) {
    EXPECT_THAT(body, Not(HasSubstr("tiresome")));
    EXPECT_THAT(body, Not(HasSubstr("stolen")));
  }
}

TEST_F(PaidOrderRoutesTest, RoutesRequireOwnCompletedOrder) {
  const Purchase bob = buy("bob@example.org", "", orders::State::kExecuting);
  ship_one_copy(ada_);
  for (const auto& [method, suffix] :
       {std::pair("GET", "/fulfilment"), std::pair("GET", "/receipt"),
        std::pair("POST", "/receipt"), std::pair("POST", "/withdrawal")}) {
    SCOPED_TRACE(suffix);
    EXPECT_EQ(code(call(method, {ada_.id, bob.authorization}, suffix)), "not_your_order");
    EXPECT_EQ(code(call(method, {kNoOrder, bob.authorization}, suffix)), "no_such_order");
    EXPECT_EQ(code(call(method, bob, suffix)), "order_not_completed");
  }
  EXPECT_EQ(count_rows("orders.withdrawal"), 0);
}

TEST_F(PaidOrderRoutesTest, WithdrawalNeedsShipmentAndItsRepeatChangesNothing) {
  EXPECT_EQ(code(call("POST", ada_, "/withdrawal")), "action_refused");
  ship_one_copy(ada_);
  const std::string long_note = json::write(json::Object{{"note", std::string(501, 'a')}});
  EXPECT_THAT(call("POST", ada_, "/withdrawal", long_note).body, HasSubstr(R"("pointer":"/note")"));
  EXPECT_THAT(call("GET", ada_, "/fulfilment").body, HasSubstr(R"("can_withdraw":true)"));
  const http::Response first = call("POST", ada_, "/withdrawal", R"({"note":"Wrong book"})");
  EXPECT_THAT(first.body, HasSubstr(R"("can_withdraw":true)"));
  EXPECT_THAT(first.body, HasSubstr(R"("note":"Wrong book")"));
  EXPECT_EQ(call("POST", ada_, "/withdrawal", R"({"note":"Wrong book"})").body, first.body);
}

TEST_F(PaidOrderRoutesTest, ReceiptFormAuthenticatesWithTokenInBody) {
  const auto submit = [&](const std::string& token) {
    return send("POST", "/v1/orders/" + ada_.id + "/receipt",
                {{"Content-Type", "application/x-www-form-urlencoded"}, {"Accept", "text/html"}},
                "access_token=" + token);
  };
  const http::Response response = submit(ada_.authorization.substr(sizeof "Bearer"));
  EXPECT_THAT(std::string(response.headers.get("Content-Type")), HasSubstr("text/html"));
  EXPECT_THAT(response.body, HasSubstr("Dune"));
  EXPECT_EQ(code(submit("forged")), "customer_token_invalid");
}

}  // namespace
}  // namespace bookstore::orchestrator
