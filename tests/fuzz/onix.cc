// Fuzzes the ONIX reader. Records must be in file order and named, a row must never have a stock
// count, and a price must be in the shop's currency.
#include <cstdint>
#include <sstream>
#include <string>

#include "catalogue/import/text_encoding.h"
#include "catalogue/onix/onix_source.h"
#include "expect.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace catalogue = bookstore::catalogue;
  std::istringstream input(std::string(reinterpret_cast<const char*>(data), size));
  const catalogue::SourceOptions options{"EUR", size % 2 == 0 ? "FR" : "", 1'900'000'000'000};
  const auto source = catalogue::open_onix(input, size, options);
  if (!source.ok()) return 0;
  size_t line = 1;
  for (auto next = (*source)->next(); next.ok() && *next; next = (*source)->next()) {
    const catalogue::SourceRecord& record = **next;
    FUZZ_EXPECT(record.line >= line);
    line = record.line;
    FUZZ_EXPECT(record.label.starts_with("product ") && catalogue::printable(record.label));
    const auto* row = std::get_if<catalogue::BookRow>(&record.content);
    if (row == nullptr) continue;
    FUZZ_EXPECT(!row->stock && !row->book.id.empty());
    FUZZ_EXPECT(row->book.price.minor == 0 ||
                (row->book.price.minor > 0 && row->book.price.currency == "EUR"));
  }
  return 0;
}
