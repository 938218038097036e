#pragma once

#include <string>
#include <string_view>

namespace bookstore::catalogue {

// Returns `query` with its numbers spelled out in English, as in book titles: "1984" → "nineteen
// eighty four", "20000 leagues" → "twenty thousand leagues". Returns an empty string if it has no
// number from 1 to 999,999. KeywordSearch uses this as a fallback query.
std::string spell_numbers(std::string_view query);

}  // namespace bookstore::catalogue
