#pragma once

#include <map>
#include <string>

namespace bookstore::spreadsheet {

// The parts of an archive by name.
using Parts = std::map<std::string, std::string>;

// Returns the parts of a workbook with one sheet, for tests. The arguments are the XML content of
// <sheetData>, <sst> and <styleSheet>.
Parts workbook_parts(const std::string& rows, const std::string& strings = "",
                     const std::string& styles = "");

// Returns a ZIP archive of `parts`.
std::string zip_parts(const Parts& parts, bool compress = true);

}  // namespace bookstore::spreadsheet
