#include "checkout/api/card_number.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "base/text/clean_text.h"
#include "json/json.h"
#include "validation/card.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kDigitsMin = 12;
constexpr size_t kDigitsMax = 19;
constexpr size_t kPhoneDigitsMax = 15;  // E.164

// A 12-digit Maestro number may start with 56 to 69, as do many phone numbers. Short numbers
// therefore count as cards only if they have a known card prefix (Wikipedia, "Payment card
// number").
constexpr size_t kShortDigitsMax = 13;
constexpr auto kMaestroPrefixes = std::to_array<std::string_view>(
    {"5018", "5020", "5038", "5893", "6304", "6759", "6761", "6762", "6763"});

// Requires a valid check digit even for UnionPay. Otherwise one order number in sixteen would
// match.
bool looks_like_a_card(std::string_view digits) {
  if (digits.size() < kDigitsMin || digits.size() > kDigitsMax) return false;
  const auto* range = validation::find_iin_range(digits);
  if (range == nullptr || !range->allows_length(digits.size())) return false;
  if (!validation::luhn_valid(digits)) return false;
  return digits.size() > kShortDigitsMax || digits[0] == '4' ||
         std::find(kMaestroPrefixes.begin(), kMaestroPrefixes.end(), digits.substr(0, 4)) !=
             kMaestroPrefixes.end();
}

// A sequence of digits separated only by spaces, hyphens and full stops.
struct DigitRun {
  std::string digits;
  std::vector<size_t> groups;  // Offset in `digits` of each group.
  bool phone = false;          // Preceded by a plus sign.
};

bool is_card_number(const DigitRun& run) {
  if (run.digits.size() < kDigitsMin) return false;
  if (run.phone && run.digits.size() <= kPhoneDigitsMax) return false;
  if (looks_like_a_card(run.digits)) return true;
  // Try each range of groups, because a house number may precede the card number and an expiry date
  // may follow it. Every group of a card number except the last has at least four digits.
  const std::string_view digits = run.digits;
  const auto end_of = [&](size_t group) {
    return group + 1 < run.groups.size() ? run.groups[group + 1] : digits.size();
  };
  for (size_t first = 0; first < run.groups.size(); ++first) {
    for (size_t last = first; last < run.groups.size(); ++last) {
      const size_t size = end_of(last) - run.groups[first];
      if (size > kDigitsMax) break;
      if (looks_like_a_card(digits.substr(run.groups[first], size))) return true;
      if (end_of(last) - run.groups[last] < 4) break;
    }
  }
  return false;
}

// Returns the length of the UUID, with or without hyphens, that `text` starts with, or 0.
size_t uuid_length(std::string_view text) {
  const std::string_view word =
      text.substr(0, text.substr(0, 37).find_first_not_of("0123456789abcdefABCDEF-"));
  const bool hyphenated = word.size() == 36;
  if (word.size() != 32 && !hyphenated) return 0;
  for (size_t i = 0; i < word.size(); ++i) {
    if ((word[i] == '-') != (hyphenated && (i == 8 || i == 13 || i == 18 || i == 23))) return 0;
  }
  return word.find_first_not_of("0123456789-") == word.npos ? 0 : word.size();
}

// A random UUID, as in a generated e-mail address, can contain a valid card number by chance.
void mask_uuids(std::string& text) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (i == 0 || !absl::ascii_isalnum(text[i - 1]))
      std::fill_n(&text[i], uuid_length(std::string_view(text).substr(i)), 'x');
  }
}

}  // namespace

bool mistyped_card_number(std::string_view digits) {
  const auto* range = validation::find_iin_range(digits);
  return (range == nullptr || range->brand->luhn) && !validation::luhn_valid(digits);
}

std::string masked_card_number(std::string_view digits) {
  int sum = 0;
  for (size_t from_end = 0; from_end < digits.size(); ++from_end) {
    const int digit = digits[digits.size() - 1 - from_end] - '0';
    sum += from_end % 2 == 0 ? digit : digit * 2 / 10 + digit * 2 % 10;
  }
  const auto* range = validation::find_iin_range(digits);
  return std::string(range == nullptr ? "" : range->brand->name) + " " +
         std::to_string(digits.size()) + " " + std::string(validation::last_four_digits(digits)) +
         " " + std::to_string(sum % 10);
}

bool contains_card_number(std::string_view text) {
  std::string code = base::clean_code(text);
  mask_uuids(code);
  DigitRun run;
  run.digits.reserve(code.size());
  bool found = false;
  char before = '\0';
  for (size_t i = 0; i <= code.size() && !found; ++i) {
    const char c = i < code.size() ? code[i] : '\0';
    if (base::is_digit(c)) {
      if (run.digits.empty()) run.phone = before == '+';
      if (run.digits.empty() || !base::is_digit(before)) run.groups.push_back(run.digits.size());
      run.digits += c;
    } else if (c != ' ' && c != '-' && c != '.') {
      found = is_card_number(run);
      run.digits.clear();
      run.groups.clear();
    }
    if (c != ' ' || before != '+') before = c;
  }
  json::wipe(code);
  json::wipe(run.digits);
  return found;
}

}  // namespace bookstore::checkout
