#include "catalogue/import/text_encoding.h"

#include <iconv.h>

#include <cerrno>
#include <memory>

#include "base/text/utf8.h"

namespace bookstore::catalogue {
namespace {

enum class ByteOrder { kLittle, kBig };

// Converts `bytes` from `encoding`, an iconv(3) name, to UTF-8. The code units of the encoding have
// `unit_size` bytes; an incomplete unit at the end is dropped. An unpaired UTF-16 surrogate becomes
// U+FFFD. A byte that a code page leaves undefined becomes the code point of the same value, as the
// WHATWG Encoding Standard specifies for Windows-1252.
DecodedText convert_to_utf8(std::string_view bytes, const char* encoding, size_t unit_size) {
  const iconv_t converter = iconv_open("UTF-8", encoding);
  if (reinterpret_cast<intptr_t>(converter) == -1)
    return {"", "", std::string("cannot be read: iconv failed to load the encoding ") + encoding};
  const std::unique_ptr<void, int (*)(iconv_t)> closer(converter, iconv_close);

  DecodedText decoded;
  decoded.text.reserve(bytes.size());
  char* in = const_cast<char*>(bytes.data());  // iconv does not modify its input.
  size_t in_left = bytes.size() - bytes.size() % unit_size;
  while (in_left > 0) {
    char buffer[32 * 1024];
    char* out = buffer;
    size_t out_left = sizeof buffer;
    const bool invalid_unit =
        iconv(converter, &in, &in_left, &out, &out_left) == static_cast<size_t>(-1) &&
        errno != E2BIG;
    decoded.text.append(buffer, out);
    if (invalid_unit) {
      const char32_t byte = static_cast<unsigned char>(*in);
      base::utf8::append(unit_size == 1 ? byte : base::utf8::kReplacementCharacter, decoded.text);
      in += unit_size;
      in_left -= unit_size;
    }
  }
  return decoded;
}

DecodedText from_utf16(std::string_view bytes, ByteOrder order) {
  return convert_to_utf8(bytes, order == ByteOrder::kBig ? "UTF-16BE" : "UTF-16LE", 2);
}

// Returns true unless `text` has more invalid bytes than multi-byte sequences. A lead byte with the
// right number of continuation bytes counts as a sequence even if its value is not allowed: a
// surrogate (CESU-8), for example, indicates damaged UTF-8 rather than Windows-1252.
bool looks_like_utf8(std::string_view text) {
  size_t sequences = 0, invalid_bytes = 0;
  while (!text.empty()) {
    base::utf8::CodePoint next = base::utf8::decode_first(text);
    if (!next.valid) {
      // The lead bytes E1 and F1 accept all continuation bytes (RFC 3629, section 4).
      std::string relaxed(text.substr(0, 4));
      if (relaxed[0] == '\xE0' || relaxed[0] == '\xED') relaxed[0] = '\xE1';
      if (relaxed[0] == '\xF0' || relaxed[0] == '\xF4') relaxed[0] = '\xF1';
      next = base::utf8::decode_first(relaxed);
    }
    if (!next.valid) ++invalid_bytes;
    if (next.size > 1) ++sequences;
    text.remove_prefix(next.size);
  }
  return invalid_bytes <= sequences;
}

// Detects UTF-16 without a byte order mark. A CSV header is mostly ASCII, so the high byte of most
// of its code units is zero.
bool looks_like_utf16(std::string_view bytes, ByteOrder order) {
  const std::string_view start = bytes.substr(0, 64);
  size_t zeros = 0;
  for (size_t at = order == ByteOrder::kBig ? 0 : 1; at < start.size(); at += 2)
    zeros += start[at] == '\0' ? 1 : 0;
  return start.size() >= 8 && zeros * 4 >= start.size();
}

}  // namespace

DecodedText decode_text(std::string bytes) {
  const std::string_view view = bytes;
  if (view.starts_with("PK\x03\x04") || view.starts_with("\xD0\xCF\x11\xE0"))
    return {"", "", "is a spreadsheet; save it as 'CSV UTF-8' and import that file"};
  if (view.starts_with("\xFF\xFE")) return from_utf16(view.substr(2), ByteOrder::kLittle);
  if (view.starts_with("\xFE\xFF")) return from_utf16(view.substr(2), ByteOrder::kBig);
  for (const ByteOrder order : {ByteOrder::kLittle, ByteOrder::kBig})
    if (looks_like_utf16(view, order)) return from_utf16(view, order);
  if (view.starts_with("\xEF\xBB\xBF")) return {bytes.substr(3), "", ""};
  // Accented letters in Windows-1252 rarely form valid UTF-8 sequences.
  if (looks_like_utf8(view)) return {std::move(bytes), "", ""};
  DecodedText decoded = convert_to_utf8(view, "WINDOWS-1252", 1);
  if (decoded.error.empty()) {
    decoded.warning =
        "is not UTF-8; it was read as Windows-1252. If accented letters are incorrect, save the "
        "file in the format 'CSV UTF-8' and import it again";
  }
  return decoded;
}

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
