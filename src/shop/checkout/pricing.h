#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "checkout/api/request.h"
#include "money/money.h"
#include "orders/order.h"
#include "selling/pricing/cart.h"

namespace bookstore::checkout {

// Title, price and stock of a book, as read from the catalogue.
struct CataloguePrice {
  std::string title;
  money::Money price;
  // Copies available for sale. Negative if a stock count found fewer copies than are reserved.
  // Empty if inventory has no record of the book.
  std::optional<int64_t> available;
  std::string condition = "new";  // See orders::Line.
  orders::Offer offer = {};
  std::string on_sale_date = {};  // See catalogue::Book.
};

struct PricedOrder {
  std::vector<orders::Line> lines;  // One per book, in order of first appearance.
  money::Money total;
  orders::PriceTerms terms;
  std::string shipping_class;
  std::vector<selling::DeliveryOption> delivery_options;
  bool voucher_unlimited = false;
  orders::Accounting accounting = {};
};

// The reason that a request cannot be priced: a code from api/problem_kinds.cc and the offending
// fields.
struct PricingError {
  std::string code;
  std::vector<FieldError> errors;
  base::DurationMs retry_after_ms = 0;
};

struct PricingRules {
  const selling::Settings& settings;
  selling::PaymentProvider provider = selling::PaymentProvider::kSandbox;
  base::WallMs now_ms = 0;
  std::optional<selling::Voucher> voucher = {};  // The one that has the request's code, if any.
};

// Prices a request, merging items of the same book. Uses only catalogue prices (`prices`, by book
// id). The client's expected total is compared with the result but never charged. Fails with
// `out_of_stock`, `total_below_minimum`, `total_mismatch`, or `validation_failed` for an unknown
// book, mixed currencies, more than 99 copies of a book or any other selling::Refusal.
std::variant<PricedOrder, PricingError> price(const CartRequest& request,
                                              const std::map<std::string, CataloguePrice>& prices,
                                              const PricingRules& rules);

// Returns the error of a voucher that has no use left.
PricingError voucher_used_up_error();

// Returns settings with free delivery to every country and a tax rate of 0.
const selling::Settings& settings_without_charges();

// Minimum length of the Idempotency-Key header of a checkout. A key must be unique across
// shoppers: a UUID is, "order-1" is not.
inline constexpr size_t kIdempotencyKeyMin = 16;
// Returns true if `key` has 1 to 255 printable ASCII characters and no spaces.
bool valid_idempotency_key(std::string_view key);

}  // namespace bookstore::checkout
