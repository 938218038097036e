#include "cli/orders/order_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::cli {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

json::Value parse(const char* text) {
  return json::parse(text).value();
}

std::string table(const std::vector<std::vector<terminal::Cell>>& rows) {
  return terminal::format_table({"field", "value"}, rows, false);
}

TEST(OrderText, OrderInReviewShowsDeadlineAndActions) {
  const std::string text = table(order_rows(parse(
      R"({"id":"ord_1","status":"in_review","version":2,"updated_at":"2026-01-02T03:04:05.678Z",)"
      R"("totals":{"grand":{"currency":"EUR","minor":10396}},)"
      R"("operator":{"fraud":{"verdict":"review","score":0.76,"reasons":["a","b"]},)"
      R"("review":{"decide_until":"2026-01-09T03:04:05Z","decided_by":null},)"
      R"("executor":null,"actions":["approve","decline"]}})")));
  for (const char* line : {"103.96 EUR", "0.76", "a, b", "2026-01-02T03:04:05Z", "review by",
                           "2026-01-09", "approve, decline"}) {
    EXPECT_THAT(text, HasSubstr(line));
  }
  EXPECT_THAT(text, Not(HasSubstr("decided by"))) << "empty values are omitted";
}

TEST(OrderText, SubmissionIsNotShownAsAnotherAttempt) {
  const auto text = [](const char* order) { return table(order_rows(parse(order))); };
  EXPECT_THAT(text(R"({"operator":{"attempt":2,"checked_attempt":1}})"),
              ::testing::ContainsRegex("attempt +1"));
  EXPECT_THAT(text(R"({"operator":{"attempt":2,"checked_attempt":null}})"),
              ::testing::ContainsRegex("attempt +2"));
}

TEST(OrderText, PricedOrderShowsDiscountDeliveryAndTax) {
  const json::Value order = parse(
      R"({"id":"ord_1","status":"completed","voucher":"SPRING","delivery_days":{"min":2,"max":4},)"
      R"("totals":{"items":{"currency":"EUR","minor":2000},"tax_included":false,"tax_country":"FR",)"
      R"("discount":{"currency":"EUR","minor":300},"delivery":{"currency":"EUR","minor":500},)"
      R"("tax":{"currency":"EUR","minor":121},"grand":{"currency":"EUR","minor":2321},)"
      R"("taxes":[{"rate_basis_points":550,"tax":{"currency":"EUR","minor":121}}]}})");
  for (const char* line :
       {"20.00 EUR", "3.00 EUR (voucher SPRING)", "5.00 EUR (2 to 4 working days)",
        "1.21 EUR at 5.5% (FR, added)", "23.21 EUR"}) {
    EXPECT_THAT(table(order_rows(order)), HasSubstr(line));
  }
  EXPECT_THAT(order_summary(order),
              testing::Contains(HasSubstr("The total is 23.21 EUR: items 20.00 EUR")));
}

TEST(OrderText, ApprovedOrderHasSignalsInsteadOfReasons) {
  const std::string text = table(order_rows(
      parse(R"({"operator":{"fraud":{"verdict":"approve","score":0,"reasons":["amount"]}}})")));
  EXPECT_THAT(text, HasSubstr("fraud signals"));
  EXPECT_THAT(text, Not(HasSubstr("reasons")));
}

TEST(OrderText, ForcingRuleIsShownBesideTheScore) {
  const json::Value order =
      parse(R"({"operator":{"fraud":{"verdict":"review","score":0.02,"reasons":["card_velocity"],)"
            R"("assessment":{"active":{"scorer":"model","version":"m1","score":0.02,)"
            R"("verdict":"review","forced_by":["card_velocity"]}}}}})");
  EXPECT_THAT(table(order_rows(order)), HasSubstr("m1: 0.02, review (forced by card_velocity)"));
  EXPECT_THAT(order_summary(order),
              Contains("The fraud verdict is review because of card_velocity; the score is 0.02."));
}

