#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace bookstore::catalogue {

// Text that a person can have written: valid UTF-8 (RFC 3629) without control characters.
bool printable(std::string_view text);

// The number of its characters; empty when it is not printable.
std::optional<size_t> characters(std::string_view text);

}  // namespace bookstore::catalogue
