#include "shop/pricing/cart.h"

#include "gtest/gtest.h"

namespace bookstore::shop {
namespace {

class CartPricing : public testing::Test {
 protected:
  CartPricing() {
    settings_.seller.country = "DE";
    const DeliveryMethod standard{"standard", 2, 4, {{"EUR", {395, 2'500}}, {"JPY", {520}}}};
    const DeliveryMethod express{"express", 1, 1, {{"EUR", {990}}, {"ISK", {900}}}};
    const DeliveryMethod economy{"economy", 5, 9, {{"EUR", {300, 2'500, 1}}}};
    settings_.zones = {
        {"Main", {"DE", "JP", "NO", "US"}, TaxCountry::kDestination, {express, standard}},
        {"France", {"FR"}, TaxCountry::kSeller, {express, economy}}};
    settings_.tax_rates = {{"DE", "", {}, 700},
                           {"DE", "", {"audio"}, 1'900},
                           {"JP", "", {}, 1'000},
                           {"US", "CA", {}, 725}};
  }

  PricedCart priced() const {
    return std::get<PricedCart>(price_cart(settings_, provider_, cart_, kNowMs));
  }
  std::optional<Refusal> refusal() const {
    const auto result = price_cart(settings_, provider_, cart_, kNowMs);
    const Refusal* found = std::get_if<Refusal>(&result);
    return found != nullptr ? std::optional(*found) : std::nullopt;
  }
  Voucher& amount_off(int64_t amount_minor) {
    return cart_.voucher.emplace(Voucher{"CODE", "EUR", amount_minor});
  }

  static constexpr base::WallMs kNowMs = 1'000'000;
  Settings settings_;
  PaymentProvider provider_ = PaymentProvider::kSandbox;
  Cart cart_{"EUR", {{"dune", "paperback", 1'000, 2}, {"emma", "audio", 500, 1}}, {"DE", ""}};
};

TEST_F(CartPricing, EachLineHasRateOfItsBinding) {
  EXPECT_EQ(priced().breakdown.lines[0].rate_basis_points, 700);
  EXPECT_EQ(priced().breakdown.lines[1].rate_basis_points, 1'900);
}

TEST_F(CartPricing, DiscountBelowFreeThresholdAddsDeliveryPrice) {
  EXPECT_EQ(priced().breakdown.total_minor, 2'500);
  amount_off(1);
  const PricedCart cart = priced();
  EXPECT_EQ(cart.breakdown.total_minor, 2'499 + 395);
  ASSERT_EQ(cart.options.size(), 2u);
  EXPECT_EQ(cart.options[0].price_minor, 395);
  EXPECT_EQ(cart.options[0].free_from_minor, 2'500);
  EXPECT_EQ(cart.options[1].shipping_class, "express");
}

TEST_F(CartPricing, ZoneWithoutStandardDeliveryDefaultsToCheapestOption) {
  cart_.destination.country = "FR";
  const PricedCart cart = priced();
  EXPECT_EQ(cart.delivery.shipping_class, "economy");
  EXPECT_EQ(cart.breakdown.delivery_minor, 1);
  EXPECT_EQ(cart.delivery.free_from_minor, std::nullopt);
  EXPECT_EQ(cart.tax_country, "DE");
  cart_.shipping_class = "standard";
  EXPECT_EQ(refusal(), Refusal::kShippingClassUnavailable);
}

TEST_F(CartPricing, DestinationWithoutZoneOrRateIsRefused) {
  for (const Destination& to : {Destination{"IT", ""}, {"NO", ""}, {"US", "TX"}}) {
    cart_.destination = to;
    EXPECT_EQ(refusal(), Refusal::kCountryNotServed) << to.country;
  }
  cart_.destination = {"US", ""};
  EXPECT_EQ(refusal(), Refusal::kRegionRequired);
  cart_.destination = {"US", "CA"};
  EXPECT_EQ(priced().breakdown.lines[0].rate_basis_points, 725);
}

TEST_F(CartPricing, VoucherOutsideItsConditionsIsRefused) {
  amount_off(100).disabled = true;
  cart_.voucher->expires_at_ms = kNowMs;
  EXPECT_EQ(refusal(), Refusal::kVoucherUnknown);
  amount_off(100).expires_at_ms = kNowMs;
  EXPECT_EQ(refusal(), Refusal::kVoucherExpired);
  amount_off(100).uses_max = 1;
  cart_.voucher->uses = 1;
  EXPECT_EQ(refusal(), Refusal::kVoucherUsedUp);
  amount_off(100).currency = "USD";
  EXPECT_EQ(refusal(), Refusal::kVoucherNotApplicable);
  amount_off(100).excluded_book_ids = {"dune", "emma"};
  EXPECT_EQ(refusal(), Refusal::kVoucherNotApplicable);
  amount_off(100).minimum_minor = 2'501;
  EXPECT_EQ(refusal(), Refusal::kVoucherMinimum);
}

TEST_F(CartPricing, ExcludedBookCountsTowardsMinimumButIsNotDiscounted) {
  Voucher& voucher = amount_off(800);
  voucher.minimum_minor = 2'500;
  voucher.expires_at_ms = kNowMs + 1;
  voucher.excluded_book_ids = {"dune"};
  EXPECT_EQ(priced().breakdown.lines[0].discount_minor, 0);
  EXPECT_EQ(priced().breakdown.lines[1].discount_minor, 500);
}

// Source: github.com/medusajs/medusa/issues/5584
TEST_F(CartPricing, TotalOfZeroOrBelowProviderMinimumIsRefused) {
  settings_.zones[0].methods[1].prices["EUR"] = {0};
  amount_off(2'500);
  EXPECT_EQ(refusal(), Refusal::kTotalBelowMinimum);
  amount_off(2'499);
  EXPECT_EQ(refusal(), std::nullopt);
  provider_ = PaymentProvider::kStripeTest;
  EXPECT_EQ(refusal(), Refusal::kTotalBelowMinimum);
}

TEST_F(CartPricing, TotalAboveProviderMaximumIsRefused) {
  cart_.lines[0].unit_price_minor = 50'000'000;
  EXPECT_EQ(refusal(), std::nullopt);
  provider_ = PaymentProvider::kStripeTest;
  EXPECT_EQ(refusal(), Refusal::kTotalTooLarge);
}

// Source: github.com/vendurehq/vendure/issues/1630
TEST_F(CartPricing, YenAreNotScaledAndUnlistedCurrencyIsRefused) {
  provider_ = PaymentProvider::kStripeTest;
  settings_.prices_include_tax = false;
  cart_ = {
      "JPY", {{"a", "", 795, 3}, {"b", "", 1'234, 1}}, {"JP", ""}, "", Voucher{"C", "", 0, 500}};
  EXPECT_EQ(priced().breakdown.total_minor, 4'354);
  cart_.currency = "ISK";
  EXPECT_EQ(refusal(), Refusal::kCurrencyNotAccepted);
  provider_ = PaymentProvider::kSandbox;
  EXPECT_EQ(refusal(), std::nullopt);
  cart_.currency = "GBP";
  EXPECT_EQ(refusal(), Refusal::kCurrencyNotAccepted);
}

}  // namespace
}  // namespace bookstore::shop
