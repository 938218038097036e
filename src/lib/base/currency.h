#pragma once

#include <optional>
#include <string_view>

namespace bookstore::base {

// How many decimals the money of an ISO 4217 code has: EUR 2, JPY 0, KWD 3. Empty: no money that
// anybody is paid in has this code. Three capitals.
std::optional<int> currency_decimals(std::string_view code);

}  // namespace bookstore::base
