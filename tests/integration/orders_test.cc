// End-to-end order tests over HTTP. They check the responses, the stock and the payment provider's
// captures.
#include <gtest/gtest.h>

#include <thread>

#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

class Orders : public RunningPlatform {
 protected:
  void TearDown() override {
    if (!IsSkipped()) {
      EXPECT_EQ(platform().unexpected_exits(), "");
    }
  }
  absl::StatusOr<http::Response> checkout(const std::string& body) {
    return shop().checkout(body, new_key());
  }
  int64_t stock(const TestBook& book) {
    const auto stock = shop().available_stock(book.id);
    EXPECT_OK(stock);
    return stock.value_or(-1);
  }
  int64_t captures(const std::string& order_id) {
    const auto captures = shop().capture_count(order_id);
    EXPECT_OK(captures);
    return captures.value_or(-1);
  }
  std::string body_of(const cli::Shopper& shopper, const TestBook& book, int quantity) {
    return cli::checkout_body(shopper, {book.id, quantity});
  }
  // Returns `body` with the field at JSON Pointer `pointer` (e.g. "/card/cvc") set to `value`.
  static std::string with(const std::string& body, const std::string& pointer, json::Value value) {
    json::Value document = json::parse(body).value();
    const size_t slash = pointer.rfind('/');
    document.at_pointer(pointer.substr(0, slash)).as_object()[pointer.substr(slash + 1)] =
        std::move(value);
    return json::write(document);
  }
};

TEST_F(Orders, ValidOrderCompletesReducesStockAndChargesOnce) {
  const int64_t before = stock(kAlsoPlenty);
  const auto response = checkout(body_of(shopper(), kAlsoPlenty, 2));
  ASSERT_OK(response);
  ASSERT_EQ(response->status, 202) << response->body;
  const std::string id = text_of(response, "/id");
  EXPECT_EQ(response->headers.get("Location"), "/v1/orders/" + id);
  EXPECT_EQ(wait_for_outcome(id), "completed");
  EXPECT_EQ(stock(kAlsoPlenty), before - 2);
  EXPECT_EQ(captures(id), 1);
}

