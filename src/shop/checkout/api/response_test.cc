#include "checkout/api/response.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "causality/vector_clock.h"
#include "json/json.h"

namespace bookstore::checkout {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using ::testing::Pair;

orders::Order an_order() {
  orders::Order order;
  order.id = {"ord_01J0000000000000000000000A"};
  order.state = orders::State::kAccepted;
  order.revision = 3;
  order.created_at_ms = 1'790'000'000'000;
  order.updated_at_ms = 1'790'000'000'250;
  order.lines = {{"bk_0001", "Noli me tangere", 2, 940, "new", {.goods_minor = 1880}},
                 {"bk_0002", "In Patagonia", 1, 949, "new", {.goods_minor = 949}}};
  order.terms = {true, "DE", 2, 4};
  order.total = {"EUR", 2829};
  order.card_brand = "visa";
  order.card_last4 = "4242";
  order.degraded = {"suggestions"};
  causality::VectorClock clock;
  EXPECT_TRUE(clock.tick("orchestrator-1"));
  EXPECT_TRUE(clock.tick("fraud"));
  order.clock = clock.encode();
  return order;
}

TEST(OrderBody, RendersAllFields) {
  EXPECT_EQ(order_body(an_order(), Audience::kOperator),
            R"({"id":"ord_01J0000000000000000000000A","version":3,"status":"accepted",)"
            R"("created_at":"2026-09-21T14:13:20.000Z","updated_at":"2026-09-21T14:13:20.250Z",)"
            R"("payment":{"status":"authorised","brand":"visa","last4":"4242"},)"
            R"("fulfilment":{"status":"not_started"},"shipping_class":"standard",)"
            R"("totals":{"items":{"currency":"EUR","minor":2829},)"
            R"("discount":{"currency":"EUR","minor":0},)"
            R"("delivery":{"currency":"EUR","minor":0},"tax":{"currency":"EUR","minor":0},)"
            R"("grand":{"currency":"EUR","minor":2829},"tax_included":true,"tax_country":"DE",)"
            R"("taxes":[{"rate_basis_points":0,"net":{"currency":"EUR","minor":2829},)"
            R"("tax":{"currency":"EUR","minor":0}}]},"delivery_days":{"min":2,"max":4},"lines":[)"
            R"({"book_id":"bk_0001","title":"Noli me tangere","quantity":2,)"
            R"("unit_price":{"currency":"EUR","minor":940},)"
            R"("total":{"currency":"EUR","minor":1880},)"
            R"("parts":{"discount":{"currency":"EUR","minor":0},"rate_basis_points":0,)"
            R"("goods":{"currency":"EUR","minor":1880},)"
            R"("goods_tax":{"currency":"EUR","minor":0},)"
            R"("delivery":{"currency":"EUR","minor":0},)"
            R"("delivery_tax":{"currency":"EUR","minor":0}}},)"
            R"({"book_id":"bk_0002","title":"In Patagonia","quantity":1,)"
            R"("unit_price":{"currency":"EUR","minor":949},)"
            R"("total":{"currency":"EUR","minor":949},)"
            R"("parts":{"discount":{"currency":"EUR","minor":0},"rate_basis_points":0,)"
            R"("goods":{"currency":"EUR","minor":949},)"
            R"("goods_tax":{"currency":"EUR","minor":0},)"
            R"("delivery":{"currency":"EUR","minor":0},)"
            R"("delivery_tax":{"currency":"EUR","minor":0}}}],"degraded":["suggestions"],)"
            R"("suggestions":[],"vector_clock":{"fraud":1,"orchestrator-1":1},)"
            R"("links":{"self":"/v1/orders/ord_01J0000000000000000000000A"}})");
}

TEST(OrderBody, HidesSkippedFraudCheckAndHostsFromCustomer) {
  orders::Order order = an_order();
  order.degraded = {"fraud", "suggestions"};
  EXPECT_THAT(order_body(order),
              HasSubstr(R"("degraded":["suggestions"],"suggestions":[],"links")"));
  EXPECT_THAT(order_body(order, Audience::kOperator), HasSubstr(R"("degraded":["fraud",)"));
}

TEST(OrderBody, ShowsOnlyStatusToAnyoneButItsCustomer) {
  orders::Order order = an_order();
  order.state = orders::State::kFailed;
  order.reason = "insufficient_funds";
  const std::string status_only =
      R"({"id":"ord_01J0000000000000000000000A","version":3,"status":"failed",)"
      R"("created_at":"2026-09-21T14:13:20.000Z","updated_at":"2026-09-21T14:13:20.250Z",)"
      R"("payment":{"status":"not_charged"},"fulfilment":{"status":"canceled"},)"
      R"("links":{"self":"/v1/orders/ord_01J0000000000000000000000A"}})";
  EXPECT_EQ(order_body_for(order, ""), status_only) << "an order without a customer has no owner";
  order.customer_id = "cus_ada";
  EXPECT_EQ(order_body_for(order, ""), status_only);
  EXPECT_EQ(order_body_for(order, "cus_bob"), status_only);
  EXPECT_EQ(order_body_for(order, "cus_ada"), order_body(order));
}

TEST(OrderBody, StatusOfLostOrderShowsThatItWasCharged) {
  orders::Order order = an_order();
  order.state = orders::State::kFailed;
  order.reason = orders::kReasonLost;
  EXPECT_THAT(order_body_for(order, ""), ::testing::HasSubstr(R"("reason":"order_lost")"));
  EXPECT_THAT(order_body_for(order, ""), ::testing::HasSubstr(R"({"status":"captured"})"));
}

TEST(OrderBody, DerivesPaymentAndFulfilmentStatusFromState) {
  const auto axes = [](orders::State state) {
    orders::Order order = an_order();
    order.state = state;
    const auto body = json::parse(order_body(order));
    return std::string(body->at("payment").at("status").as_string()) + " " +
           std::string(body->at("fulfilment").at("status").as_string());
  };
  EXPECT_EQ(axes(orders::State::kReceived), "not_started not_started");
  EXPECT_EQ(axes(orders::State::kInReview), "authorised not_started");
  EXPECT_EQ(axes(orders::State::kSubmitting), "authorised not_started");
  EXPECT_EQ(axes(orders::State::kExecuting), "in_progress in_progress");
  EXPECT_EQ(axes(orders::State::kNeedsAttention), "in_progress in_progress");
  EXPECT_EQ(axes(orders::State::kCompleted), "captured unshipped");
  EXPECT_EQ(axes(orders::State::kFailed), "not_charged canceled");
  EXPECT_EQ(axes(orders::State::kRejected), "not_charged canceled");
  EXPECT_EQ(axes(orders::State::kCanceled), "not_charged canceled");
}

TEST(OrderBody, IncludesReasonAndStoredSuggestions) {
  orders::Order order = an_order();
  order.state = orders::State::kFailed;
  order.reason = "out_of_stock";
  order.suggestions_json = R"([{"book_id":"bk_0003","title":"Dune"}])";
  order.clock = "damaged";
  const std::string body = order_body(order, Audience::kOperator);
  EXPECT_THAT(body, HasSubstr(R"("status":"failed","reason":"out_of_stock")"));
  EXPECT_THAT(body, HasSubstr(R"("suggestions":[{"book_id":"bk_0003","title":"Dune"}])"));
  EXPECT_THAT(body, HasSubstr(R"("vector_clock":{})"));
}

TEST(OrderResponse, HasLocationETagAndRetryAfter) {
  const Response response = order_response(an_order());
  EXPECT_EQ(response.status, 202);
  EXPECT_THAT(response.headers,
              IsSupersetOf({Pair("Location", "/v1/orders/ord_01J0000000000000000000000A"),
                            Pair("ETag", "\"3\""), Pair("Retry-After", "1"),
                            Pair("Content-Type", "application/json")}));
}

TEST(StoredResponse, OfReleaseCandidateGetsCurrentFieldName) {
  const std::string rest = R"({"status":"not_started"},"title":"\"fulfillment\": a study"})";
  EXPECT_EQ(stored_response(202, R"({"fulfillment":)" + rest, an_order().id).body,
            R"({"fulfilment":)" + rest);
}

