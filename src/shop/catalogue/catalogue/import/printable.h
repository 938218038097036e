#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace bookstore::catalogue {

// Text validation for CSV fields and catalogue request parameters.

// Returns true if `text` is valid UTF-8 (RFC 3629) without ASCII control characters.
bool printable(std::string_view text);

// Returns the number of code points in `text`, or nullopt if it is not printable().
std::optional<size_t> count_characters(std::string_view text);

}  // namespace bookstore::catalogue
