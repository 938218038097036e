#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace bookstore::catalogue {

// Restrictions on a book list or search. A book must match every filter that is set.
struct Filters {
  std::optional<std::string> language;  // Normalized code, e.g. "en".
  std::optional<std::string> subject;   // Ignores case and accents.
  // Inclusive; in minor units of the book's own currency.
  std::optional<int64_t> price_minor_max;
  bool in_stock = false;  // Requires at least one copy that is available for sale.
  std::optional<std::string> author = std::nullopt;  // Words of the authors' names.

  bool any() const { return language || subject || author || price_minor_max || in_stock; }
  friend bool operator==(const Filters&, const Filters&) = default;
};

}  // namespace bookstore::catalogue
