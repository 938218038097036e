#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/csv.h"

// Reads Office Open XML workbooks (.xlsx; ECMA-376 Part 1, section 18) with libzip and expat.
namespace bookstore::spreadsheet {

// The value of a formula in a workbook that a script has written without calculating it.
inline constexpr char kUncalculated[] = "#UNCALCULATED";

// A worksheet with its cell values as text.
struct Sheet {
  std::string name;
  // The rows that have a value; `line` is the row number. Missing cells are empty, and trailing
  // ones are omitted. A number has a decimal point, no exponent and at most 15 significant digits,
  // as in Excel. It is rounded as shown if its format has two or more decimals, and follows the
  // unit of its format and a space ("£ 9.5"). A date is YYYY-MM-DD, a Boolean TRUE or FALSE, and an
  // error its code, such as "#N/A". A formula yields its stored result, or kUncalculated.
  std::vector<base::CsvRecord> rows;
  // The cells that hold a number rather than text, by row and column. In these, "1.234" cannot
  // mean 1234.
  std::vector<std::vector<bool>> numeric;
};

// Limit on the memory of all values, and separately on the uncompressed size of the archive.
inline constexpr size_t kWorkbookBytesMax = 512 << 20;

// Returns true if `start`, the first bytes of a file, begin a ZIP archive.
bool is_zip(std::string_view start);

// Returns the visible sheets in order. Returns InvalidArgument, worded for the user, if the file is
// not a workbook, is damaged or truncated, or exceeds `bytes_max`. Thread-safe.
absl::StatusOr<std::vector<Sheet>> read_xlsx(std::string_view file,
                                             size_t bytes_max = kWorkbookBytesMax);

}  // namespace bookstore::spreadsheet
