#include "shop/pricing/cart.h"

#include <algorithm>

namespace bookstore::shop {
namespace {

bool voucher_excludes(const Voucher& voucher, const CartLine& line) {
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

// `options` is not empty. Returns null if it lacks the wanted class.
const DeliveryOption* select_delivery(const std::vector<DeliveryOption>& options,
                                      const std::string& wanted) {
  const auto found = std::ranges::find(options, wanted.empty() ? "standard" : wanted,
                                       &DeliveryOption::shipping_class);
  if (found != options.end()) return &*found;
  return wanted.empty() ? &options.front() : nullptr;
}

}  // namespace

std::variant<PricedCart, Refusal> price_cart(const Settings& settings, PaymentProvider provider,
                                             const Cart& cart, base::WallMs now_ms) {
  const Destination& to = cart.destination;
  const Zone* zone = zone_for(settings, to.country);
  if (zone == nullptr) return Refusal::kCountryNotServed;
  if (needs_region(settings, *zone, to)) return Refusal::kRegionRequired;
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
  return PricedCart{
      *std::move(order), *delivery, std::move(options),
      zone->tax_country == TaxCountry::kSeller ? settings.seller.country : to.country};
}

}  // namespace bookstore::shop
