#include "checkout/api/card_number.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/text/clean_text.h"
#include "json/json.h"
#include "transaction_verification/card.h"
#include "transaction_verification/card_brand.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kDigitsMin = 12;
constexpr size_t kDigitsMax = 19;
constexpr size_t kPhoneDigitsMax = 15;  // E.164

// Any number from 56 to 69 may be a Maestro card of 12 digits, and so may half the world's phone
// numbers. Of short numbers we believe only the prefixes that cards are known to have (Wikipedia,
// "Payment card number").
constexpr size_t kShortDigitsMax = 13;
constexpr auto kMaestroPrefixes = std::to_array<std::string_view>(
    {"5018", "5020", "5038", "5893", "6304", "6759", "6761", "6762", "6763"});

// Also of UnionPay a check digit is asked: without one every sixteenth order number would be a
// card.
bool looks_like_a_card(std::string_view digits) {
  if (digits.size() < kDigitsMin || digits.size() > kDigitsMax) return false;
  const auto* range = transaction_verification::find_iin_range(digits);
  if (range == nullptr || !range->allows_length(digits.size())) return false;
  if (!transaction_verification::luhn_valid(digits)) return false;
  return digits.size() > kShortDigitsMax || digits[0] == '4' ||
         std::find(kMaestroPrefixes.begin(), kMaestroPrefixes.end(), digits.substr(0, 4)) !=
             kMaestroPrefixes.end();
}

// Digits with nothing but blanks, hyphens and full stops between them.
struct Run {
  std::string digits;
  std::vector<size_t> groups;  // where each begins
  bool phone = false;          // a plus stands before it
};

bool is_card_number(const Run& run) {
  if (run.digits.size() < kDigitsMin) return false;
  if (run.phone && run.digits.size() <= kPhoneDigitsMax) return false;
  if (looks_like_a_card(run.digits)) return true;
  // A house number may stand before the card, its expiry date after it. Cards are written in groups
  // of four digits or more, but for the last one.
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

}  // namespace

bool mistyped_card_number(std::string_view digits) {
  const auto* range = transaction_verification::find_iin_range(digits);
  return (range == nullptr || range->brand->luhn) && !transaction_verification::luhn_valid(digits);
}

bool holds_card_number(std::string_view text) {
  std::string code = base::clean_code(text);
  Run run;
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
