#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "tests/fakes/orchestrator/buyer_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class OrderLinkTest : public BuyerTest {
 protected:
  // Also waits for the work that follows the response, which holds a reference to the exchange.
  http::Response request_link(const std::string& email) {
    const auto exchange =
        begin("POST", "/v1/order-links", {}, json::write(json::Object{{"email", email}}));
    while (exchange.use_count() > 1) std::this_thread::yield();
    return exchange->response();
  }
  static int64_t links_for(const Purchase& purchase) {
    return count_rows("orders.message WHERE kind = 'order_link' AND order_id = '" + purchase.id +
                      "'");
  }
  std::string link_of(const Purchase& purchase, int64_t email_version = 0) {
    return "Bearer " + platform_->backends.customer_tokens.issue_link(
                           {{purchase.id}, email_version}, clock_.wall_ms());
  }
  http::Response list_with(const std::string& authorization) {
    return get("/v1/customers/me/orders", {{"Authorization", authorization}});
  }
};

TEST_F(OrderLinkTest, ResponseIsEqualForCustomerAndStrangerButOnlyCustomerGetsMail) {
  const std::string all_links = "orders.message WHERE kind = 'order_link'";
  const int64_t links_before = count_rows(all_links);
  const http::Response stranger = request_link("eve@example.org");
  EXPECT_EQ(count_rows(all_links), links_before);
  const http::Response customer = request_link(" Ada@Example.org");
  EXPECT_EQ(links_for(ada_), 1);
  EXPECT_EQ(stranger.status, 202);
  EXPECT_EQ(customer.status, 202);
  EXPECT_EQ(customer.body, stranger.body);
}

