#pragma once

#include <optional>
#include <string>
#include <string_view>

// Converts the stored values of cells to text. All functions are pure.
namespace bookstore::spreadsheet {

// The part of a cell's number format that changes the meaning of its value.
struct NumberFormat {
  enum class Kind { kNumber, kDate, kPercent } kind = Kind::kNumber;
  size_t digits = 0;      // Whole numbers are padded with zeros to this width, as by "0000000000".
  int decimals = 0;       // The number of decimal places shown.
  std::string unit = {};  // Text that is shown beside the number, such as a currency symbol.
  friend bool operator==(const NumberFormat&, const NumberFormat&) = default;
};

// Classifies a format code (ECMA-376 Part 1, 18.8.31), or the built-in format `id` if `code` is
// empty (18.8.30).
NumberFormat number_format(int id, std::string_view code);

// Returns the text of the stored number `value`, or nullopt if it is not a finite number.
// `dates_from_1904` is the workbook's date system.
std::optional<std::string> number_text(std::string_view value, const NumberFormat& format,
                                       bool dates_from_1904);

// Replaces the escapes "_x000D_" of control characters (22.9.2.19).
std::string unescape_cell(std::string_view text);

}  // namespace bookstore::spreadsheet
