#include "catalogue/series.h"

#include <algorithm>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace bookstore::catalogue {
namespace {

// Exclusive limits of a volume number. In a title, a number of four digits is a year.
constexpr double kTitleLimit = 1'000, kVolumeLimit = 100'000;

constexpr std::string_view kVolumeWords[] = {
    "#",     "band",  "bd",    "bd.",   "boek",   "book",    "books",   "buch",  "deel", "folge",
    "libro", "livre", "livro", "no.",   "nr",     "nr.",     "part",    "teil",  "tome", "tomo",
    "vol",   "vol.",  "vols",  "vols.", "volume", "volumen", "volumes", "книга", "том",  "часть"};
constexpr absl::string_view kNumberWords[] = {"one",  "two", "three",  "four",
                                              "five", "six", "seven",  "eight",
                                              "nine", "ten", "eleven", "twelve"};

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

bool is_roman(absl::string_view word) {
  return word.size() <= 5 && consists_of(word, "ivx");
}

// Fractions, Roman numerals and words are numbers only if `marked` by a volume word.
std::optional<double> parse_volume(absl::string_view word, bool marked,
                                   double limit = kTitleLimit) {
  if (double number = 0; consists_of(word, marked ? "0123456789." : "0123456789") &&
                         absl::SimpleAtod(word, &number) && number < limit) {
    return number;
  }
  if (!marked) return std::nullopt;
  if (is_roman(word)) return roman_value(word);
  const auto* const found = std::ranges::find(kNumberWords, word);
  if (found == std::end(kNumberWords)) return std::nullopt;
  return static_cast<double>(found - std::begin(kNumberWords) + 1);
}

// Parses "2" or "1-3".
std::optional<Volumes> parse_volumes(absl::string_view word, bool marked,
                                     double limit = kTitleLimit) {
  const size_t dash = word.find('-');
  const auto first = parse_volume(word.substr(0, dash), marked, limit);
  const auto last = dash == word.npos ? first : parse_volume(word.substr(dash + 1), marked, limit);
  if (!first || !last || *last < *first) return std::nullopt;
  return Volumes{*first, *last};
}

std::string series_name(std::span<const absl::string_view> words) {
  if (words.size() > 1 && words.front() == "the") words = words.subspan(1);
  if (words.size() > 1 && words.back() == "series") words = words.first(words.size() - 1);
  return absl::StrJoin(words.begin(), words.end(), " ");
}

// Parses "NAME, Book 2 …", "NAME #2 …", "Book 2 of NAME" or "NAME 2".
std::optional<SeriesEntry> parse_entry(absl::string_view text, bool bracketed) {
  const std::vector<absl::string_view> tokens =
      absl::StrSplit(text, absl::ByAnyChar(" ,:()"), absl::SkipEmpty());
  const std::span words(tokens);
  if (words.size() < 2) return std::nullopt;
  // Where there is a "#", a volume word before it belongs to the name: "No. 1 Ladies' Agency #2".
  const auto hash = std::ranges::find(words, "#");
  for (size_t i = hash == words.end() ? 0 : static_cast<size_t>(hash - words.begin());
       i + 1 < words.size(); ++i) {
    const auto volumes = is_volume_word({words[i].data(), words[i].size()})
                             ? parse_volumes(words[i + 1], true)
                             : std::nullopt;
    if (!volumes) continue;
    const auto rest = words.subspan(i + 2);
    // In "Depot No. 9, Vol. 2", the first number belongs to the name.
    if (words[i] == "no." && rest.size() > 1 && is_volume_word({rest[0].data(), rest[0].size()}) &&
        parse_volumes(rest[1], true))
      continue;
    if (rest.size() > 1 && (rest[0] == "of" || rest[0] == "in") && !parse_volume(rest[1], true))
      return SeriesEntry{series_name(rest.subspan(1)), volumes, bracketed};
    if (i == 0 || (i == 1 && words[0] == "the")) return std::nullopt;
    return SeriesEntry{series_name(words.first(i)), volumes, bracketed};
  }
  const auto volumes = parse_volumes(words.back(), false);
  if (!volumes && (words.back().size() == 1 || !is_roman(words.back()))) return std::nullopt;
  return SeriesEntry{series_name(words.first(words.size() - 1)), volumes, bracketed};
}

// Makes "#" a word, and joins ranges, so that "#1 – 3" becomes "# 1-3".
std::string normalise_numbers(const std::string& lower) {
  return absl::StrReplaceAll(
      lower, {{"#", " # "}, {" - ", "-"}, {" \u2013 ", "-"}, {"\u2013", "-"}, {"-#", "-"}});
}

}  // namespace

std::vector<SeriesEntry> series_in_title(std::string_view title) {
  std::vector<SeriesEntry> entries;
  const std::string normalised = normalise_numbers(absl::AsciiStrToLower(std::string(title)));
  const absl::string_view text = normalised;
  for (size_t open = text.find('('); open != text.npos; open = text.find('(', open + 1)) {
    const auto inside = text.substr(open + 1, text.find_first_of("()", open + 1) - open - 1);
    for (const absl::string_view part : absl::StrSplit(inside, ';')) {
      if (auto entry = parse_entry(part, true)) entries.push_back(*std::move(entry));
    }
  }
  if (!entries.empty()) return entries;
  if (auto entry = parse_entry(text, false)) entries.push_back(*std::move(entry));
  return entries;
}

SeriesEntry series_of_fields(std::string_view series, std::string_view volume) {
  const std::string lower = absl::AsciiStrToLower(std::string(series));
  const std::vector<absl::string_view> words =
      absl::StrSplit(lower, absl::ByAnyChar(" ,:()"), absl::SkipEmpty());
  return {series_name(words), read_volumes(absl::AsciiStrToLower(std::string(volume))), true};
}

std::optional<Volumes> read_volumes(std::string_view word) {
  return parse_volumes({word.data(), word.size()}, true, kVolumeLimit);
}

std::string plain_volume(const std::string& volume) {
  std::vector<std::string> words =
      absl::StrSplit(absl::AsciiStrToLower(volume), absl::ByAnyChar(" #"), absl::SkipEmpty());
  for (std::string& word : words)
    if (word.ends_with('.')) word.pop_back();
  std::erase_if(words, [](const auto& word) { return word == "no" || is_volume_word(word); });
  const std::optional<Volumes> volumes = words.size() == 1 ? read_volumes(words[0]) : std::nullopt;
  if (!volumes) return volume;
  if (words[0].find('.') != std::string::npos) return words[0];  // "1.10" is not "1.1".
  return volumes->first == volumes->last ? absl::StrCat(volumes->first)
                                         : absl::StrCat(volumes->first, "-", volumes->last);
}

bool is_volume_word(std::string_view word) {
  return std::ranges::find(kVolumeWords, word) != std::end(kVolumeWords);
}

}  // namespace bookstore::catalogue