TEST_F(Orders, AcceptsEveryCardLengthAndReturnsLastFourDigits) {
  struct Card {
    const char* prefix;
    size_t digits;
    const char* cvc;
    const char* brand;
  };
  for (const Card& card : {Card{"5020", 12, "123", "maestro"}, Card{"38", 14, "123", "diners"},
                           Card{"37", 15, "1234", "amex"}, Card{"6216", 19, "123", "unionpay"},
                           Card{"9860", 16, "123", ""}}) {
    cli::Shopper buyer = shopper();
    buyer.card_number = cli::make_card_number(platform().random(), card.prefix, card.digits);
    buyer.cvc = card.cvc;
    const auto response = checkout(body_of(buyer, kAlsoPlenty, 1));
    ASSERT_OK(response);
    ASSERT_EQ(response->status, 202) << card.prefix << " " << response->body;
    const auto order = shop().wait_for_end(text_of(response, "/id"), within(60'000));
    ASSERT_OK(order);
    EXPECT_EQ(cli::text_at(*order, "/status"), "completed") << card.prefix;
    EXPECT_EQ(cli::text_at(*order, "/payment/brand"), card.brand);
    EXPECT_EQ(cli::text_at(*order, "/payment/last4"), buyer.card_number.substr(card.digits - 4));
  }
}

TEST_F(Orders, TimelineIsCompleteAndCleanupFinishes) {
  const auto response = checkout(body_of(shopper(), kAlsoPlenty, 1));
  ASSERT_OK(response);
  const std::string id = text_of(response, "/id");
  ASSERT_EQ(wait_for_outcome(id), "completed");
  const auto deadline = within(20'000);
  absl::StatusOr<cli::CausalityReport> report;
  do {
    report = check({id});
    ASSERT_OK(report);
    EXPECT_EQ(report->problems, std::vector<std::string>());
  } while (report->complete_count == 0 && !deadline.passed(platform().clock()));
  EXPECT_EQ(report->complete_count, 1u) << "some host's events are missing";
  EXPECT_GE(report->event_count, 40u);
  for (;;) {
    const auto pending = platform().pool().query(
        {"SELECT order_id FROM orders.cleanup_pending WHERE order_id = $1"}, {id}, deadline);
    ASSERT_OK(pending);
    if (pending->empty()) break;
  }
}

TEST_F(Orders, OrderIncludesTotalAndVectorClock) {
  const auto response = checkout(body_of(shopper(), kAlsoPlenty, 3));
  ASSERT_OK(response);
  const std::string id = text_of(response, "/id");
  const auto order = shop().wait_for_end(id, within(60'000));
  ASSERT_OK(order);
  EXPECT_EQ(order->at_pointer("/totals/items/minor").as_int64(), 3 * kAlsoPlenty.price_minor);
  const json::Object clock = vector_clock_of(id);
  for (const char* host : {"orchestrator-1", "verification", "fraud"}) {
    EXPECT_TRUE(clock.contains(host)) << host << " in " << json::write(clock);
  }
}

TEST_F(Orders, InvalidFieldsAreRejectedWithPointerAndHoldNoStock) {
  const std::string good = body_of(shopper(), kAlsoPlenty, 1);
  const int64_t before = stock(kAlsoPlenty);
  struct Case {
    const char* pointer;
    json::Value value;
    const char* code;
    const char* error_pointer;  // Expected pointer of the first error.
    const char* error_code;     // Expected code of the first error.
  };
  const Case cases[] = {
      {"/card/number", "4242424242424241", "card_invalid", "/card/number", "luhn_failed"},
      {"/card/number", "0000000000000000", "card_invalid", "/card/number", "unknown_brand"},
      {"/card/expiry_year", 2020, "card_invalid", "/card/expiry_year", "expired"},
      {"/card/cvc", "1234", "card_invalid", "/card/cvc", "wrong_length"},
      {"/billing_address/postal_code", "ABC", "billing_invalid", "/billing_address/postal_code",
       "invalid"},
      {"/billing_address/country", "ZZ", "billing_invalid", "/billing_address/country",
       "unknown_country"},
  };
  for (const Case& c : cases) {
    const auto response = checkout(with(good, c.pointer, c.value));
    ASSERT_OK(response);
    EXPECT_EQ(response->status, 422) << response->body;
    EXPECT_EQ(text_of(response, "/code"), c.code) << response->body;
    EXPECT_EQ(text_of(response, "/errors/0/pointer"), c.error_pointer) << response->body;
    EXPECT_EQ(text_of(response, "/errors/0/code"), c.error_code) << response->body;
    EXPECT_EQ(response->headers.get("Content-Type"), "application/problem+json");
  }
  EXPECT_EQ(stock(kAlsoPlenty), before);
}

TEST_F(Orders, SeparateShippingAddressIsAcceptedAndValidated) {
  const std::string good = body_of(shopper(), kAlsoPlenty, 1);
  json::Object gift{{"name", "Rosa Lind"},
                    {"line1", "Rua do Mar 3"},
                    {"city", "Faro"},
                    {"postal_code", "8000-100"},
                    {"country", "PT"}};
  const auto sent = checkout(with(good, "/shipping_address", gift));
  ASSERT_OK(sent);
  ASSERT_EQ(sent->status, 202) << sent->body;
  EXPECT_EQ(wait_for_outcome(text_of(sent, "/id")), "completed");
  gift["postal_code"] = "80";
  const auto rejected = checkout(with(good, "/shipping_address", gift));
  EXPECT_EQ(text_of(rejected, "/code"), "billing_invalid");
  EXPECT_EQ(text_of(rejected, "/errors/0/pointer"), "/shipping_address/postal_code");
}

TEST_F(Orders, RejectsMalformedBodyMissingKeyAndWrongTotal) {
  const std::string good = body_of(shopper(), kAlsoPlenty, 1);
  EXPECT_EQ(text_of(checkout("{"), "/code"), "malformed_json");
  const auto no_key = shop().checkout(good, "");
  ASSERT_OK(no_key);
  EXPECT_EQ(no_key->status, 400) << no_key->body;
  const auto mismatch =
      checkout(with(good, "/expected_total", json::Object{{"currency", "EUR"}, {"minor", 1}}));
  ASSERT_OK(mismatch);
  EXPECT_EQ(mismatch->status, 409) << mismatch->body;
  EXPECT_EQ(text_of(mismatch, "/code"), "total_mismatch");
}

TEST_F(Orders, CardDeclinedAtCheckoutReturns422) {
  cli::Shopper buyer = shopper();
  buyer.card_number = "4000000000000127";
  const auto response = checkout(body_of(buyer, kAlsoPlenty, 1));
  ASSERT_OK(response);
  EXPECT_EQ(response->status, 422) << response->body;
  EXPECT_EQ(text_of(response, "/code"), "card_declined");
}

TEST_F(Orders, DeclinedPaymentRejectsOrderAndHoldsNoStock) {
  const int64_t before = stock(kAlsoPlenty);
  cli::Shopper buyer = shopper();
  buyer.card_number = "4000000000000002";
  const auto response = checkout(body_of(buyer, kAlsoPlenty, 5));
  ASSERT_OK(response);
  ASSERT_EQ(response->status, 202) << response->body;
  const std::string id = text_of(response, "/id");
  EXPECT_EQ(wait_for_outcome(id), "rejected card_declined");
  EXPECT_EQ(stock(kAlsoPlenty), before);
  EXPECT_EQ(captures(id), 0);
}

TEST_F(Orders, FraudulentOrderIsDeclinedWithoutRevealingReason) {
  cli::Shopper buyer = shopper();
  buyer.email = new_key() + "@mailinator.com";
  const auto response = checkout(cli::checkout_body(buyer, {kPlenty.id, 99}, "express"));
  ASSERT_OK(response);
  EXPECT_EQ(response->status, 422) << response->body;
  EXPECT_EQ(text_of(response, "/code"), "order_declined");
  EXPECT_EQ(response->body.find("disposable"), std::string::npos) << response->body;
}

TEST_F(Orders, OutOfStockIsRejectedAndKeyIsReusableForSmallerQuantity) {
  const int64_t before = stock(kFifty);
  const std::string key = new_key();
  const cli::Shopper buyer = shopper();
  const auto response = shop().checkout(body_of(buyer, kFifty, static_cast<int>(before) + 1), key);
  ASSERT_OK(response);
  EXPECT_EQ(response->status, 409) << response->body;
  EXPECT_EQ(text_of(response, "/code"), "out_of_stock");
  EXPECT_EQ(text_of(response, "/errors/0/pointer"), "/items/0/quantity");
  const auto fewer = shop().checkout(body_of(buyer, kFifty, 1), key);
  ASSERT_OK(fewer);
  ASSERT_EQ(fewer->status, 202) << fewer->body;
  EXPECT_EQ(wait_for_outcome(text_of(fewer, "/id")), "completed");
  EXPECT_EQ(stock(kFifty), before - 1);
}

// After a declined authorisation, the shopper retries with another card and the same key.
TEST_F(Orders, KeyIsReusableWithAnotherCardAfterDecline) {
  cli::Shopper ada = shopper();
  const std::string key = new_key();
  ada.card_number = "4000000000000002";
  const auto declined = shop().checkout(body_of(ada, kAlsoPlenty, 1), key);
  ASSERT_OK(declined);
  ASSERT_EQ(declined->status, 202) << declined->body;
  EXPECT_EQ(wait_for_outcome(text_of(declined, "/id")), "rejected card_declined");
  // The request's fingerprint has only the brand and last digits (docs/protocol.md C2), so a random
  // Visa number would count as the same card once in 10,000 times, as this one does.
  ada.card_number = "4532010000060002";
  expect_same_order(shop().checkout(body_of(ada, kAlsoPlenty, 1), key), declined);
  ada.card_number = cli::make_card_number(platform().random(), "555501");
  const auto paid = shop().checkout(body_of(ada, kAlsoPlenty, 1), key);
  ASSERT_OK(paid);
  ASSERT_EQ(paid->status, 202) << paid->body;
  EXPECT_EQ(wait_for_outcome(text_of(paid, "/id")), "completed");
}

TEST_F(Orders, RepeatedKeyCreatesOneOrderAndReplaysResponse) {
  const std::string body = body_of(shopper(), kAlsoPlenty, 1);
  const std::string key = new_key();
  const auto first = shop().checkout(body, key);
  const auto second = shop().checkout(body, key);
  ASSERT_TRUE(first.ok() && second.ok()) << first.status() << second.status();
  ASSERT_EQ(first->status, 202) << first->body;
  EXPECT_EQ(second->status, 202);
  expect_same_order(second, first);
  EXPECT_EQ(second->headers.get("Idempotency-Replayed"), "true");
  EXPECT_EQ(wait_for_outcome(text_of(first, "/id")), "completed");
  const auto third = shop().checkout(body, key);
  ASSERT_OK(third);
  expect_same_order(third, first);
  EXPECT_EQ(text_of(first, "/status"), "accepted");
  EXPECT_EQ(text_of(third, "/status"), "completed");
  EXPECT_EQ(captures(text_of(first, "/id")), 1);
}

TEST_F(Orders, KeyReuseWithDifferentRequestIsRejected) {
  const cli::Shopper ada = shopper();
  const std::string key = new_key();
  const auto first = shop().checkout(body_of(ada, kAlsoPlenty, 1), key);
  ASSERT_OK(first);
  ASSERT_EQ(first->status, 202) << first->body;
  EXPECT_EQ(wait_for_outcome(text_of(first, "/id")), "completed");
  const auto other = shop().checkout(body_of(ada, kAlsoPlenty, 2), key);
  ASSERT_OK(other);
  EXPECT_EQ(other->status, 422) << other->body;
  EXPECT_EQ(text_of(other, "/code"), "key_reused");
}

TEST_F(Orders, RejectionIsReplayed) {
  cli::Shopper buyer = shopper();
  buyer.card_number = "4242424242424241";
  const std::string body = body_of(buyer, kAlsoPlenty, 1);
  const std::string key = new_key();
  const auto first = shop().checkout(body, key);
  const auto second = shop().checkout(body, key);
  ASSERT_TRUE(first.ok() && second.ok()) << first.status() << second.status();
  EXPECT_EQ(first->status, 422);
  EXPECT_EQ(second->body, first->body);
  EXPECT_EQ(second->headers.get("Idempotency-Replayed"), "true");
}

TEST_F(Orders, ConcurrentOrdersSellExactlyTheAvailableStock) {
  constexpr int kShoppers = 8;
  const int64_t copies = stock(kFew);
  ASSERT_GT(copies, 0);
  std::vector<std::string> ids(kShoppers);  // Empty if rejected as out of stock.
  std::vector<std::thread> threads;
  threads.reserve(kShoppers);
  for (int i = 0; i < kShoppers; ++i) {
    threads.emplace_back([&, i, body = body_of(shopper(), kFew, 1), key = new_key()] {
      cli::ShopClient own(platform().endpoints(), platform().clock());
      platform().enforce_contract(own);
      ids[static_cast<size_t>(i)] = text_of(own.checkout(body, key), "/id");
    });
  }
  for (std::thread& thread : threads) thread.join();
  int64_t completed = 0;
  for (const std::string& id : ids) {
    if (id.empty()) continue;
    const std::string end = wait_for_outcome(id);
    EXPECT_TRUE(end == "completed" || end == "failed out_of_stock") << id << ": " << end;
    completed += end == "completed" ? 1 : 0;
    EXPECT_EQ(captures(id), end == "completed" ? 1 : 0) << id;
  }
  EXPECT_EQ(completed, copies);
  EXPECT_EQ(stock(kFew), 0);
}

// The card number must not appear in any log or table.
TEST_F(Orders, CardNumberIsNotLoggedOrStoredInPlainText) {
  const cli::Shopper buyer = shopper();
  const auto response = checkout(body_of(buyer, kAlsoPlenty, 1));
  ASSERT_OK(response);
  ASSERT_EQ(response->status, 202) << response->body;
  ASSERT_EQ(wait_for_outcome(text_of(response, "/id")), "completed");
  EXPECT_EQ(platform().combined_output().find(buyer.card_number), std::string::npos);
  auto connection = postgres::Connection::open(platform().endpoints().database, platform().clock(),
                                               within(10'000));
  ASSERT_OK(connection);
  const absl::Status search =
      (*connection)
          ->run(
              "DO $$ DECLARE place record; found bigint; BEGIN "
              "FOR place IN SELECT schemaname, tablename FROM pg_tables "
              "WHERE schemaname NOT IN ('pg_catalog', 'information_schema') LOOP "
              "EXECUTE format('SELECT count(*) FROM %I.%I AS r WHERE strpos(r::text, %L) > 0', "
              "place.schemaname, place.tablename, '" +
                  buyer.card_number +
                  "') INTO found; "
                  "IF found > 0 THEN RAISE EXCEPTION 'a card number in %.%', place.schemaname, "
                  "place.tablename; END IF; END LOOP; END $$",
              within(20'000));
  EXPECT_OK(search);
}

}  // namespace
}  // namespace bookstore::integration