TEST(OrderText, ShowsBillingAndShippingAddresses) {
  const std::string text = table(order_rows(parse(
      R"({"id":"ord_1","operator":{"billing_address":{"line1":"Quay 7","line2":"","city":"Tartu",)"
      R"("postal_code":"50090","country":"EE"},"shipping_address":{"name":"Rosa Lind",)"
      R"("line1":"Rua do Mar 3","city":"Faro","postal_code":"8000-100","country":"PT"}}})")));
  EXPECT_THAT(text, HasSubstr("Quay 7, 50090, Tartu, EE"));
  EXPECT_THAT(text, HasSubstr("Rosa Lind, Rua do Mar 3, 8000-100, Faro, PT"));
}

TEST(OrderText, SmallAmountIsZeroPadded) {
  const auto row =
      order_list_row(parse(R"({"id":"ord_1","status":"failed","reason":"out_of_stock",)"
                           R"("total":{"currency":"EUR","minor":5}})"));
  EXPECT_EQ(row[3].text, "0.05 EUR");
  EXPECT_EQ(row[6].text, "out_of_stock");
}

TEST(OrderText, AmountHasTheDecimalsOfItsCurrency) {
  const auto total = [](const char* order) { return order_list_row(parse(order))[3].text; };
  EXPECT_EQ(total(R"({"total":{"currency":"JPY","minor":1200}})"), "1200 JPY");
  EXPECT_EQ(total(R"({"total":{"currency":"KWD","minor":3500}})"), "3.500 KWD");
  EXPECT_EQ(total(R"({"total":{"currency":"HUF","minor":499000}})"), "4990.00 HUF");
}

TEST(OrderText, SummaryDescribesStateDurationAndWait) {
  const auto messages = [](const char* order) { return order_summary(parse(order)); };
  EXPECT_THAT(
      messages(R"({"id":"ord_1","status":"failed","reason":"card_declined",)"
               R"("created_at":"2026-01-02T03:04:05.678Z",)"
               R"("updated_at":"2026-01-02T03:04:17.700Z",)"
               R"("operator":{"policies":["fraud_unavailable"]}})"),
      ElementsAre("ord_1 failed: card declined.",
                  "Created at 2026-01-02T03:04:05Z and ended 12 s later.",
                  "Fallback applied because a service was unavailable: fraud_unavailable."));
  EXPECT_THAT(messages(R"({"id":"ord_1","status":"executing",)"
                       R"("created_at":"2026-01-02T03:04:05.678Z","operator":{"executor":)"
                       R"({"waits_for":"inventory prepare","since":"2026-01-02T03:04:06Z"}}})"),
              ElementsAre("ord_1 is executing.", "Created at 2026-01-02T03:04:05Z.",
                          "Waiting for inventory prepare since 2026-01-02T03:04:06Z; retrying "
                          "automatically."));
  EXPECT_THAT(messages(R"({"id":"ord_1","status":"needs_attention","reason":"capture_declined"})"),
              Contains(HasSubstr("./bookstore orders show ord_1")));
  EXPECT_THAT(messages(R"({"id":"ord_1","status":"executing","operator":)"
                       R"({"payment_discrepancy":"capture_differs"}})"),
              Contains(HasSubstr("./bookstore orders resolve ord_1 completes the order")));
}

// A shopper's name must not be able to send escape sequences to an operator's terminal.
TEST(OrderText, ReplacesControlCharacters) {
  const auto row = order_list_row(parse(
      "{\"status\":\"failed\",\"customer_name\":\"\\u001b[2JMallory\\n\\u007f\\u009b\\u00e9\"}"));
  EXPECT_EQ(row[4].text, "?[2JMallory???é");
}

TEST(OrderText, ProblemMessageIncludesDetailAndCode) {
  EXPECT_EQ(problem_message(parse(R"({"title":"No","detail":"It is paid.","code":"x"})")),
            "No: It is paid. (x)");
  EXPECT_EQ(problem_message(parse(
                R"({"title":"No","code":"x","errors":[{"pointer":"/reason","detail":"Why?"}]})")),
            "No; /reason: Why? (x)");
}

}  // namespace
}  // namespace bookstore::cli
