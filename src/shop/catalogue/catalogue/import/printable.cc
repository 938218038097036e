#include "catalogue/import/printable.h"

#include "base/text/utf8.h"

namespace bookstore::catalogue {

std::optional<size_t> count_characters(std::string_view text) {
  size_t count = 0;
  for (; !text.empty(); ++count) {
    const base::utf8::CodePoint next = base::utf8::decode_first(text);
    if (!next.valid || next.value < 0x20 || next.value == 0x7F) return std::nullopt;
    text.remove_prefix(next.size);
  }
  return count;
}

bool printable(std::string_view text) {
  return count_characters(text).has_value();
}

}  // namespace bookstore::catalogue
