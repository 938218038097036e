#pragma once

#include <optional>
#include <string_view>

namespace bookstore::money {

// Returns the number of decimal places of an uppercase ISO 4217 currency code: 2 for EUR, 0 for
// JPY, 3 for KWD. Returns nullopt if `code` is not a currency in circulation.
std::optional<int> currency_decimals(std::string_view code);

}  // namespace bookstore::money
