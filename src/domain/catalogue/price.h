#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/money.h"

namespace bookstore::catalogue {

inline constexpr int64_t kPriceMinorMax = 100'000'000;  // of one copy of a book

// The ISO 4217 code that a person wrote: "EUR", "eur", "€". Empty: none that exists, or a sign that
// several currencies share ("$").
std::optional<std::string> read_currency(std::string_view text);

// A price as people write it: "12.50", "12,50", "€ 12.50", "1.234,50", "1 234.50 EUR". `currency`
// is what another column says, or empty; then the price must name it. What may mean two things
// ("12.500") is none: the answer is then a sentence for whoever wrote it. Cleans the text itself.
std::variant<base::Money, std::string> read_price(std::string_view text, std::string_view currency);

}  // namespace bookstore::catalogue
