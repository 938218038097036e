#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "outbox/change_feed.h"
#include "outbox/store.h"
#include "tests/fakes/orchestrator/api_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

class OutboxRoutes : public ApiTest {
 protected:
  void SetUp() override {
    ApiTest::SetUp();
    if (IsSkipped()) return;
    sql("TRUNCATE orders.change, orders.message RESTART IDENTITY");
    sql("DELETE FROM orders.destination WHERE destination_id > 0");
  }
  json::Object admin(int status, const std::string& method, const std::string& path,
                     const std::string& body = "") {
    const http::Response response =
        send(method, "/admin/v1" + path, {{"Authorization", operator_bearer()}}, body);
    EXPECT_EQ(response.status, status) << path << ": " << response.body;
    return json::parse(response.body.empty() ? "{}" : response.body).value().as_object();
  }
  std::string complete_order() {
    const std::string id = id_of(checkout(cart()));
    project(id, orders::State::kCompleted);
    EXPECT_OK(outbox::dispatch_changes(TestDatabase::shared().pool(), /*sends_mail=*/false,
                                       TestDatabase::shared().deadline()));
    return id;
  }
  static std::string text_of(const json::Value& value) { return std::string(value.as_string()); }
};

TEST_F(OutboxRoutes, FeedContinuesFromCursorAndRefusesUnknownOne) {
  complete_order();
  const std::string cursor = text_of(admin(200, "GET", "/changes?cursor=latest").at("next_cursor"));
  const std::string second = complete_order();
  EXPECT_EQ(admin(200, "GET", "/changes?limit=1").at("has_more"), true);
  const json::Array changes = admin(200, "GET", "/changes?cursor=" + cursor).at("items").as_array();
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_EQ(text_of(changes[0].at("data").at("order_id")), second);
  admin(410, "GET", "/changes?cursor=1.chg_" + std::string(32, '0'));
  for (const std::string& invalid :
       std::vector<std::string>{"1", "-1", "1.chg_", "0" + cursor, cursor + "0"})
    admin(400, "GET", "/changes?cursor=" + invalid);
}

TEST_F(OutboxRoutes, KeptMailIsReadableUntilItsOrderIsErased) {
  const std::string id = complete_order();
  complete_order();
  EXPECT_EQ(admin(200, "GET", "/messages?status=kept&limit=1").at("next_cursor"), "2");
  for (const std::string& query :
       std::vector<std::string>{"cursor=2&channel=email", "order_id=" + id})
    EXPECT_EQ(admin(200, "GET", "/messages?" + query).at("items").as_array().size(), 1u);
  const json::Object mail = admin(200, "GET", "/messages/1");
  EXPECT_EQ(mail.at("to"), "ada@example.org");
  EXPECT_THAT(text_of(mail.at("html")), testing::HasSubstr("Dune"));
  admin(409, "POST", "/messages/1/retry");
  admin(404, "GET", "/messages/3");
  admin(400, "GET", "/messages?status=sent");
  sql("UPDATE orders.orders SET fulfilment = 'shipped'");
  admin(200, "POST", "/customers/erase", R"({"email": "ada@example.org"})");
  EXPECT_FALSE(admin(200, "GET", "/messages/1").contains("text"));
}

TEST_F(OutboxRoutes, DamagedMessageIsListedWithItsColumn) {
  complete_order();
  complete_order();
  sql("UPDATE orders.message SET created_at = 'infinity' WHERE message_id = 2");
  const json::Array items = admin(200, "GET", "/messages").at("items").as_array();
  ASSERT_EQ(items.size(), 2u);
  EXPECT_THAT(text_of(items[0].at("last_error")), testing::HasSubstr("created_at"));
  EXPECT_FALSE(items[1].as_object().contains("last_error"));
}

TEST_F(OutboxRoutes, OrderLinkIsShownOnlyInKeptMail) {
  ASSERT_OK(outbox::queue_order_link(TestDatabase::shared().pool(), {complete_order()},
                                     TestDatabase::shared().deadline()));
  EXPECT_THAT(text_of(admin(200, "GET", "/messages/2").at("text")),
              testing::HasSubstr("#link=REDACTED"));
  sql("UPDATE orders.message SET status = 'kept'");
  EXPECT_THAT(text_of(admin(200, "GET", "/messages/2").at("text")),
              testing::HasSubstr("#link=v1."));
}

TEST_F(OutboxRoutes, EndpointIsValidatedAndShowsItsSecretOnce) {
  for (const std::string url : {"", "ftp://x.example", "https://u:p@x.example", "http://8.8.8.8",
                                "https://169.254.169.254", "https://[fe80::1]", "x.example"}) {
    const json::Object problem = admin(422, "POST", "/webhooks", R"({"url": ")" + url + "\"}");
    EXPECT_EQ(problem.at("errors").at(0).at("pointer"), "/url") << url;
  }
  admin(422, "POST", "/webhooks", R"({"url": "https://x.example", "types": ["order.sold"]})");
  const std::string valid = R"({"url": "https://x.example", "types": ["order.completed"]})";
  const json::Object created = admin(201, "POST", "/webhooks", valid);
  EXPECT_THAT(text_of(created.at("secret")), testing::StartsWith("whsec_"));
  admin(409, "POST", "/webhooks", valid);
  EXPECT_FALSE(admin(200, "GET", "/webhooks").at("items").at(0).as_object().contains("secret"));
  admin(204, "DELETE", "/webhooks/" + json::write(created.at("id")));
  admin(404, "DELETE", "/webhooks/" + json::write(created.at("id")));
}

}  // namespace
}  // namespace bookstore::orchestrator
