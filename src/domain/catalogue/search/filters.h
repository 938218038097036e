#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace bookstore::catalogue {

// Which books a reader wants to see at all; all that is set must hold.
struct Filters {
  std::optional<std::string> language;  // as the book has it: "en"
  std::optional<std::string> subject;   // one of the book's, in any case and without its accents
  std::optional<int64_t> price_minor_max;
  bool in_stock = false;  // a copy can be sold, as inventory publishes it
  std::optional<std::string> author = std::nullopt;  // its words are in the authors' names

  bool any() const { return language || subject || author || price_minor_max || in_stock; }
  friend bool operator==(const Filters&, const Filters&) = default;
};

}  // namespace bookstore::catalogue
