#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "catalogue/book.h"

namespace bookstore::catalogue {

// A search query without its qualifiers: the words that describe the product and not the work, such
// as "book", "used" and "paperback".
struct QualifiedQuery {
  std::string rest;  // The other words. Empty if there is no qualifier or no other word.
  std::optional<Binding> binding = std::nullopt;
  std::optional<Condition> condition = std::nullopt;
  bool operator==(const QualifiedQuery&) const = default;
};

// Recognises English and German qualifiers in any position and case. A qualifier can also be a word
// of a title, which only a search can tell.
QualifiedQuery split_qualifiers(std::string_view query);

}  // namespace bookstore::catalogue
