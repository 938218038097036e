#include "catalogue/search/number_words.h"

#include <algorithm>
#include <charconv>

namespace bookstore::catalogue {
namespace {

constexpr size_t kSpelledDigitsMax = 6;
constexpr std::string_view kUpToNineteen[] = {
    "",         "one",     "two",     "three",     "four",     "five",    "six",
    "seven",    "eight",   "nine",    "ten",       "eleven",   "twelve",  "thirteen",
    "fourteen", "fifteen", "sixteen", "seventeen", "eighteen", "nineteen"};
constexpr std::string_view kTens[] = {"",      "",      "twenty",  "thirty", "forty",
                                      "fifty", "sixty", "seventy", "eighty", "ninety"};

std::string join(std::string_view first, std::string_view second) {
  std::string text(first);
  if (!first.empty() && !second.empty()) text += ' ';
  return text += second;
}

std::string words_of(int number) {
  if (number < 20) return std::string(kUpToNineteen[number]);
  if (number < 100) return join(kTens[number / 10], kUpToNineteen[number % 10]);
  // Years are spoken as two pairs of digits.
  const bool in_pairs = number > 1'100 && number < 2'000;
  if (in_pairs && number % 100 >= 10) return join(words_of(number / 100), words_of(number % 100));
  const int unit = number < 1'000 || in_pairs ? 100 : 1'000;
  return join(words_of(number / unit) + (unit == 100 ? " hundred" : " thousand"),
              words_of(number % unit));
}

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

}  // namespace

std::string spell_numbers(std::string_view query) {
  std::string text;
  bool spelled = false;
  for (size_t at = 0; at < query.size();) {
    const size_t end = std::min(query.find(' ', at), query.size());
    const std::string_view word = query.substr(at, end - at);
    at = end + 1;
    int number = 0;
    if (word.size() <= kSpelledDigitsMax && std::all_of(word.begin(), word.end(), is_digit)) {
      std::from_chars(word.data(), word.data() + word.size(), number);
    }
    spelled |= number > 0;
    text = join(text, number > 0 ? words_of(number) : std::string(word));
  }
  return spelled ? text : "";
}

}  // namespace bookstore::catalogue
