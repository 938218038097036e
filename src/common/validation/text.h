#pragma once

#include <string_view>

#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "validation/field_error.h"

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

// Maximum length, in Unicode code points, of a single-line text field of a checkout.
inline constexpr size_t kLineCharactersMax = 200;

// The possible errors of a single-line text field, such as a name or an address line.
struct LineErrors {
  FieldError required;
  FieldError too_long;
  FieldError invalid;
};
constexpr LineErrors line_errors(std::string_view pointer, std::string_view required_message) {
  return {{pointer, "required", required_message},
          {pointer, "too_long", "At most 200 characters."},
          {pointer, "invalid", "Control characters are not allowed."}};
}

// Validates `text` and appends at most one of `field_errors` to `errors`. A text of only spaces
// counts as missing, which is an error only if `required`.
inline void check_line(const LineErrors& field_errors, std::string_view text, bool required,
                       FieldErrors& errors) {
  if (blank(text)) {
    if (required) errors.push_back(field_errors.required);
  } else if (base::utf8::count(text) > kLineCharactersMax) {
    errors.push_back(field_errors.too_long);
  } else if (has_control_characters(text)) {
    errors.push_back(field_errors.invalid);
  }
}

}  // namespace bookstore::validation
