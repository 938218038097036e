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

// What the catalogue says of a book.
struct PriceTag {
  std::string title;
  base::Money price;
  // Copies that can be sold now; below 0 after a count that found fewer than were promised.
  // Nothing: inventory does not know the book.
  std::optional<int64_t> available;
};

struct Priced {
  std::vector<orders::Line> lines;  // one a book, in the order of first mention
  base::Money total;
};

// Why there is no price: a code of problems.h and the wrong fields.
struct Unpriced {
  std::string code;  // validation_failed, out_of_stock, total_mismatch
  std::vector<FieldError> errors;
};

// Merges lines of one book and prices them by the catalogue alone; what the client believes the
// total to be is only compared.
std::variant<Priced, Unpriced> price(const CheckoutRequest& request,
                                     const std::map<std::string, PriceTag>& tags);

// A key is one shopper's alone if nobody else can have made it: a UUID is, "order-1" is not.
// Shorter ones are looked up, because earlier versions took them, but claim nothing.
inline constexpr size_t kIdempotencyKeyMin = 16;
// 1 to 255 printable ASCII characters.
bool usable_idempotency_key(std::string_view key);

}  // namespace bookstore::checkout
