#include "checkout/pricing.h"

#include "base/random.h"
#include "gtest/gtest.h"

namespace bookstore::checkout {
namespace {

const std::map<std::string, CataloguePrice> kPrices = {
    {"dune", {"Dune", {"EUR", 1'299}}},
    {"emma", {"Emma", {"EUR", 850}}},
    {"kim", {"Kim", {"GBP", 700}}},
};

CartRequest cart(std::vector<Item> items) {
  return {std::move(items), "DE"};
}

std::variant<PricedOrder, PricingError> price(const CartRequest& request,
                                              const std::map<std::string, CataloguePrice>& prices) {
  return checkout::price(request, prices, {settings_without_charges()});
}

std::vector<std::string> errors_of(const std::variant<PricedOrder, PricingError>& result) {
  std::vector<std::string> texts;
  if (const auto* pricing_error = std::get_if<PricingError>(&result)) {
    for (const FieldError& error : pricing_error->errors) {
      texts.push_back(error.pointer + " " + error.code);
    }
  }
  return texts;
}

TEST(Pricing, MergesItemsOfSameBookAtCataloguePrice) {
  const auto result = price(cart({{"emma", 1}, {"dune", 2}, {"emma", 3}}), kPrices);
  ASSERT_TRUE(std::holds_alternative<PricedOrder>(result));
  const PricedOrder& priced = std::get<PricedOrder>(result);
  EXPECT_EQ(priced.lines,
            (std::vector<orders::Line>{
                {"emma", "Emma", 4, 850, "new", orders::LineParts{.goods_minor = 3'400}},
                {"dune", "Dune", 2, 1'299, "new", orders::LineParts{.goods_minor = 2'598}}}));
  EXPECT_EQ(priced.total, (money::Money{"EUR", 4 * 850 + 2 * 1'299}));
}

TEST(Pricing, ReportsEveryInvalidItem) {
  EXPECT_EQ(errors_of(price(cart({{"nope", 1}, {"dune", 1}, {"kim", 1}, {"gone", 2}}), kPrices)),
            (std::vector<std::string>{"/items/0/book_id unknown_book",
                                      "/items/2/book_id mixed_currencies",
                                      "/items/3/book_id unknown_book"}));
}

TEST(Pricing, QuantityLimitAppliesToMergedLines) {
  EXPECT_TRUE(errors_of(price(cart({{"dune", 60}, {"dune", 39}}), kPrices)).empty());
  EXPECT_EQ(errors_of(price(cart({{"dune", 60}, {"dune", 40}}), kPrices)),
            (std::vector<std::string>{"/items/1/quantity quantity_limit"}));
}

TEST(Pricing, RejectsMismatchedExpectedTotal) {
  CartRequest request = cart({{"dune", 1}});
  request.expected_total = money::Money{"EUR", 1'299};
  EXPECT_TRUE(std::holds_alternative<PricedOrder>(price(request, kPrices)));
  for (const money::Money& wrong : {money::Money{"EUR", 1}, money::Money{"USD", 1'299}}) {
    request.expected_total = wrong;
    const auto result = price(request, kPrices);
    ASSERT_TRUE(std::holds_alternative<PricingError>(result));
    EXPECT_EQ(std::get<PricingError>(result).code, "total_mismatch");
  }
}

TEST(Pricing, OutOfStockErrorReportsRemainingCopies) {
  const std::map<std::string, CataloguePrice> prices = {
      {"dune", {"Dune", {"EUR", 1'299}, 2}},
      {"emma", {"Emma", {"EUR", 850}, 0}},
      {"kim", {"Kim", {"EUR", 700}, -3}},
      {"ivan", {"Ivan", {"EUR", 500}, std::nullopt}}};
  EXPECT_TRUE(errors_of(price(cart({{"dune", 2}, {"ivan", 9}}), prices)).empty());
  const auto result = price(cart({{"dune", 1}, {"emma", 1}, {"kim", 1}, {"dune", 2}}), prices);
  EXPECT_EQ(errors_of(result), (std::vector<std::string>{"/items/0/quantity out_of_stock",
                                                         "/items/1/quantity out_of_stock",
                                                         "/items/2/quantity out_of_stock"}));
  const auto& pricing_error = std::get<PricingError>(result);
  EXPECT_EQ(pricing_error.code, "out_of_stock");
  EXPECT_EQ(pricing_error.errors[0].detail, "“Dune”: only 2 left.");
  EXPECT_EQ(pricing_error.errors[2].detail, "“Kim” is sold out.");
}

TEST(Pricing, TotalIsIndependentOfHowItemsAreSplit) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    base::SeededRandom random(seed);
    std::vector<Item> items;
    int64_t expected = 0;
    for (uint64_t count = 1 + random.below(20); count > 0; --count) {
      const bool dune = random.below(2) == 0;
      const auto quantity = static_cast<uint32_t>(1 + random.below(4));
      items.push_back({dune ? "dune" : "emma", quantity});
      expected += int64_t{quantity} * (dune ? 1'299 : 850);
    }
    const auto result = price(cart(items), kPrices);
    ASSERT_TRUE(std::holds_alternative<PricedOrder>(result)) << "seed " << seed;
    EXPECT_EQ(std::get<PricedOrder>(result).total.minor, expected) << "seed " << seed;
    EXPECT_LE(std::get<PricedOrder>(result).lines.size(), 2u);
  }
}

TEST(Pricing, UnservedDestinationIsReportedAtAddressThatSelectsIt) {
  selling::Settings settings = settings_without_charges();
  settings.zones[0].countries = {"DE"};
  CheckoutRequest request{.items = {{"dune", 1}}, .billing_address = {.country = "FR"}};
  const auto errors = [&] {
    return errors_of(checkout::price(cart_request_of(request), kPrices, {settings}));
  };
  EXPECT_EQ(errors(), std::vector<std::string>{"/billing_address/country country_not_served"});
  request.shipping_address = {"Ada", {.country = "IT"}};
  EXPECT_EQ(errors(), std::vector<std::string>{"/shipping_address/country country_not_served"});
  request.shipping_address->address.country = "DE";
  EXPECT_TRUE(errors().empty());
}

TEST(IdempotencyKey, MustBePrintableAndAtMost255Bytes) {
  EXPECT_TRUE(valid_idempotency_key("5f6d0f6e-2b1e-4a39-9a3e-1d9a0a0f2f11"));
  EXPECT_TRUE(valid_idempotency_key(std::string(255, 'k')));
  for (const std::string& wrong : {std::string(), std::string(256, 'k'), std::string("a b"),
                                   std::string("caf\xC3\xA9"), std::string("a\0b", 3)}) {
    EXPECT_FALSE(valid_idempotency_key(wrong)) << wrong;
  }
}

}  // namespace
}  // namespace bookstore::checkout
