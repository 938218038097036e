#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bookstore::catalogue {

// Thirteen digits, prefix 978 or 979, and the check digit of ISO 2108.
bool valid_isbn13(std::string_view text);

// The ISBN that a person or a spreadsheet wrote, as its thirteen digits: an ISBN-13 or an ISBN-10
// (ISO 2108:1992, last character 0-9 or X) with hyphens, dots, blanks or any other marks between,
// before and after its digits, in digits of any script, after "ISBN" or not. Cleans the text
// itself. Empty when it is none or its check digit is wrong.
std::optional<std::string> read_isbn(std::string_view text);

}  // namespace bookstore::catalogue
