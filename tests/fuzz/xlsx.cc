// Fuzzes the workbook reader. An input that is not a ZIP archive holds the rows, strings and styles
// of a workbook, separated by '|', because mutations of an archive rarely pass its checksums.
#include "spreadsheet/xlsx.h"

#include <cstdint>

#include "expect.h"
#include "spreadsheet/test_workbook.h"

namespace bookstore::spreadsheet {
namespace {

constexpr size_t kBytesMax = 4 << 20;

std::string take_section(std::string_view& input) {
  const std::string section(input.substr(0, input.find('|')));
  input.remove_prefix(std::min(section.size() + 1, input.size()));
  return section;
}

std::string archive_of(std::string_view input) {
  if (is_zip(input)) return std::string(input);
  const std::string rows = take_section(input), strings = take_section(input);
  return zip_parts(workbook_parts(rows, strings, std::string(input)), false);
}

void read(std::string_view input) {
  const auto sheets = read_xlsx(archive_of(input), kBytesMax);
  if (!sheets.ok()) {
    FUZZ_EXPECT(absl::IsInvalidArgument(sheets.status()));
    return;
  }
  size_t bytes = 0;
  for (const Sheet& sheet : *sheets) {
    FUZZ_EXPECT(sheet.rows.size() == sheet.numeric.size());
    for (size_t row = 0; row < sheet.rows.size(); ++row) {
      const std::vector<std::string>& fields = sheet.rows[row].fields;
      FUZZ_EXPECT(fields.size() == sheet.numeric[row].size() && !fields.back().empty());
      for (const std::string& field : fields) bytes += sizeof(std::string) + field.size();
    }
  }
  FUZZ_EXPECT(bytes <= kBytesMax);
}

}  // namespace
}  // namespace bookstore::spreadsheet

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  bookstore::spreadsheet::read({reinterpret_cast<const char*>(data), size});
  return 0;
}
