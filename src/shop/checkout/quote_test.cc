#include "checkout/quote.h"

#include "checkout/api/response.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

// Prices exclude a tax of 10%, and standard delivery costs 500.
class QuotedCheckout : public RunnerTest {
 protected:
  void SetUp() override {
    RunnerTest::SetUp();
    if (IsSkipped()) return;
    sql("TRUNCATE orders.voucher");
    sql("INSERT INTO orders.voucher (code, currency, amount_minor, uses_max) "
        "VALUES ('SPRING', 'EUR', 598, 1)");
    platform_.emplace(Runner::Config{.request_ms = 15'000,
                                     .unconfirmed_cards_max = 10'000,
                                     .lease_ms = 20'000,
                                     .settings = &shop_},
                      kThreads, false);
  }
  void TearDown() override { platform_.reset(); }

  static selling::Settings with_delivery_price(int64_t price_minor) {
    selling::Settings settings = settings_without_charges();
    settings.prices_include_tax = false;
    settings.tax_rates[0].rate_millipercent = 10'000;
    settings.zones[0].methods = {{"standard", 2, 4, {{"EUR", {price_minor}}}}};
    return settings;
  }
  static CheckoutRequest with_voucher(const std::string& voucher) {
    CheckoutRequest request = cart();
    request.voucher = voucher;
    return request;
  }
  Response quote(const CheckoutRequest& request) {
    return platform_->runner
        .quote(cart_request_of(request), {.client_ip = "203.0.113.9"},
               TestDatabase::shared().pool(), deadline())
        .value();
  }
  static json::Value at(const Response& response, const char* pointer) {
    return json::Value(parse(response)).at_pointer(pointer);
  }

  selling::ActiveSettings shop_{with_delivery_price(500)};
};

TEST_F(QuotedCheckout, OrderHasAndKeepsFiguresOfQuote) {
  const Response quoted = quote(with_voucher("SPRING"));
  EXPECT_EQ(count("orders.orders"), 0);
  EXPECT_EQ(at(quoted, "/totals/items/minor"), 2'598);
  EXPECT_EQ(at(quoted, "/totals/discount/minor"), 598);
  EXPECT_EQ(at(quoted, "/totals/delivery/minor"), 500);
  EXPECT_EQ(at(quoted, "/totals/taxes/0/net/minor"), 2'500);
  EXPECT_EQ(at(quoted, "/totals/tax/minor"), 250);
  EXPECT_EQ(at(quoted, "/totals/grand/minor"), 2'750);

  const Response placed = checkout(with_voucher("SPRING"));
  ASSERT_EQ(placed.status, 202) << placed.body;
  // Neither the new price nor the used-up voucher affects the order or a retry.
  shop_.use(with_delivery_price(900));
  EXPECT_EQ(replayed_part(checkout(with_voucher("SPRING"))), replayed_part(placed));
  const Response stored = order_response(only_order());
  for (const char* pointer : {"/totals", "/lines", "/voucher", "/delivery_days"}) {
    EXPECT_EQ(at(placed, pointer), at(quoted, pointer));
    EXPECT_EQ(at(stored, pointer), at(quoted, pointer));
  }
}

TEST_F(QuotedCheckout, ChangedSettingsFailCheckoutWithQuotedTotal) {
  CheckoutRequest request = cart();
  request.expected_total = {"EUR", at(quote(request), "/totals/grand/minor").as_int64()};
  shop_.use(with_delivery_price(501));
  EXPECT_EQ(code(checkout(request)), "total_mismatch");
  EXPECT_EQ(count("orders.orders"), 0);
  shop_.use(with_delivery_price(500));
  EXPECT_EQ(checkout(request).status, 202);
}

// Source: github.com/medusajs/medusa/issues/5584
TEST_F(QuotedCheckout, TotalOfZeroIsRefusedWithoutOrder) {
  shop_.use(with_delivery_price(0));
  sql("UPDATE orders.voucher SET amount_minor = 5000");
  for (const Response& response :
       {quote(with_voucher("SPRING")), checkout(with_voucher("SPRING"))}) {
    EXPECT_EQ(response.status, 422);
    EXPECT_EQ(code(response), "total_below_minimum");
  }
  EXPECT_EQ(count("orders.orders"), 0);
}

TEST_F(QuotedCheckout, UsedUpVoucherIsRefusedForAnotherKey) {
  const CheckoutRequest request = with_voucher("SPRING");
  ASSERT_EQ(checkout(request).status, 202);
  EXPECT_EQ(at(quote(request), "/errors/0/code"), "voucher_used_up");
  EXPECT_EQ(at(checkout(request, "another-shopper-s-key"), "/errors/0/code"), "voucher_used_up");
  EXPECT_EQ(count("orders.orders"), 1);
}

TEST_F(QuotedCheckout, GuessesInQuotesAlsoLimitCheckoutsWithVoucher) {
  EXPECT_EQ(at(quote(with_voucher("WINTER")), "/errors/0/code"), "voucher_unknown");
  for (int guess = 0; guess < 2 * selling::VoucherAttempts::kClientRate.burst; ++guess)
    quote(with_voucher("?"));
  const Response limited = checkout(with_voucher("SPRING"));
  EXPECT_EQ(code(limited), "too_many_voucher_tries");
  EXPECT_NE(header(limited, "Retry-After"), "");
  EXPECT_EQ(checkout().status, 202);
}

}  // namespace
}  // namespace bookstore::checkout
