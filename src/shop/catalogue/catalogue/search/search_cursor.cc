#include "catalogue/search/search_cursor.h"

#include "base/bytes.h"

namespace bookstore::catalogue {
namespace {

constexpr uint8_t kVersion = 2;  // Version of the cursor format and of the ranking.

uint64_t fingerprint(const BrowseRequest& request) {
  base::ByteWriter writer;
  writer.u8(kVersion);
  writer.string(request.query);
  writer.u8(static_cast<uint8_t>(request.mode));
  const Filters& filters = request.filters;
  writer.string(filters.language.value_or(""));
  writer.string(filters.subject.value_or(""));
  writer.string(filters.author.value_or(""));
  writer.u8(static_cast<uint8_t>(request.sort));
  writer.u64(static_cast<uint64_t>(filters.price_minor_max.value_or(-1)));
  writer.u8(filters.in_stock);
  return base::hash64(writer.bytes());
}

}  // namespace

std::string write_cursor(const SearchPosition& position, const BrowseRequest& request) {
  base::ByteWriter writer;
  writer.u8(static_cast<uint8_t>(position.offset));
  writer.u8(position.semantic);
  writer.u64(fingerprint(request));
  return base::to_hex(writer.bytes());
}

std::optional<SearchPosition> read_cursor(std::string_view cursor, const BrowseRequest& request) {
  for (size_t offset = 1; offset <= kResultsMax; ++offset) {
    for (const bool semantic : {true, false}) {
      const SearchPosition position{offset, semantic};
      if (write_cursor(position, request) == cursor) return position;
    }
  }
  return std::nullopt;
}

}  // namespace bookstore::catalogue
