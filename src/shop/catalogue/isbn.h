#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bookstore::catalogue {

// ISBN validation and normalization, used by the catalogue import and by keyword search.

// Returns true if `text` is 13 digits with prefix 978 or 979 and a valid check digit (ISO 2108).
bool valid_isbn13(std::string_view text);

// Parses an ISBN-13 or ISBN-10 (ISO 2108:1992; last character 0-9 or X) from raw user or
// spreadsheet input and returns it as 13 digits. Accepts digits of any script, an optional label
// such as "ISBN", and any punctuation or spaces around and between the digits. Returns nullopt if
// `text` is not an ISBN or its check digit is wrong.
std::optional<std::string> read_isbn(std::string_view text);

}  // namespace bookstore::catalogue
