#include "base/text/clean_text.h"

#include "base/text/utf8.h"

namespace bookstore::base {
namespace {

constexpr bool within(char32_t code, char32_t first, char32_t last) {
  return code >= first && code <= last;
}

// Returns true for code points with the Unicode White_Space property.
bool is_whitespace(char32_t code) {
  return code == ' ' || within(code, '\t', '\r') || code == 0x85 || code == 0xA0 ||
         code == 0x1680 || within(code, 0x2000, 0x200A) || code == 0x2028 || code == 0x2029 ||
         code == 0x202F || code == 0x205F || code == 0x3000;
}

// Returns true for the soft hyphen, zero-width spaces, directional marks and the byte order mark.
bool is_invisible(char32_t code) {
  return code == 0xAD || code == 0x061C || code == 0x180E || code == 0x200B || code == 0x200E ||
         code == 0x200F || within(code, 0x202A, 0x202E) || within(code, 0x2060, 0x2064) ||
         within(code, 0x2066, 0x2069) || code == 0xFEFF;
}

bool is_joiner(char32_t code) {
  return code == 0x200C || code == 0x200D;
}

// The digit zero of each supported script. The digits 1 to 9 are the next nine code points.
constexpr char32_t kZeros[] = {0x0660, 0x06F0, 0x0966, 0x09E6, 0x0A66, 0x0AE6,
                               0x0B66, 0x0BE6, 0x0C66, 0x0CE6, 0x0D66, 0x0E50};

// Returns the ASCII replacement that clean_code() uses for a code point, or '\0' if there is none.
char to_ascii(char32_t code) {
  if (within(code, 0xFF01, 0xFF5E)) return static_cast<char>(code - 0xFF01 + '!');
  for (const char32_t zero : kZeros) {
    if (within(code, zero, zero + 9)) return static_cast<char>(code - zero + '0');
  }
  // Hyphens, dashes and the minus sign. Japanese keyboards produce the long vowel mark (U+30FC).
  if (within(code, 0x2010, 0x2015) || code == 0x2212 || code == 0x30FC || code == 0xFE58 ||
      code == 0xFE63 || code == 0xFF70) {
    return '-';
  }
  return code == 0x3002 || code == 0xFF61 ? '.' : '\0';  // Ideographic full stops.
}

enum class Kind { kText, kCode };

std::string clean(std::string_view text, Kind kind) {
  std::string cleaned;
  cleaned.reserve(text.size());
  std::string joiners;         // Emitted only if a visible character follows directly.
  bool pending_space = false;  // A space is due before the next visible character.
  while (!text.empty()) {
    const utf8::CodePoint next = utf8::decode_first(text);
    const std::string_view bytes = text.substr(0, next.size);
    text.remove_prefix(next.size);
    if (is_invisible(next.value)) continue;
    if (is_whitespace(next.value)) {
      pending_space = true;
      joiners.clear();
      continue;
    }
    if (is_joiner(next.value)) {
      if (kind == Kind::kText && !pending_space && !cleaned.empty()) joiners += bytes;
      continue;
    }
    if (pending_space && !cleaned.empty()) cleaned += ' ';
    pending_space = false;
    cleaned += joiners;
    joiners.clear();
    const char ascii = kind == Kind::kCode ? to_ascii(next.value) : '\0';
    if (ascii != '\0') {
      cleaned += ascii;
    } else {
      cleaned += bytes;
    }
  }
  return cleaned;
}

}  // namespace

std::string clean_text(std::string_view text) {
  return clean(text, Kind::kText);
}

std::string clean_code(std::string_view text) {
  return clean(text, Kind::kCode);
}

}  // namespace bookstore::base
