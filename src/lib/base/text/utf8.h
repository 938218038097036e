#pragma once

#include <cstddef>
#include <string>
#include <string_view>

// UTF-8 decoding and encoding (RFC 3629), implemented with utf8proc. Overlong forms, surrogates and
// values above U+10FFFF are invalid. Each byte that is not part of a valid sequence decodes as one
// U+FFFD. All functions are thread-safe; only decode() and append() allocate.
namespace bookstore::base::utf8 {

inline constexpr char32_t kReplacementCharacter = 0xFFFD;

// One decoded code point. The default value represents one invalid byte.
struct CodePoint {
  char32_t value = kReplacementCharacter;
  size_t size = 1;  // Bytes consumed, 1 to 4.
  bool valid = false;
};

// Decodes the first code point of `text`, which must not be empty.
CodePoint decode_first(std::string_view text);

// Returns all code points of `text`.
std::u32string decode(std::string_view text);

// Returns the number of code points in `text`, which equals decode(text).size().
size_t count(std::string_view text);

// Appends the encoding of `code_point`, which must be a Unicode scalar value, to `out`.
void append(char32_t code_point, std::string& out);

}  // namespace bookstore::base::utf8

namespace bookstore::base {

// Returns `text` without the UTF-8 byte order mark that some editors put at the start of a file.
inline std::string_view without_byte_order_mark(std::string_view text) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  return text.starts_with(kMark) ? text.substr(kMark.size()) : text;
}

}  // namespace bookstore::base
