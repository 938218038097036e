#include "validation/postal_code.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/check.h"
#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "validation/text.h"

namespace bookstore::validation {
namespace {

const RE2& compiled(std::string_view pattern) {
  static std::mutex mutex;
  static std::map<std::string, RE2, std::less<>> expressions;
  const std::lock_guard lock(mutex);
  if (const auto found = expressions.find(pattern); found != expressions.end())
    return found->second;
  RE2::Options options(RE2::Latin1);  // In UTF-8, "K" would also match the Kelvin sign.
  options.set_case_sensitive(false);
  const std::string text(pattern);
  const RE2& expression = expressions.try_emplace(text, text, options).first->second;
  BOOKSTORE_CHECK(expression.ok(), "malformed postal pattern ", text);
  return expression;
}

bool matches_anchored(std::string_view pattern, std::string_view value, RE2::Anchor anchor) {
  return value.size() <= kPostalCodeBytesMax &&
         compiled(pattern).Match({value.data(), value.size()}, 0, value.size(), anchor, nullptr, 0);
}

}  // namespace

bool matches_postal_pattern(std::string_view pattern, std::string_view value) {
  return matches_anchored(pattern, value, RE2::ANCHOR_BOTH);
}

bool begins_with_postal_pattern(std::string_view pattern, std::string_view value) {
  return matches_anchored(pattern, value, RE2::ANCHOR_START);
}

namespace {

constexpr std::string_view kPostalMark = "〒";
// "C.P." abbreviates "postal code" in Spanish, French and Portuguese, as in "C.P. 06000".
constexpr std::string_view kRomanceLanguagePrefix = "CP";

constexpr FieldError kPostalCodeNotUsed{
    "/postal_code", "invalid", "This country does not need a postal code. Leave it empty."};
constexpr FieldError kNotInRegion{
    "/postal_code", "not_in_region",
    "This postal code does not match the state or province. Check both."};

bool is_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return (c & 0x80) == 0; });
}

// Returns the code without its country prefix, or nullopt if it is invalid.
std::optional<std::string_view> valid_part(const AddressRule& rule, std::string_view code) {
  for (const std::string_view prefix :
       {std::string_view(), rule.country, rule.vehicle_code, kRomanceLanguagePrefix}) {
    if (code.starts_with(prefix) &&
        matches_postal_pattern(rule.postal_pattern, code.substr(prefix.size())))
      return code.substr(prefix.size());
  }
  return std::nullopt;
}

}  // namespace

NormalisedCode::NormalisedCode(std::string_view input) {
  if (is_ascii(input)) {
    append(input);
    return;
  }
  const std::string cleaned = base::clean_code(input);
  std::string_view rest = cleaned;
  if (rest.starts_with(kPostalMark)) rest.remove_prefix(kPostalMark.size());
  append(rest);
}

void NormalisedCode::append(std::string_view ascii) {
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

bool is_postal_code_of(const AddressRule& rule, std::string_view normalised_code) {
  return valid_part(rule, normalised_code).has_value();
}

std::string bare_postal_code(std::string_view country, std::string_view input) {
  const NormalisedCode code(input);
  const AddressRule* rule = find_address_rule(country);
  if (rule == nullptr || rule->postal_pattern.empty()) return std::string(code.text());
  return std::string(valid_part(*rule, code.text()).value_or(code.text()));
}

void check_postal_code(const AddressRule& rule, std::string_view input, std::string_view region,
                       FieldErrors& errors) {
  const NormalisedCode normalised(input);
  const std::string_view code = normalised.text();
  if (code.find_first_not_of('0') == std::string_view::npos) {
    if (rule.requires_field('Z')) errors.push_back(missing_postal_code_error(rule));
  } else if (rule.postal_pattern.empty()) {
    const bool acceptable =
        base::utf8::count(input) <= kPostalCodeBytesMax && !has_control_characters(input);
    if (!acceptable) errors.push_back(kPostalCodeNotUsed);
  } else if (!is_postal_code_of(rule, code)) {
    errors.push_back(invalid_postal_code_error(rule));
  } else if (!may_be_in_region(rule.country, trimmed(region), code)) {
    errors.push_back(kNotInRegion);
  }
}

}  // namespace bookstore::validation
