#include "transaction_verification/postal_code.h"

#include <algorithm>

#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "transaction_verification/text.h"

namespace bookstore::transaction_verification {
namespace {

constexpr std::string_view kPostalMark = "〒";
// "C.P." abbreviates "postal code" in Spanish, French and Portuguese, as in "C.P. 06000".
constexpr std::string_view kPostalCodeInRomance = "CP";

constexpr FieldError kNoCodeHere{"/postal_code", "invalid",
                                 "This country does not need a postal code. Leave it empty."};
constexpr FieldError kOtherRegion{
    "/postal_code", "not_in_region",
    "This postal code does not match the state or province. Check both."};

bool is_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return (c & 0x80) == 0; });
}

}  // namespace

PlainCode::PlainCode(std::string_view typed) {
  if (is_ascii(typed)) {
    take(typed);
    return;
  }
  const std::string cleaned = base::clean_code(typed);
  std::string_view rest = cleaned;
  if (rest.starts_with(kPostalMark)) rest.remove_prefix(kPostalMark.size());
  take(rest);
}

void PlainCode::take(std::string_view ascii) {
  for (const char c : ascii) {
    if (c == ' ' || c == '-' || c == '.') continue;
    if (size_ == text_.size() || !(is_letter(c) || is_digit(c))) {
      text_[0] = '?';
      size_ = 1;
      return;
    }
    text_[size_++] = to_upper(c);
  }
}

bool is_postal_code_of(const AddressRule& rule, std::string_view plain_code) {
  if (matches_postal_pattern(rule.postal_pattern, plain_code)) return true;
  for (const std::string_view before : {rule.country, rule.car_sign, kPostalCodeInRomance}) {
    if (!before.empty() && plain_code.starts_with(before) &&
        matches_postal_pattern(rule.postal_pattern, plain_code.substr(before.size()))) {
      return true;
    }
  }
  return false;
}

void check_postal_code(const AddressRule& rule, std::string_view typed, std::string_view region,
                       FieldErrors& errors) {
  const PlainCode plain(typed);
  const std::string_view code = plain.text();
  if (code.find_first_not_of('0') == std::string_view::npos) {
    if (rule.requires_field('Z')) errors.push_back(postal_code_missing(rule));
  } else if (rule.postal_pattern.empty()) {
    const bool harmless =
        base::utf8::count(typed) <= kPostalCodeBytesMax && !has_control_characters(typed);
    if (!harmless) errors.push_back(kNoCodeHere);
  } else if (!is_postal_code_of(rule, code)) {
    errors.push_back(postal_code_wrong(rule));
  } else if (!may_be_in_region(rule.country, trimmed(region), code)) {
    errors.push_back(kOtherRegion);
  }
}

}  // namespace bookstore::transaction_verification
