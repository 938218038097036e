#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/clock.h"
#include "selling/payment_provider.h"
#include "selling/settings/settings.h"
#include "selling/vouchers/voucher.h"

// Applies the shop's settings and a voucher to a cart. Pure.
namespace bookstore::selling {

// The arithmetic of an order's total (ADR 88). Amounts are integers in minor units and are never
// negative. Products have 128 bits. All functions are pure.

// The largest amount in a Breakdown. Every JSON client reads integers up to this one exactly.
inline constexpr int64_t kAmountMaxMinor = int64_t{1} << 53;

// Returns amount × numerator / denominator, rounded half up. Requires numerator ≤ denominator, and
// returns 0 if both are 0.
int64_t rounded_share(int64_t amount_minor, int64_t numerator, int64_t denominator);

// Divides an amount in proportion to `weights` by the largest remainder method; a tie goes to the
// earlier weight. The shares sum to the amount. CHECK-fails if the amount is positive and all
// weights are 0.
std::vector<int64_t> split(int64_t amount_minor, std::span<const int64_t> weights);

// A share of an order's total.
struct Part {
  int64_t gross_minor = 0;  // Includes the tax.
  int64_t tax_minor = 0;
  friend bool operator==(const Part&, const Part&) = default;
};

struct TaxedLine {
  int64_t unit_price_minor = 0;  // Above 0.
  uint32_t quantity = 0;         // Above 0.
  int32_t rate_millipercent = 0;
  bool eligible = true;  // The discount applies to this line.
};

// At most one member is above 0.
struct Discount {
  int64_t amount_minor = 0;
  int32_t percentage_basis_points = 0;
};

struct LineParts {
  int64_t discount_minor = 0;
  int32_t rate_millipercent = 0;
  Part goods;     // After the discount.
  Part delivery;  // The line's share, which is taxed at the line's rate.
};

struct Breakdown {
  std::vector<LineParts> lines;  // In the order of the input.
  // These three include tax if the prices do.
  int64_t items_minor = 0;
  int64_t discount_minor = 0;
  int64_t delivery_minor = 0;
  int64_t tax_minor = 0;    // Equals the sum of the parts' tax.
  int64_t total_minor = 0;  // Equals the sum of the parts' gross amounts.
};

// Returns the price of delivering goods that cost `goods_minor` after the discount.
int64_t delivery_charge(const DeliveryPrice& price, int64_t goods_minor);

// Allocates the discount, the delivery price and the tax to `lines`, of which there is at least
// one. Tax is rounded once per rate. Returns nullopt if an amount would exceed kAmountMaxMinor.
std::optional<Breakdown> break_down(std::span<const TaxedLine> lines, const Discount& discount,
                                    const DeliveryPrice& delivery, bool prices_include_tax);

// The following functions move an amount and its share of the tax out of what is left of an
// order's parts, and return it. Refunds that empty all parts sum exactly to the total and the tax.

// Takes `units` of the `units_left` copies of a line. Requires units ≤ units_left.
Part refund_units(Part& goods_left, uint32_t units, uint32_t units_left);
// Takes an amount from all parts in proportion. Returns nullopt and changes nothing if the amount
// is negative or exceeds what is left.
std::optional<Part> refund_amount(std::span<Part> parts_left, int64_t amount_minor);

struct CartLine {
  std::string book_id;
  std::string binding;           // Selects the tax rate. Empty if unknown.
  int64_t unit_price_minor = 0;  // Above 0.
  uint32_t quantity = 0;         // Above 0.
  bool used = false;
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

// Returns the zone's methods that have a price in `currency`, the cheapest first. `goods_minor` is
// the value of the goods after the discount.
std::vector<DeliveryOption> delivery_options_of(const Zone& zone, std::string_view currency,
                                                int64_t goods_minor);

struct PricedCart {
  Breakdown breakdown;
  DeliveryOption delivery;              // The selected one.
  std::vector<DeliveryOption> options;  // The cheapest is first.
  Jurisdiction jurisdiction;
};

// The reasons for which a cart has no price.
enum class Refusal : uint8_t {
  kCountryNotServed,  // No zone has the country, or the destination has no tax rate.
  kRegionRequired,
  kPostalCodeRequired,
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

}  // namespace bookstore::selling
