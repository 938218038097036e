#pragma once

#include <compare>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/random.h"

namespace bookstore::ids {

// An order id: "ord_" followed by a ULID (https://github.com/ulid/spec), 30 characters in total. A
// ULID encodes 48 bits of wall time and 80 random bits in Crockford base 32, so ids sort by
// creation time and cannot be guessed.
struct OrderId {
  std::string value;

  friend auto operator<=>(const OrderId&, const OrderId&) = default;
};

inline constexpr size_t kOrderIdLength = 30;

OrderId make_order_id(const base::Clock& clock, base::Random& random);
// Returns nullopt unless `text` has exactly the format that make_order_id() produces.
std::optional<OrderId> parse_order_id(std::string_view text);

// Returns a new 26-character ULID without a prefix, for other ids such as card tokens.
std::string make_ulid(const base::Clock& clock, base::Random& random);

// Returns true if `text` is a valid catalogue book id: 1 to 64 characters of [A-Za-z0-9_.-].
bool valid_book_id(std::string_view text);

}  // namespace bookstore::ids

template <>
struct std::hash<bookstore::ids::OrderId> {
  size_t operator()(const bookstore::ids::OrderId& id) const {
    return std::hash<std::string>{}(id.value);
  }
};