TEST_F(OrderLinkTest, AddressWithOnlyUnpaidOrdersGetsNoMail) {
  platform_->services.set([](auto& handlers) {
    handlers.authorise = checkout::FakeServices::authorise_with(
        contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
  });
  json::Object body = cart();
  body["customer"].as_object()["email"] = "bob@example.org";
  const http::Response placed = checkout(body);
  const Purchase unpaid{id_of(placed), "Bearer " + token_of(placed)};
  request_link("bob@example.org");
  ASSERT_THAT(call("POST", unpaid, "/cancel").body, HasSubstr("payment_abandoned"));
  EXPECT_EQ(request_link("bob@example.org").status, 202);
  EXPECT_EQ(links_for(unpaid), 0);
}

// The link would otherwise open all orders of the new address.
TEST_F(OrderLinkTest, CorrectionOfTheAddressRevokesEarlierLinks) {
  const json::Object correction{
      {"version", json::parse(get("/v1/orders/" + ada_.id).body)->at("version")},
      {"email", "bob@example.org"}};
  EXPECT_EQ(list_with(link_of(ada_)).status, 200);
  ASSERT_EQ(send("POST", "/admin/v1/orders/" + ada_.id + "/recipient",
                 {{"Authorization", operator_bearer()}}, json::write(correction))
                .status,
            200);
  EXPECT_EQ(list_with(link_of(ada_)).status, 401);
  EXPECT_EQ(list_with(link_of(ada_, 1)).status, 200);
}

TEST_F(OrderLinkTest, ResponseDoesNotWaitForLookup) {
  const auto locked = postgres::in_transaction(
      TestDatabase::shared().pool(), TestDatabase::shared().deadline(),
      [&](postgres::Transaction& transaction) {
        const absl::Status status =
            transaction.query(postgres::Statement{"LOCK orders.orders"}).status();
        EXPECT_EQ(send("POST", "/v1/order-links", {}, R"({"email":"ada@example.org"})").status,
                  202);
        return status;
      });
  ASSERT_OK(locked);
  while (links_for(ada_) == 0) std::this_thread::yield();
}

TEST_F(OrderLinkTest, AddressGetsAtMostFiveLinksPerDayAcrossItsOrders) {
  for (int order = 0; order < 5; ++order) {
    const Purchase newest = buy("ada@example.org");
    request_link("ada@example.org");
    request_link("ada@example.org");
    EXPECT_EQ(links_for(newest), 1);
  }
  const Purchase sixth = buy("ada@example.org");
  EXPECT_EQ(request_link("ada@example.org").status, 202);
  EXPECT_EQ(links_for(sixth), 0);
  sql("UPDATE orders.message SET created_at = created_at - interval '24 hours'");
  request_link("ada@example.org");
  EXPECT_EQ(links_for(sixth), 1);
}

TEST_F(OrderLinkTest, LinkCoversOrdersOfItsAddressAndNotOfItsCustomer) {
  const std::string link = link_of(ada_);
  const Purchase other_browser = buy("ada@example.org", "", orders::State::kExecuting);
  const Purchase same_browser = buy("bob@example.org", ada_.authorization);
  const std::string listed = list_with(link).body;
  EXPECT_THAT(listed, HasSubstr(ada_.id));
  EXPECT_THAT(listed, HasSubstr(other_browser.id));
  EXPECT_THAT(listed, Not(HasSubstr(same_browser.id)));
  EXPECT_THAT(call("GET", {other_browser.id, link}, "").body, HasSubstr("Dune"));
  EXPECT_THAT(call("GET", {same_browser.id, link}, "").body, Not(HasSubstr("Dune")));
  for (const auto& [method, suffix] :
       {std::pair("GET", "/fulfilment"), std::pair("GET", "/receipt"),
        std::pair("POST", "/cancel")}) {
    EXPECT_EQ(code(call(method, {same_browser.id, link}, suffix)), "not_your_order") << suffix;
    EXPECT_EQ(call(method, {ada_.id, link}, suffix).status, 200) << suffix;
  }
}

// Unicode lowers U+0130 to "i" and U+212A to "k".
TEST_F(OrderLinkTest, AddressesAreEqualOnlyAfterLoweringAsciiLetters) {
  const Purchase kim = buy("kim@mail.example");
  sql("UPDATE orders.orders SET customer_email = 'Kim@MAIL.example' WHERE order_id = '" + kim.id +
      "'");
  const http::Headers admin = {{"Authorization", operator_bearer()}};
  for (const char* email : {"kim@ma\u0130l.example", "\u212aim@mail.example"}) {
    for (const auto state : {orders::State::kCompleted, orders::State::kExecuting}) {
      const Purchase stranger = buy(email, "", state);
      request_link("kim@mail.example");
      EXPECT_EQ(links_for(stranger), 0);
      EXPECT_THAT(list_with(link_of(stranger)).body, Not(HasSubstr(kim.id)));
      EXPECT_EQ(code(call("GET", {kim.id, link_of(stranger)}, "/receipt")), "not_your_order");
      for (const http::Response& found :
           {list_with(link_of(kim)), get("/admin/v1/orders?q=KIM%EF%BC%A0mail.example", admin),
            send("POST", "/admin/v1/customers/export", admin, R"({"email":"KIM@mail.example"})"),
            send("POST", "/admin/v1/customers/erase", admin,
                 R"({"email":"KIM@mail.example","dry_run":true})")}) {
        EXPECT_THAT(found.body, HasSubstr(kim.id));
        EXPECT_THAT(found.body, Not(HasSubstr(stranger.id)));
      }
    }
  }
  EXPECT_EQ(links_for(kim), 1);
}

TEST_F(OrderLinkTest, LinkShowsNoSuggestionsBasedOnOtherOrders) {
  sql(R"(UPDATE orders.orders SET response_body = '{"suggestions":[{"reason":"like Ulysses"}]}')");
  EXPECT_THAT(call("GET", ada_, "").body, HasSubstr("Ulysses"));
  EXPECT_THAT(call("GET", {ada_.id, link_of(ada_)}, "").body, Not(HasSubstr("Ulysses")));
  EXPECT_THAT(call("POST", {ada_.id, link_of(ada_)}, "/cancel").body, Not(HasSubstr("Ulysses")));
}

TEST_F(OrderLinkTest, LinkIsNoCustomerIdentity) {
  const std::string link = link_of(ada_);
  EXPECT_EQ(get("/v1/customers/me/recommendations", {{"Authorization", link}}).status, 401);
  EXPECT_EQ(call("POST", {ada_.id, link}, "/payment").status, 401);
  EXPECT_THAT(list_with(buy("eve@example.org", link).authorization).body, Not(HasSubstr(ada_.id)));
}

TEST_F(OrderLinkTest, ErasureEndsLinkEvenIfAddressOrdersAgain) {
  const std::string link = link_of(ada_);
  sql("UPDATE orders.orders SET fulfilment = 'shipped'");  // An unshipped order cannot be erased.
  const http::Response erased =
      send("POST", "/admin/v1/customers/erase", {{"Authorization", operator_bearer()}},
           R"({"email":"ada@example.org"})");
  ASSERT_EQ(erased.status, 200) << erased.body;
  const Purchase later = buy("ada@example.org");
  EXPECT_EQ(code(list_with(link)), "customer_token_invalid");
  EXPECT_EQ(code(call("GET", {later.id, link}, "")), "customer_token_invalid");
}

}  // namespace
}  // namespace bookstore::orchestrator
