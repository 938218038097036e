#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/money.h"
#include "checkout/api/request.h"
#include "orders/order.h"

namespace bookstore::checkout {

// Title, price and stock of a book, as read from the catalogue.
struct CataloguePrice {
  std::string title;
  base::Money price;
  // Copies available for sale. Negative if a stock count found fewer copies than are reserved.
  // Empty if inventory has no record of the book.
  std::optional<int64_t> available;
  std::string condition = "new";  // See orders::Line.
};

struct PricedOrder {
  std::vector<orders::Line> lines;  // One per book, in order of first appearance.
  base::Money total;
};

// The reason that a request cannot be priced: a code from api/problems.h and the offending fields.
struct PricingError {
  std::string code;  // validation_failed, out_of_stock, total_mismatch
  std::vector<FieldError> errors;
};

// Prices a checkout request, merging items of the same book. Uses only catalogue prices (`prices`,
// by book id). The client's expected total is compared with the result but never charged. Fails
// with `validation_failed` for an unknown book, mixed currencies, more than 99 copies of a book or
// an overflowing total.
std::variant<PricedOrder, PricingError> price(const CheckoutRequest& request,
                                              const std::map<std::string, CataloguePrice>& prices);

// Minimum length of the Idempotency-Key header for a new order. A key must be unique across
// shoppers: a UUID is, "order-1" is not. Shorter keys are still looked up, because earlier versions
// accepted them.
inline constexpr size_t kIdempotencyKeyMin = 16;
// Returns true if `key` has 1 to 255 printable ASCII characters and no spaces.
bool valid_idempotency_key(std::string_view key);

}  // namespace bookstore::checkout
