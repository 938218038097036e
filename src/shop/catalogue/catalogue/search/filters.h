#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "catalogue/book.h"

namespace bookstore::catalogue {

// Restrictions on a book list or search. A book must match every filter that is set.
struct Filters {
  std::optional<std::string> language;  // Normalized code, e.g. "en".
  std::optional<std::string> subject;   // Ignores case and accents.
  // Inclusive; in minor units of the book's own currency.
  std::optional<int64_t> price_minor_max;
  bool in_stock = false;  // Requires at least one copy that is available for sale.
  // Words of the name of one author or contributor.
  std::optional<std::string> author = std::nullopt;
  std::optional<Binding> binding = std::nullopt;
  std::optional<Condition> condition = std::nullopt;    // kUsed matches every grade but kNew.
  std::optional<std::string> publisher = std::nullopt;  // Ignores case and accents.
  std::optional<std::string> series = std::nullopt;     // Ignores case and accents.
  std::optional<Availability> availability = std::nullopt;

  bool any() const { return *this != Filters{}; }
  friend bool operator==(const Filters&, const Filters&) = default;
};

}  // namespace bookstore::catalogue
