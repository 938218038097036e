#include <gmock/gmock.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

// Creates one order that awaits its payment. No worker runs.
class PaymentRouteTest : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    authorise_with(contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
    const http::Response placed = checkout(paid_cart(), "the-waiting-order-s-key");
    ASSERT_EQ(placed.status, 202) << placed.body;
    bearer_ = "Bearer " + token_of(placed);
    path_ = "/v1/orders/" + id_of(placed);
  }
  static json::Object paid_cart() {
    json::Object body = cart();
    body.erase("card");
    body["payment"] = json::Object{{"method", "pm_1"}};
    body["expected_total"] = {{"currency", "EUR"}, {"minor", 2'598}};
    return body;
  }
  void authorise_with(contracts::payment::AuthorisationStatus status) {
    platform_->services.set([&](auto& handlers) {
      handlers.authorise = checkout::FakeServices::authorise_with(status);
    });
  }
  http::Response post(const std::string& action, const std::string& body = "") {
    return send("POST", path_ + action, {{"Authorization", bearer_}}, body);
  }

  std::string bearer_, path_;
};

TEST_F(PaymentRouteTest, ChallengeReturnsSecretOnlyToCustomerAndAtMostOnceASecond) {
  const http::Response challenge = post("/payment");
  EXPECT_EQ(challenge.body, R"({"status":"action_required","client_secret":"pi_1_secret_2"})");
  EXPECT_EQ(challenge.headers.get("Cache-Control"), "no-store");
  sql("UPDATE orders.orders SET payment_read_at = payment_read_at + interval '50 seconds'");
  EXPECT_EQ(post("/payment").body, R"({"status":"pending"})");
  EXPECT_EQ(code(post("/payment", R"({"sandbox_challenge":"skipped"})")), "validation_failed");
  EXPECT_EQ(code(send("POST", path_ + "/payment")), "customer_token_missing");
  const std::string own = std::exchange(bearer_, "Bearer " + token_of(checkout(cart())));
  EXPECT_EQ(code(post("/payment")), "not_your_order");

  bearer_ = own;
  authorise_with(contracts::payment::AUTHORISATION_STATUS_AUTHORISED);
  EXPECT_EQ(post("/payment", R"({"sandbox_challenge":"passed"})").body,
            R"({"status":"authorised"})");
}

TEST_F(PaymentRouteTest, CancelRejectsOrderAndLaterAuthorisationChangesNothing) {
  for (int request = 0; request < 2; ++request) {
    const http::Response canceled = post("/cancel");
    EXPECT_EQ(canceled.status, 200);
    EXPECT_THAT(canceled.body,
                testing::HasSubstr(R"("status":"rejected","reason":"payment_abandoned")"));
  }
  authorise_with(contracts::payment::AUTHORISATION_STATUS_AUTHORISED);
  EXPECT_EQ(post("/payment").body, R"({"status":"failed"})");
  sql("UPDATE orders.orders SET updated_at = now()");
  EXPECT_THAT(checkout(paid_cart(), "the-waiting-order-s-key").body,
              testing::HasSubstr("payment_abandoned"));
}

TEST_F(PaymentRouteTest, PaymentMethodNeedsValidIdAndExpectedTotalAndNoCard) {
  json::Object body = paid_cart();
  body.erase("expected_total");
  body["payment"] = json::Object{{"method", "pm_../customers"}};
  body["card"] = cart().at("card");
  const std::string errors = checkout(body).body;
  for (const char* pointer : {R"("/expected_total")", R"("/payment/method")", R"("/card")"})
    EXPECT_THAT(errors, testing::HasSubstr(pointer));
}

}  // namespace
}  // namespace bookstore::orchestrator
