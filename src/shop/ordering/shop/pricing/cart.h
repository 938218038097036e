#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/clock.h"
#include "shop/payment_provider.h"
#include "shop/pricing/parts.h"
#include "shop/settings/settings.h"
#include "shop/vouchers/voucher.h"

// Applies the shop's settings and a voucher to a cart. Pure.
namespace bookstore::shop {

struct CartLine {
  std::string book_id;
  std::string binding;           // Selects the tax rate. Empty if unknown.
  int64_t unit_price_minor = 0;  // Above 0.
  uint32_t quantity = 0;         // Above 0.
};

struct Cart {
  std::string currency;
  std::vector<CartLine> lines;  // At least one.
  Destination destination;
  // Empty selects "standard", or the cheapest option if there is no standard delivery.
  std::string shipping_class = {};
  std::optional<Voucher> voucher = {};
};

struct DeliveryOption {
  std::string shipping_class;
  int64_t price_minor = 0;  // For this cart.
  uint32_t days_min = 0;
  uint32_t days_max = 0;
  std::optional<int64_t> free_from_minor;  // Empty if a floor keeps it from being free.
};

struct PricedCart {
  Breakdown breakdown;
  DeliveryOption delivery;              // The selected one.
  std::vector<DeliveryOption> options;  // The cheapest is first.
  std::string tax_country;
};

// The reasons for which a cart has no price.
enum class Refusal : uint8_t {
  kCountryNotServed,  // No zone has the country, or the destination has no tax rate.
  kRegionRequired,
  kCurrencyNotAccepted,  // By the provider, or by every delivery method of the zone.
  kShippingClassUnavailable,
  kVoucherUnknown,  // Also for a disabled voucher.
  kVoucherExpired,
  kVoucherUsedUp,
  kVoucherNotApplicable,  // It has another currency or excludes every book.
  kVoucherMinimum,
  kTotalBelowMinimum,
  kTotalTooLarge,
};

// Prices `cart` at the time `now_ms`, for payment through `provider`.
std::variant<PricedCart, Refusal> price_cart(const Settings& settings, PaymentProvider provider,
                                             const Cart& cart, base::WallMs now_ms);

}  // namespace bookstore::shop
