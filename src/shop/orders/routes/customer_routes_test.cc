#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

using contracts::executor::AdminReply;
using orders::State;
using ::testing::HasSubstr;

// Creates one accepted order for the customer Ada.
class CustomerRoutesTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    const http::Response bought = checkout(cart());
    ada_ = "Bearer " + token_of(bought);
    order_id_ = id_of(bought);
    project(order_id_, State::kAccepted);
    reply_.set_outcome(contracts::executor::ADMIN_OUTCOME_DONE);
    reply_.set_state(contracts::executor::ORDER_STATE_CANCELED);
    reply_.set_reason("canceled_by_customer");
    reply_.set_index(2'000);
    set_cancel_reply([this] { return reply_; });
  }
  void set_cancel_reply(std::function<absl::StatusOr<AdminReply>()> reply) {
    platform_->services.set([&](checkout::FakeServices::Handlers& handlers) {
      handlers.cancel_order = [this, reply](const auto&) {
        ++calls_;
        return reply();
      };
    });
  }
  http::Response cancel() { return cancel(ada_, order_id_); }
  http::Response cancel(const std::string& authorization, const std::string& order_id) {
    return send("POST", "/v1/orders/" + order_id + "/cancel", {{"Authorization", authorization}});
  }
  http::Response list(const std::string& query = "") {
    return get("/v1/customers/me/orders" + query, {{"Authorization", ada_}});
  }

  std::string ada_, order_id_;
  AdminReply reply_;
  std::atomic<int> calls_ = 0;
};

TEST_F(CustomerRoutesTest, CancelOfAcceptedOrderIsIdempotent) {
  for (int times = 0; times < 2; ++times) {
    const http::Response response = cancel();
    EXPECT_EQ(response.status, 200) << response.body;
    EXPECT_THAT(response.body, HasSubstr(R"("status":"canceled","reason":"canceled_by_customer")"));
  }
  EXPECT_EQ(calls_, 1);
}

TEST_F(CustomerRoutesTest, OnlyOwnerCanCancel) {
  const std::string bob = "Bearer " + token_of(checkout(cart()));
  EXPECT_EQ(cancel("", order_id_).status, 401);
  EXPECT_EQ(code(cancel(bob, order_id_)), "not_your_order");
  EXPECT_EQ(cancel(ada_, kNoOrder).status, 404);
  EXPECT_EQ(cancel(ada_, "ord_1").status, 404);
  EXPECT_EQ(calls_, 0);
}

TEST_F(CustomerRoutesTest, CancelOfExecutingOrderIsRetryable) {
  reply_.set_outcome(contracts::executor::ADMIN_OUTCOME_REJECTED);
  reply_.set_state(contracts::executor::ORDER_STATE_EXECUTING);
  EXPECT_EQ(code(cancel()), "order_executing");
  EXPECT_EQ(calls_, 1);
  project(order_id_, State::kExecuting);
  const http::Response response = cancel();
  EXPECT_EQ(response.status, 409);
  EXPECT_EQ(response.headers.get("Retry-After"), "1");
  project(order_id_, State::kFailed, "out_of_stock");
  EXPECT_EQ(code(cancel()), "too_late_to_cancel");
  EXPECT_EQ(calls_, 1) << "the database state suffices; the executor is not called";
}

TEST_F(CustomerRoutesTest, UnknownCancelOutcomeIsRetryable) {
  reply_.set_outcome(contracts::executor::ADMIN_OUTCOME_UNKNOWN_ORDER);
  EXPECT_THAT(cancel().body, HasSubstr("\"retryable\":true"));
  set_cancel_reply([] { return absl::DeadlineExceededError("timed out"); });
  EXPECT_EQ(code(cancel()), "outcome_unknown");
}

TEST_F(CustomerRoutesTest, OrderInReviewIsCanceledWithoutExecutor) {
  const std::string order_id = order_in_review();
  sql("UPDATE orders.orders SET customer_id = (SELECT customer_id FROM orders.orders WHERE "
      "order_id = '" +
      order_id_ + "')");
  const http::Response canceled = cancel(ada_, order_id);
  EXPECT_THAT(canceled.body, HasSubstr("\"status\":\"canceled\""));
  EXPECT_EQ(calls_, 0);
}

TEST_F(CustomerRoutesTest, ListIncludesAddressesAndPaginates) {
  const std::string newer = id_of(checkout(cart(), "", ada_));
  const http::Response response = list("?limit=1");
  EXPECT_EQ(response.status, 200);
  EXPECT_THAT(response.body,
              HasSubstr(R"("lines":[{"book_id":"dune","title":"Dune","offer":)"
                        R"({"authors":["Frank Herbert"],"language":"en"},"quantity":2}])"));
  EXPECT_THAT(response.body,
              HasSubstr(R"("shipping_address":{"name":"Ada","line1":"1 Road","city":"London",)"
                        R"("postal_code":"SW1Y 4JH","country":"GB"})"));
  EXPECT_THAT(response.body, HasSubstr("\"next_cursor\":\"" + newer + "\""));
  const http::Response last = list("?limit=1&cursor=" + newer);
  EXPECT_THAT(last.body, HasSubstr(order_id_));
  EXPECT_THAT(last.body, HasSubstr("\"next_cursor\":null"));
}

TEST_F(CustomerRoutesTest, ListRequiresTokenAndValidParameters) {
  EXPECT_EQ(get("/v1/customers/me/orders").status, 401);
  for (const char* wrong : {"?limit=0", "?limit=101", "?cursor=x"}) {
    EXPECT_EQ(list(wrong).status, 400) << wrong;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
