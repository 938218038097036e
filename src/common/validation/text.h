#pragma once

#include <string_view>

#include "base/text/clean_text.h"

namespace bookstore::validation {

// Locale-independent ASCII helpers for the validation rules.
using base::is_digit;
constexpr bool is_upper(char c) {
  return c >= 'A' && c <= 'Z';
}
constexpr bool is_letter(char c) {
  return is_upper(c) || (c >= 'a' && c <= 'z');
}
constexpr char to_upper(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
}

// Returns true if `text` contains an ASCII control character. Protobuf has already ensured that it
// is valid UTF-8.
constexpr bool has_control_characters(std::string_view text) {
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) return true;
  }
  return false;
}

// Returns `text` without leading and trailing spaces.
constexpr std::string_view trimmed(std::string_view text) {
  const size_t first = text.find_first_not_of(' ');
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(' ') - first + 1);
}

// Returns true if `text` is empty or contains only spaces.
constexpr bool blank(std::string_view text) {
  return text.find_first_not_of(' ') == std::string_view::npos;
}

}  // namespace bookstore::validation