TEST(StoredResponse, EqualsOriginalResponse) {
  const orders::Order order = an_order();
  const Response given = order_response(order);
  const Response again = stored_response(given.status, given.body, order.id);
  EXPECT_EQ(again.body, given.body);
  EXPECT_EQ(again.headers, given.headers);
}

TEST(StoredResponse, ProblemHasNoLocation) {
  const Response response = stored_response(422, "{}", an_order().id);
  EXPECT_THAT(response.headers, Contains(Pair("Content-Type", "application/problem+json")));
  EXPECT_THAT(response.headers, Not(Contains(Pair("Location", ::testing::_))));
}

TEST(ProblemResponse, IncludesFieldErrorsOrderAndRetryAfter) {
  Problem problem;
  problem.status = 503;
  problem.code = "outcome_unknown";
  problem.title = "It is not yet known whether the order was accepted";
  problem.instance = "/v1/orders/ord_1";
  problem.order_id = "ord_1";
  problem.errors = {{"/card/number", "luhn_failed", ""}};
  problem.retryable = true;
  problem.retry_after_ms = 1'001;
  const Response response = problem_response(problem);
  EXPECT_EQ(response.status, 503);
  EXPECT_THAT(response.headers,
              IsSupersetOf({Pair("Content-Type", "application/problem+json"),
                            Pair("Location", "/v1/orders/ord_1"), Pair("Retry-After", "2")}));
  EXPECT_EQ(response.body,
            R"({"type":"/problems/outcome-unknown",)"
            R"("title":"It is not yet known whether the order was accepted","status":503,)"
            R"("code":"outcome_unknown","instance":"/v1/orders/ord_1","order_id":"ord_1",)"
            R"("errors":[{"pointer":"/card/number","code":"luhn_failed"}],"retryable":true,)"
            R"("retry_after_ms":1001})");
}

}  // namespace
}  // namespace bookstore::checkout
