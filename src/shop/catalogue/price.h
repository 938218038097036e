#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "money/money.h"

namespace bookstore::catalogue {

// Parsing of prices and currencies as they appear in booksellers' CSV files.

inline constexpr int64_t kPriceMinorMax = 100'000'000;  // Highest unit price, in minor units.

// Parses a currency code or symbol ("EUR", "eur", "€") and returns its ISO 4217 code. Returns
// nullopt for an unknown currency or a symbol that several currencies share ("$").
std::optional<std::string> read_currency(std::string_view text);

// Parses a price from raw input such as "12.50", "12,50", "€ 12.50", "1.234,50" or "1 234.50 EUR".
// `currency` is the expected ISO 4217 code; if it is empty, `text` must specify the currency.
// Returns an error message for the bookseller if the price is invalid or ambiguous ("12.500"). The
// caller checks the range, including kPriceMinorMax.
std::variant<money::Money, std::string> read_price(std::string_view text,
                                                   std::string_view currency);

}  // namespace bookstore::catalogue
