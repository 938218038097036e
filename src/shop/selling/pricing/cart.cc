#include "selling/pricing/cart.h"

#include <algorithm>
#include <numeric>

#include "base/check.h"

namespace bookstore::selling {
namespace {

__extension__ using WideAmount = __int128;

constexpr int64_t kWholeBasisPoints = 10'000;
constexpr int64_t kWholeMillipercent = 100'000;

WideAmount sum_of_amounts(std::span<const int64_t> amounts) {
  return std::accumulate(amounts.begin(), amounts.end(), WideAmount{0});
}

WideAmount divide_half_up(WideAmount dividend, WideAmount divisor) {
  return (2 * dividend + divisor) / (2 * divisor);
}

// Returns each line's share of the discount. The sum of `amounts` fits kAmountMaxMinor.
std::vector<int64_t> discount_shares(std::span<const TaxedLine> lines, std::vector<int64_t> amounts,
                                     const Discount& discount) {
  for (size_t i = 0; i < lines.size(); ++i) {
    if (!lines[i].eligible) amounts[i] = 0;
  }
  const WideAmount eligible = sum_of_amounts(amounts);
  const WideAmount wanted =
      discount.amount_minor +
      divide_half_up(eligible * discount.percentage_basis_points, kWholeBasisPoints);
  return split(static_cast<int64_t>(std::min(wanted, eligible)), amounts);
}

// Adds the tax to the parts that have the given rate. Returns false if it is too large.
bool add_tax_at_rate(std::vector<LineParts>& lines, int32_t rate, bool prices_include_tax) {
  std::vector<Part*> parts;
  std::vector<int64_t> amounts;
  for (Part LineParts::*member : {&LineParts::goods, &LineParts::delivery}) {
    for (LineParts& line : lines) {
      if (line.rate_millipercent != rate) continue;
      parts.push_back(&(line.*member));
      amounts.push_back(parts.back()->gross_minor);
    }
  }
  const WideAmount tax = divide_half_up(sum_of_amounts(amounts) * rate,
                                        kWholeMillipercent + (prices_include_tax ? rate : 0));
  if (tax > kAmountMaxMinor) return false;
  const std::vector<int64_t> shares = split(static_cast<int64_t>(tax), amounts);
  for (size_t i = 0; i < parts.size(); ++i) {
    parts[i]->tax_minor = shares[i];
    if (!prices_include_tax) parts[i]->gross_minor += shares[i];
  }
  return true;
}

// Adds the tax to every part and sums the parts. Returns false if the total is too large.
bool add_tax(Breakdown& order, bool prices_include_tax) {
  std::vector<int32_t> rates;
  for (const LineParts& line : order.lines) {
    if (std::find(rates.begin(), rates.end(), line.rate_millipercent) == rates.end())
      rates.push_back(line.rate_millipercent);
  }
  for (const int32_t rate : rates) {
    if (!add_tax_at_rate(order.lines, rate, prices_include_tax)) return false;
  }
  for (const LineParts& line : order.lines) {
    order.tax_minor += line.goods.tax_minor + line.delivery.tax_minor;
    order.total_minor += line.goods.gross_minor + line.delivery.gross_minor;
    if (order.total_minor > kAmountMaxMinor) return false;
  }
  return true;
}

Part take_from_part(Part& left, int64_t gross_minor) {
  const Part taken{gross_minor, rounded_share(left.tax_minor, gross_minor, left.gross_minor)};
  left.gross_minor -= taken.gross_minor;
  left.tax_minor -= taken.tax_minor;
  return taken;
}

}  // namespace

int64_t rounded_share(int64_t amount_minor, int64_t numerator, int64_t denominator) {
  BOOKSTORE_CHECK(numerator <= denominator, numerator, " of ", denominator);
  if (denominator == 0) return 0;
  return static_cast<int64_t>(divide_half_up(WideAmount{amount_minor} * numerator, denominator));
}

std::vector<int64_t> split(int64_t amount_minor, std::span<const int64_t> weights) {
  std::vector<int64_t> shares(weights.size());
  if (amount_minor == 0) return shares;
  const WideAmount whole = sum_of_amounts(weights);
  BOOKSTORE_CHECK(whole > 0, "cannot split ", amount_minor, " without weights");
  // Negated remainders, so that the largest and then the earliest sorts first.
  std::vector<std::pair<WideAmount, size_t>> remainders(weights.size());
  int64_t left = amount_minor;
  for (size_t i = 0; i < weights.size(); ++i) {
    const WideAmount product = WideAmount{amount_minor} * weights[i];
    shares[i] = static_cast<int64_t>(product / whole);
    remainders[i] = {shares[i] * whole - product, i};
    left -= shares[i];
  }
  std::sort(remainders.begin(), remainders.end());
  for (size_t i = 0; i < static_cast<size_t>(left); ++i) ++shares[remainders[i].second];
  return shares;
}

int64_t delivery_charge(const DeliveryPrice& price, int64_t goods_minor) {
  const bool reached = price.free_from_minor && goods_minor >= *price.free_from_minor;
  return reached ? price.floor_minor : std::max(price.price_minor, price.floor_minor);
}

std::optional<Breakdown> break_down(std::span<const TaxedLine> lines, const Discount& discount,
                                    const DeliveryPrice& delivery, bool prices_include_tax) {
  Breakdown order;
  std::vector<int64_t> amounts;
  for (const TaxedLine& line : lines) {
    const WideAmount amount = WideAmount{line.unit_price_minor} * line.quantity;
    if (order.items_minor + amount > kAmountMaxMinor) return std::nullopt;
    order.items_minor += amounts.emplace_back(static_cast<int64_t>(amount));
  }
  const std::vector<int64_t> discounts = discount_shares(lines, amounts, discount);
  order.discount_minor = static_cast<int64_t>(sum_of_amounts(discounts));
  std::vector<int64_t> goods = amounts;
  for (size_t i = 0; i < lines.size(); ++i) goods[i] -= discounts[i];

  const int64_t goods_minor = order.items_minor - order.discount_minor;
  order.delivery_minor = delivery_charge(delivery, goods_minor);
  if (order.delivery_minor > kAmountMaxMinor) return std::nullopt;
  const std::vector<int64_t> deliveries =
      split(order.delivery_minor, goods_minor > 0 ? goods : amounts);
  for (size_t i = 0; i < lines.size(); ++i)
    order.lines.push_back({discounts[i], lines[i].rate_millipercent, {goods[i]}, {deliveries[i]}});
  if (!add_tax(order, prices_include_tax)) return std::nullopt;
  return order;
}

Part refund_units(Part& goods_left, uint32_t units, uint32_t units_left) {
  return take_from_part(goods_left, rounded_share(goods_left.gross_minor, units, units_left));
}

std::optional<Part> refund_amount(std::span<Part> parts_left, int64_t amount_minor) {
  std::vector<int64_t> weights;
  for (const Part& part : parts_left) weights.push_back(part.gross_minor);
  if (amount_minor < 0 || amount_minor > sum_of_amounts(weights)) return std::nullopt;
  const std::vector<int64_t> shares = split(amount_minor, weights);
  Part refund{amount_minor, 0};
  for (size_t i = 0; i < shares.size(); ++i)
    refund.tax_minor += take_from_part(parts_left[i], shares[i]).tax_minor;
  return refund;
}

namespace {

bool voucher_excludes(const Voucher& voucher, const CartLine& line) {
  if (voucher.used_only && !line.used) return true;
  return std::ranges::find(voucher.excluded_book_ids, line.book_id) !=
         voucher.excluded_book_ids.end();
}

std::optional<Refusal> voucher_refusal(const Cart& cart, int64_t items_minor, base::WallMs now_ms) {
  if (!cart.voucher) return std::nullopt;
  const Voucher& voucher = *cart.voucher;
  if (voucher.disabled) return Refusal::kVoucherUnknown;
  if (voucher.expires_at_ms && now_ms >= *voucher.expires_at_ms) return Refusal::kVoucherExpired;
  if (voucher.uses_max && voucher.uses >= *voucher.uses_max) return Refusal::kVoucherUsedUp;
  const auto excluded = [&](const CartLine& line) { return voucher_excludes(voucher, line); };
  if ((!voucher.currency.empty() && voucher.currency != cart.currency) ||
      std::ranges::all_of(cart.lines, excluded))
    return Refusal::kVoucherNotApplicable;
  if (items_minor < voucher.minimum_minor) return Refusal::kVoucherMinimum;
  return std::nullopt;
}

// Returns nullopt if a line has no tax rate.
std::optional<std::vector<TaxedLine>> taxed_lines_of(const Settings& settings, const Zone& zone,
                                                     const Cart& cart, base::WallMs now_ms) {
  std::vector<TaxedLine> lines;
  for (const CartLine& line : cart.lines) {
    const auto rate = tax_rate_for(settings, zone, cart.destination, line.binding, now_ms);
    if (!rate) return std::nullopt;
    lines.push_back({line.unit_price_minor, line.quantity, *rate,
                     cart.voucher && !voucher_excludes(*cart.voucher, line)});
  }
  return lines;
}

// `options` is not empty. Returns null if it lacks the wanted class.
const DeliveryOption* select_delivery(const std::vector<DeliveryOption>& options,
                                      const std::string& wanted) {
  const auto found = std::ranges::find(options, wanted.empty() ? "standard" : wanted,
                                       &DeliveryOption::shipping_class);
  if (found != options.end()) return &*found;
  return wanted.empty() ? &options.front() : nullptr;
}

}  // namespace

std::vector<DeliveryOption> delivery_options_of(const Zone& zone, std::string_view currency,
                                                int64_t goods_minor) {
  std::vector<DeliveryOption> options;
  for (const DeliveryMethod& method : zone.methods) {
    const auto price = delivery_price(method, currency);
    if (!price) continue;
    options.push_back({method.shipping_class, delivery_charge(*price, goods_minor), method.days_min,
                       method.days_max,
                       price->floor_minor == 0 ? price->free_from_minor : std::nullopt});
  }
  std::ranges::stable_sort(options, {}, &DeliveryOption::price_minor);
  return options;
}

std::variant<PricedCart, Refusal> price_cart(const Settings& settings, PaymentProvider provider,
                                             const Cart& cart, base::WallMs now_ms) {
  const Destination& to = cart.destination;
  const Zone* zone = zone_for(settings, to.country);
  if (zone == nullptr) return Refusal::kCountryNotServed;
  if (needs_region(settings, *zone, to)) return Refusal::kRegionRequired;
  if (needs_postal_code(settings, *zone, to)) return Refusal::kPostalCodeRequired;
  const auto lines = taxed_lines_of(settings, *zone, cart, now_ms);
  if (!lines) return Refusal::kCountryNotServed;
  Discount discount;
  if (cart.voucher) discount = {cart.voucher->amount_minor, cart.voucher->percentage_basis_points};
  // The delivery prices depend on the value of the goods after the discount.
  const auto goods = break_down(*lines, discount, {}, settings.prices_include_tax);
  if (!goods) return Refusal::kTotalTooLarge;
  auto options =
      delivery_options_of(*zone, cart.currency, goods->items_minor - goods->discount_minor);
  const auto limits = charge_limits(provider, cart.currency);
  if (!limits || options.empty()) return Refusal::kCurrencyNotAccepted;
  const DeliveryOption* delivery = select_delivery(options, cart.shipping_class);
  if (delivery == nullptr) return Refusal::kShippingClassUnavailable;
  if (const auto refusal = voucher_refusal(cart, goods->items_minor, now_ms)) return *refusal;

  auto order = break_down(*lines, discount, {delivery->price_minor}, settings.prices_include_tax);
  if (!order || order->total_minor > limits->max_minor) return Refusal::kTotalTooLarge;
  if (order->total_minor < limits->min_minor) return Refusal::kTotalBelowMinimum;
  return PricedCart{*std::move(order), *delivery, std::move(options),
                    jurisdiction_of(settings, *zone, to, now_ms)};
}

}  // namespace bookstore::selling
