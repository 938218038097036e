#include "selling/pricing/cart.h"

#include <array>
#include <map>

#include "base/random.h"
#include "gtest/gtest.h"

namespace bookstore::selling {
namespace {

using Amounts = std::vector<int64_t>;
constexpr bool kIncluded = true;
constexpr bool kExcluded = false;

Breakdown breakdown_of(const std::vector<TaxedLine>& lines, Discount discount,
                       DeliveryPrice delivery, bool prices_include_tax) {
  return break_down(lines, discount, delivery, prices_include_tax).value();
}

// Returns the lines' goods, then their shares of the delivery.
std::vector<Part> parts_of(const Breakdown& order) {
  std::vector<Part> parts;
  parts.reserve(order.lines.size());
  for (const LineParts& line : order.lines) parts.push_back(line.goods);
  for (const LineParts& line : order.lines) parts.push_back(line.delivery);
  return parts;
}

struct Figures {
  Amounts discounts, deliveries, taxes;
  int64_t total_minor = 0;
};

void expect_figures(const Breakdown& order, bool prices_include_tax, const Figures& expected) {
  Figures found;
  for (const LineParts& line : order.lines) {
    found.discounts.push_back(line.discount_minor);
    found.deliveries.push_back(line.delivery.gross_minor -
                               (prices_include_tax ? 0 : line.delivery.tax_minor));
  }
  for (const Part& part : parts_of(order)) found.taxes.push_back(part.tax_minor);
  EXPECT_EQ(found.discounts, expected.discounts);
  EXPECT_EQ(found.deliveries, expected.deliveries);
  EXPECT_EQ(found.taxes, expected.taxes);
  EXPECT_EQ(order.total_minor, expected.total_minor);
}

Breakdown order_with_two_rates() {
  return breakdown_of({{1'490, 2, 7'000}, {1'299, 1, 19'000}}, {0, 1'000}, {495}, kIncluded);
}

TEST(WorkedExample, DeliveryIsSplitOverLines) {
  expect_figures(breakdown_of({{940, 1, 7'000}, {949, 2, 7'000}}, {}, {395}, kIncluded), kIncluded,
                 {{0, 0}, {131, 264}, {62, 124, 9, 17}, 3'233});
}

TEST(WorkedExample, TiedRemainderGoesToEarlierLine) {
  const TaxedLine line{999, 1, 9'000};
  expect_figures(breakdown_of({line, line, line}, {1'000}, {290}, kIncluded), kIncluded,
                 {{334, 333, 333}, {96, 97, 97}, {55, 55, 55, 8, 8, 8}, 2'287});
}

TEST(WorkedExample, DeliveryShareHasRateOfItsLine) {
  expect_figures(order_with_two_rates(), kIncluded,
                 {{298, 130}, {345, 150}, {175, 187, 23, 24}, 4'346});
}

TEST(WorkedExample, ExcludedTaxIsAddedAfterDiscount) {
  expect_figures(breakdown_of({{1'995, 3, 5'500}, {505, 1, 20'000}}, {500}, {650}, kExcluded),
                 kExcluded, {{461, 39}, {599, 51}, {304, 93, 33, 10}, 7'080});
}

TEST(WorkedExample, FreeThresholdAppliesAfterDiscountOfEligibleLines) {
  expect_figures(breakdown_of({{2'200, 1, 10'000, false}, {1'450, 1, 10'000}}, {0, 1'500},
                              {490, 3'500}, kIncluded),
                 kIncluded, {{0, 218}, {314, 176}, {200, 112, 29, 16}, 3'922});
}

TEST(WorkedExample, RefundsOfSingleCopiesSumToLine) {
  const Breakdown order = breakdown_of({{1'000, 3, 7'000}}, {100}, {395}, kIncluded);
  expect_figures(order, kIncluded, {{100}, {395}, {190, 26}, 3'295});
  std::vector<Part> left = parts_of(order);
  EXPECT_EQ(refund_units(left[0], 1, 3), (Part{967, 63}));
  EXPECT_EQ(refund_units(left[0], 1, 2), (Part{967, 64}));
  EXPECT_EQ(refund_units(left[0], 1, 1), (Part{966, 63}));
  EXPECT_EQ(refund_amount(std::span(left).subspan(1), 395), (Part{395, 26}));
}

TEST(WorkedExample, RefundByAmountReducesLaterRefundOfLine) {
  std::vector<Part> left = parts_of(order_with_two_rates());
  EXPECT_EQ(refund_amount(left, 500), (Part{500, 47}));
  EXPECT_EQ(refund_units(left[1], 1, 1), (Part{1'035, 166}));
  EXPECT_EQ(refund_amount(left, 2'812), std::nullopt);
  EXPECT_EQ(refund_amount(left, 2'811), (Part{2'811, 196}));
}

TEST(WorkedExample, YenAreRoundedToWholeUnits) {
  const Breakdown order =
      breakdown_of({{795, 3, 10'000}, {1'234, 1, 10'000}}, {0, 500}, {520}, kExcluded);
  expect_figures(order, kExcluded, {{119, 62}, {343, 177}, {227, 117, 34, 18}, 4'354});
  EXPECT_EQ(refund_units(parts_of(order)[0], 1, 3), (Part{831, 76}));
}

// Source: github.com/saleor/saleor/issues/12040
TEST(PriceParts, PercentageDiscountIsRoundedHalfUp) {
  const Breakdown order = breakdown_of({{1'999, 1, 0}}, {0, 2'500}, {}, kIncluded);
  EXPECT_EQ(order.discount_minor, 500);
  EXPECT_EQ(order.total_minor, 1'499);
}

// Source: github.com/vendurehq/vendure/issues/3091
TEST(PriceParts, PercentageDiscountIsNotRoundedPerCopy) {
  const Breakdown order = breakdown_of({{39'900, 25, 21'000}}, {0, 1'000}, {}, kIncluded);
  EXPECT_EQ(order.discount_minor, 99'750);
  EXPECT_EQ(order.total_minor, 897'750);
}

// Source: github.com/vendurehq/vendure/issues/2662
TEST(PriceParts, IncludedTaxIsNotRoundedPerCopy) {
  const Breakdown order = breakdown_of({{3'823, 10, 20'000}}, {}, {}, kIncluded);
  EXPECT_EQ(order.total_minor, 38'230);
  EXPECT_EQ(order.tax_minor, 6'372);
}

// Source: github.com/vendurehq/vendure/issues/1237
TEST(PriceParts, AmountDiscountIncludesTaxIfPricesDo) {
  EXPECT_EQ(breakdown_of({{3'000, 1, 20'000}}, {1'000}, {}, kIncluded).total_minor, 2'000);
}

TEST(PriceParts, DeliveryOfFreeGoodsIsSplitByListPrice) {
  expect_figures(breakdown_of({{300, 1, 0}, {100, 1, 0}}, {9'999}, {200}, kIncluded), kIncluded,
                 {{300, 100}, {150, 50}, {0, 0, 0, 0}, 200});
}

TEST(PriceParts, DeliveryCostsFloorFromThreshold) {
  EXPECT_EQ(delivery_charge({300, 3'500, 1}, 3'499), 300);
  EXPECT_EQ(delivery_charge({300, 3'500, 1}, 3'500), 1);
  EXPECT_EQ(delivery_charge({300, 3'500}, 3'500), 0);
}

TEST(PriceParts, AmountAboveLimitHasNoBreakdown) {
  const std::vector<TaxedLine> largest = {{kAmountMaxMinor, 1, 7'000}};
  EXPECT_EQ(breakdown_of(largest, {}, {}, kIncluded).total_minor, kAmountMaxMinor);
  EXPECT_FALSE(break_down(largest, {}, {}, kExcluded));
  EXPECT_FALSE(break_down(largest, {}, {1}, kIncluded));
  EXPECT_FALSE(break_down(largest, {INT64_MAX}, {INT64_MAX}, kIncluded));
  EXPECT_FALSE(break_down(std::vector<TaxedLine>{{INT64_MAX, 99, 0}}, {}, {}, kIncluded));
}

struct RandomCart {
  explicit RandomCart(base::Random& random) {
    const auto below = [&](int64_t bound) {
      return static_cast<int64_t>(random.below(static_cast<uint64_t>(bound)));
    };
    // Small amounts cause ties and zeros. Large ones need 128-bit products.
    const int64_t scale = std::array<int64_t, 3>{5, 5'000, 1'000'000'000'000}[random.below(3)];
    constexpr std::array kRates = {0, 5'500, 7'000, 8'875, 19'000, 27'000};
    for (int64_t count = 1 + below(6); count > 0; --count) {
      lines.push_back({1 + below(scale), static_cast<uint32_t>(1 + below(below(2) ? 3 : 99)),
                       kRates[random.below(kRates.size())], below(4) != 0});
    }
    if (below(2))
      discount.amount_minor = below(10 * scale);
    else
      discount.percentage_basis_points = static_cast<int32_t>(below(10'001));
    delivery = {below(scale), below(100 * scale), 0};
    included = below(2);
  }

  std::vector<TaxedLine> lines;
  Discount discount;
  DeliveryPrice delivery;
  bool included = false;
};

// Returns the first property that `order` violates, or null.
const char* violated_property(const RandomCart& cart, const Breakdown& order) {
  std::map<int64_t, Part> by_rate;
  int64_t items = 0, discount = 0;
  for (size_t i = 0; i < cart.lines.size(); ++i) {
    const LineParts& line = order.lines[i];
    const int64_t amount = cart.lines[i].unit_price_minor * cart.lines[i].quantity;
    if (line.discount_minor > (cart.lines[i].eligible ? amount : 0)) return "eligible discount";
    if (line.goods.gross_minor - (cart.included ? 0 : line.goods.tax_minor) !=
        amount - line.discount_minor)
      return "goods of a line";
    items += amount;
    discount += line.discount_minor;
    for (const Part& part : {line.goods, line.delivery}) {
      if (part.tax_minor < 0 || part.tax_minor > part.gross_minor) return "tax within its part";
      by_rate[line.rate_millipercent].gross_minor += part.gross_minor;
      by_rate[line.rate_millipercent].tax_minor += part.tax_minor;
    }
  }
  Part all;
  for (const auto& [rate, sum] : by_rate) {
    const int64_t listed = sum.gross_minor - (cart.included ? 0 : sum.tax_minor);
    if (sum.tax_minor != rounded_share(listed, rate, 100'000 + (cart.included ? rate : 0)))
      return "tax of a rate";
    all = {all.gross_minor + sum.gross_minor, all.tax_minor + sum.tax_minor};
  }
  if (all != Part{order.total_minor, order.tax_minor}) return "sum of the parts";
  const int64_t delivery = delivery_charge(cart.delivery, items - discount);
  const int64_t total = items - discount + delivery + (cart.included ? 0 : order.tax_minor);
  return total == order.total_minor ? nullptr : "total";
}

// Refunds some copies, some amount and then the rest. Returns the sum of the refunds.
Part refund_in_steps(const RandomCart& cart, const Breakdown& order, base::Random& random) {
  std::vector<Part> left = parts_of(order);
  const uint32_t quantity = cart.lines[0].quantity;
  Part sum = refund_units(left[0], static_cast<uint32_t>(random.below(quantity + 1)), quantity);
  const auto rest = static_cast<uint64_t>(order.total_minor - sum.gross_minor);
  const uint64_t some = random.below(rest + 1);
  for (const uint64_t amount : {some, rest - some}) {
    const Part refund = refund_amount(left, static_cast<int64_t>(amount)).value();
    sum = {sum.gross_minor + refund.gross_minor, sum.tax_minor + refund.tax_minor};
  }
  return sum;
}

TEST(PriceParts, PartsAndRefundsOfRandomCartsSumToTotalAndTax) {
  base::SeededRandom random(88);
  for (int number = 0; number < 100'000; ++number) {
    const RandomCart cart(random);
    const Breakdown order = breakdown_of(cart.lines, cart.discount, cart.delivery, cart.included);
    ASSERT_STREQ(violated_property(cart, order), nullptr) << "cart " << number;
    ASSERT_EQ(refund_in_steps(cart, order, random), (Part{order.total_minor, order.tax_minor}))
        << "cart " << number;
  }
}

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
    settings_.tax_rates = {{"DE", "", {}, 7'000},
                           {"DE", "", {"audio"}, 19'000},
                           {"JP", "", {}, 10'000},
                           {"US", "CA", {}, 7'250}};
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
  EXPECT_EQ(priced().breakdown.lines[0].rate_millipercent, 7'000);
  EXPECT_EQ(priced().breakdown.lines[1].rate_millipercent, 19'000);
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
  EXPECT_EQ(cart.jurisdiction.country, "DE");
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
  EXPECT_EQ(priced().breakdown.lines[0].rate_millipercent, 7'250);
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

TEST_F(CartPricing, VoucherForUsedCopiesDiscountsNoNewCopy) {
  amount_off(800).used_only = true;
  EXPECT_EQ(refusal(), Refusal::kVoucherNotApplicable);
  cart_.lines[1].used = true;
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

TEST_F(CartPricing, LongestPostalPrefixWinsOverTheTypedRegion) {
  settings_.prices_include_tax = false;
  settings_.tax_rates = {{"US", "", {}, 0},
                         {"US", "NY", {}, 4'000},
                         {"US", "NY", {}, 8'875, 0, "", {"100", "112"}, "City"},
                         {"US", "NY", {}, 7'000, 0, "", {"11299"}, "County"}};
  cart_.lines = {{"dune", "", 100'000, 1}};
  const std::tuple<Destination, int64_t, Jurisdiction> cases[] = {
      {{"US", "NY", "11201-1234"}, 8'875, {"US", "NY", "City"}},
      {{"US", "NJ", "11201"}, 8'875, {"US", "NY", "City"}},
      {{"US", "NY", "11299"}, 7'000, {"US", "NY", "County"}},
      {{"US", "NY", "14201"}, 4'000, {"US", "NY"}},
      {{"US", "NJ", "07030"}, 0, {"US"}}};
  for (const auto& [destination, tax_minor, jurisdiction] : cases) {
    cart_.destination = destination;
    EXPECT_EQ(priced().breakdown.tax_minor, tax_minor) << destination.postal_code;
    EXPECT_EQ(priced().jurisdiction, jurisdiction) << destination.postal_code;
    EXPECT_EQ(have_same_charges(settings_, {"US", "NY", "10001"}, destination, kNowMs),
              jurisdiction.name == "City");
  }
  for (const char* incomplete : {"", "11"}) {
    cart_.destination = {"US", "NY", incomplete};
    EXPECT_EQ(refusal(), Refusal::kPostalCodeRequired);
  }
}

}  // namespace
}  // namespace bookstore::selling
