#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"

// Parses the values in the cells of a table. All functions are pure.
namespace bookstore::catalogue::tables {

bool is_blank(std::string_view text);

// Returns true for a placeholder for a missing value, such as "n/a".
bool is_placeholder(std::string_view text);

// Returns `text` as one short line of valid UTF-8, for a report.
std::string excerpt(std::string_view text);

// Prefixes an apostrophe to text that a spreadsheet would evaluate as a formula or strip of its
// leading zeros. unguard(guard(text)) is `text`.
std::string guard(std::string_view text);
std::string_view unguard(std::string_view text);

// Returns guard(value) as a CSV field, quoted if necessary.
std::string exported_cell(const std::string& value);

// Normalises a number or code, and removes the wrappers that mark it as text: ="0123" and '0123.
std::string code_of(std::string_view text);

// Parses an integer. Accepts zero decimals ("7.0", "7,00"), which some programs add.
std::optional<int64_t> whole_number(std::string_view text);

// Returns true for scientific notation ("9.78E+12"), in which a spreadsheet has dropped digits.
bool is_scientific_notation(std::string_view code);

// Returns true for a UPC or an EAN of any length with a correct check digit.
bool valid_gtin(std::string_view code);

// Returns `code` if it is a valid book id. Otherwise returns its ASCII letters and digits followed
// by its 64-bit FNV-1a hash, so that "A/1" and "A 1" differ. Stored ids depend on the result.
std::string id_from(std::string_view code);

// Splits `text` at any of `separators` outside brackets. Returns the non-empty items, cleaned.
std::vector<std::string> split_items(std::string_view text, std::string_view separators);

// Converts a list in JSON or Python notation, ['a', 'b'], to "a;b". Returns other text unchanged.
std::string without_list_notation(std::string_view text);

// Returns the year in text such as "1954", "-700", "c2001" or "01.03.2001".
std::optional<int32_t> read_year(std::string_view text);

// Returns the start of each day (UTC) that a date may mean: two for "03/04/2020", none if invalid.
std::vector<base::WallMs> possible_days(std::string_view text);

// Returns YYYY-MM-DD, or only as much of it as is certain, or an empty string.
std::string read_date(std::string_view text);

}  // namespace bookstore::catalogue::tables
