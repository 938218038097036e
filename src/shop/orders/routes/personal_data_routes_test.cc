#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/orchestrator/api_fixture.h"

namespace bookstore::orchestrator {
namespace {

class PersonalDataRoutesTest : public ApiTest {
 protected:
  http::Response post(const std::string& action, const json::Value& body) {
    return send("POST", "/admin/v1/customers/" + action, {{"Authorization", operator_bearer()}},
                json::write(body));
  }
  static json::Value document_of(const http::Response& response) {
    EXPECT_EQ(response.status, 200) << response.body;
    return json::parse(response.body, {.max_bytes = response.body.size()}).value();
  }

  const json::Object ada_ = {{"email", "Ada@Example.org"}};
};

TEST_F(PersonalDataRoutesTest, ExportReturnsEveryOrderOfTheAddressInPages) {
  const std::string order_id = id_of(checkout(cart()));
  sql("INSERT INTO orders.orders SELECT (jsonb_populate_record(o, jsonb_build_object("
      "'order_id', 'ord_' || lpad(i::text, 26, '0'), 'customer_email', "
      "CASE WHEN i > 50 THEN 'bob@example.org' ELSE customer_email END))).* "
      "FROM orders.orders o, generate_series(1, 52) i");
  const json::Value first = document_of(post("export", ada_));
  EXPECT_EQ(first.at("items").as_array().size(), 50u);
  json::Object next = ada_;
  next["cursor"] = first.at("next_cursor");
  const json::Value last = document_of(post("export", next));
  EXPECT_TRUE(last.at("next_cursor").is_null());
  ASSERT_EQ(last.at("items").as_array().size(), 1u);
  EXPECT_THAT(json::write(last),
              testing::AllOf(testing::HasSubstr(order_id), testing::HasSubstr("1 Road"),
                             testing::HasSubstr("Dune"), testing::HasSubstr("\"cus_")));
}

TEST_F(PersonalDataRoutesTest, FraudRecordIsExportedAndErasedThroughTheDatabase) {
  const std::string order_id = id_of(checkout(cart()));
  project(order_id, orders::State::kCompleted);
  sql("UPDATE orders.orders SET fulfilment = 'shipped'");
  sql("INSERT INTO fraud.assessment SELECT order_id, 1, 1, 1, 1, 1, 1, '{2.5,0}', '{}' "
      "FROM orders.orders");
  sql("INSERT INTO fraud.label SELECT order_id, true, 'refund', 1, 1, 1, '' FROM orders.orders");
  const json::Value record = document_of(post("export", ada_)).at_pointer("/items/0/fraud_record");
  EXPECT_EQ(json::write(record.at("features")),
            json::write(json::Object{{"card_attempts_1min", 2.5}}));
  EXPECT_EQ(record.at("label").at("source"), "refund");
  EXPECT_EQ(document_of(post("erase", ada_)).at("orders").at("count"), 1);
  EXPECT_TRUE(sql("SELECT 1 FROM fraud.assessment UNION SELECT 1 FROM fraud.label").empty());
}

TEST_F(PersonalDataRoutesTest, EraseWithUnfinishedOrderReturns409AndNamesIt) {
  const std::string order_id = id_of(checkout(cart()));
  const http::Response response = post("erase", ada_);
  EXPECT_EQ(response.status, 409);
  EXPECT_THAT(response.body, testing::HasSubstr(order_id));
}

TEST_F(PersonalDataRoutesTest, RepeatedKeyAfterErasureNeitherBuysNorReturnsAToken) {
  const std::string key = "the-key-of-an-erased-customer";
  const http::Response bought = checkout(cart(), key);
  project(id_of(bought), orders::State::kCompleted);
  sql("UPDATE orders.orders SET fulfilment = 'shipped'");
  EXPECT_EQ(document_of(post("erase", ada_)).at("orders").at("count"), 1);
  const http::Response repeated = checkout(cart(), key);
  EXPECT_EQ(repeated.status, 422) << repeated.body;
  const http::Headers bearer = {{"Authorization", "Bearer " + token_of(bought)}};
  for (const http::Response& response :
       {repeated, get("/v1/checkout", {{"Idempotency-Key", key}}),
        get("/v1/customers/me/orders", bearer), get("/v1/orders/" + id_of(bought), bearer)}) {
    EXPECT_LT(response.status, 500);
    for (const char* secret : {"\"customer_token\"", "Dune", "last4", "London"})
      EXPECT_THAT(response.body, testing::Not(testing::HasSubstr(secret)));
  }
  EXPECT_EQ(sql("SELECT 1 FROM orders.orders").rows(), 1u);
}

TEST_F(PersonalDataRoutesTest, InvalidBodyReturns422) {
  for (const char* body : {"[]", "{}", R"({"email":" "})", R"({"email":"a@b.c","dry_run":"yes"})",
                           R"({"email":"a@b.c","dryrun":true})", R"({"email":"a","cursor":"x"})"}) {
    for (const char* action : {"export", "erase"})
      EXPECT_EQ(post(action, *json::parse(body)).status, 422) << action << " " << body;
  }
}

}  // namespace
}  // namespace bookstore::orchestrator
