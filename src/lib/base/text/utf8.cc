#include "base/text/utf8.h"

#include <utf8proc.h>

namespace bookstore::base::utf8 {

CodePoint decode_first(std::string_view text) {
  const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
  if (bytes[0] < 0x80) return {bytes[0], 1, true};  // ASCII needs no library call.
  utf8proc_int32_t value = 0;
  const utf8proc_ssize_t size = utf8proc_iterate(bytes, std::ssize(text), &value);
  if (size <= 0) return {};
  return {static_cast<char32_t>(value), static_cast<size_t>(size), true};
}

std::u32string decode(std::string_view text) {
  std::u32string code_points;
  code_points.reserve(text.size());
  while (!text.empty()) {
    const CodePoint next = decode_first(text);
    code_points.push_back(next.value);
    text.remove_prefix(next.size);
  }
  return code_points;
}

size_t count(std::string_view text) {
  size_t code_points = 0;
  for (; !text.empty(); ++code_points) text.remove_prefix(decode_first(text).size);
  return code_points;
}

void append(char32_t code_point, std::string& out) {
  if (code_point < 0x80) return out.push_back(static_cast<char>(code_point));
  utf8proc_uint8_t bytes[4];
  const utf8proc_ssize_t size =
      utf8proc_encode_char(static_cast<utf8proc_int32_t>(code_point), bytes);
  out.append(reinterpret_cast<const char*>(bytes), static_cast<size_t>(size));
}

}  // namespace bookstore::base::utf8
