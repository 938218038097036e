#include "suggestions/ranking/series.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace bookstore::suggestions {
namespace {

constexpr std::array<std::string_view, 8> kVolumeWords = {"book", "vol", "vol.", "volume",
                                                          "part", "no.", "band", "tome"};

bool consists_of(absl::string_view word, const char* letters) {
  return !word.empty() && word.find_first_not_of(letters) == absl::string_view::npos;
}

// Parses a lowercase Roman numeral that consists of i, v and x.
int roman_value(absl::string_view number) {
  const auto value = [](char letter) { return letter == 'i' ? 1 : letter == 'v' ? 5 : 10; };
  int sum = 0;
  for (size_t i = 0; i < number.size(); ++i) {
    const bool subtractive = i + 1 < number.size() && value(number[i]) < value(number[i + 1]);
    sum += subtractive ? -value(number[i]) : value(number[i]);
  }
  return sum;
}

struct SeriesPosition {
  std::string series;         // Empty if the title names no series.
  std::optional<int> volume;  // Nullopt if the number may not be a volume, as in "Henry IV".
};

// Parses a suffix of the form "…, Book 2", "… #2" or "… 2".
SeriesPosition parse_series_suffix(const std::string& lower) {
  std::vector<std::string> words = absl::StrSplit(lower, absl::ByAnyChar(" ,:"), absl::SkipEmpty());
  if (words.size() < 2) return {};
  const std::string number(absl::StripPrefix(words.back(), "#"));
  words.pop_back();
  const bool is_volume =
      std::find(kVolumeWords.begin(), kVolumeWords.end(), words.back()) != kVolumeWords.end();
  SeriesPosition position;
  if (int volume = 0; number.size() <= 3 && absl::SimpleAtoi(number, &volume)) {
    position.volume = volume;
  } else if (number.size() > 5 || !consists_of(number, "ivx") ||
             (number.size() == 1 && !is_volume)) {
    return {};
  } else if (is_volume) {
    position.volume = roman_value(number);
  }
  if (is_volume) words.pop_back();
  for (const std::string& word : words)
    position.series += (position.series.empty() ? "" : " ") + word;
  return position;
}

SeriesPosition parse_series(const std::string& title) {
  const std::string lower = absl::AsciiStrToLower(title);
  const size_t open = lower.rfind('(');
  if (open != std::string::npos && lower.ends_with(')')) {
    SeriesPosition inside = parse_series_suffix(lower.substr(open + 1, lower.size() - open - 2));
    if (!inside.series.empty()) return inside;
  }
  return parse_series_suffix(lower);
}

// Returns the first two words of the title in lowercase, or "" if it has fewer than three.
std::string title_prefix(const std::string& title) {
  const std::vector<std::string> words =
      absl::StrSplit(absl::AsciiStrToLower(title), absl::ByAnyChar(" ,:"), absl::SkipEmpty());
  if (words.size() < 3) return "";
  return words[0] + ' ' + words[1];
}

bool share_author(const Book& a, const Book& b) {
  return std::any_of(a.authors.begin(), a.authors.end(), [&](const std::string& author) {
    return std::find(b.authors.begin(), b.authors.end(), author) != b.authors.end();
  });
}

}  // namespace

std::string series_of(const std::string& title) {
  return parse_series(title).series;
}

bool is_next_volume(const Book& book, const Book& other) {
  const SeriesPosition position = parse_series(book.title);
  if (position.series.empty() || !position.volume) return false;
  const SeriesPosition before = parse_series(other.title);
  return before.series == position.series && before.volume == *position.volume - 1 &&
         share_author(book, other);
}

bool same_series(const Book& a, const Book& b) {
  const std::string series = series_of(a.title);
  if (!series.empty() && series == series_of(b.title)) return true;
  const std::string words = title_prefix(a.title);
  return !words.empty() && words == title_prefix(b.title) && share_author(a, b);
}

}  // namespace bookstore::suggestions
