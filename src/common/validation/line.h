#pragma once

#include <string_view>

#include "base/text/utf8.h"
#include "validation/field_error.h"
#include "validation/text.h"

namespace bookstore::validation {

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
