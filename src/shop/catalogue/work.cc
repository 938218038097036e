#include "catalogue/work.h"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/text/utf8.h"
#include "catalogue/search/text_match.h"
#include "catalogue/series.h"
#include "embedding/tokenizer/unicode.h"

namespace bookstore::catalogue {
namespace {

using Words = std::vector<std::string>;

// kEditions lists the words that denote an edition. kEditionModifiers lists the words that qualify
// them, as in "Deluxe Edition", "50th Anniversary Edition" or "A Novel".
constexpr std::array<std::string_view, 14> kEditions = {
    "audiobook", "ausgabe", "auflage",  "ebook",     "ed",        "edicion",   "edition",
    "edizione",  "edn",     "hardback", "hardcover", "paperback", "softcover", "taschenbuch"};
constexpr std::array<std::string_view, 36> kEditionModifiers = {
    "a",        "abridged",      "and",        "anniversary", "annotated",  "classic",
    "classics", "collector",     "collectors", "complete",    "critical",   "deluxe",
    "expanded", "film",          "gift",       "illustrated", "illustree",  "ilustrada",
    "in",       "international", "kindle",     "large",       "limited",    "movie",
    "new",      "novel",         "pocket",     "print",       "revised",    "roman",
    "s",        "special",       "the",        "tie",         "unabridged", "updated"};
// These denote an edition at the start of a title, as in "The Annotated Hobbit".
constexpr std::array<std::string_view, 2> kEditionPrefixes = {"annotated", "illustrated"};
constexpr std::array<std::string_view, 21> kArticles = {
    "a",   "an", "das", "de", "der", "die", "een", "ein", "eine", "el", "gli",
    "het", "i",  "il",  "l",  "la",  "las", "le",  "les", "los",  "the"};
constexpr std::array<std::string_view, 12> kVolumes = {
    "band", "bd", "book", "buch", "livre", "no", "part", "teil", "tome", "vol", "volume", "tomo"};

// A subtitle describes its book if it starts with one of these or has kDescriptionWordsMin words.
// Others often name a sequel, as in "Diary of a Wimpy Kid: Dog Days".
constexpr std::array<std::string_view, 10> kDescriptionStarts = {"a",  "an",  "ein", "eine", "how",
                                                                 "un", "una", "une", "what", "why"};
constexpr size_t kDescriptionWordsMin = 4;
constexpr std::array<std::string_view, 6> kCompanions = {"coloring", "colouring", "companion",
                                                         "graphic",  "journal",   "workbook"};
// In brackets, these name a series. Other words there may distinguish books, as "(Workbook)" does.
constexpr std::array<std::string_view, 8> kSeriesWords = {
    "books", "classics", "editions", "library", "penguin", "reihe", "series", "trilogy"};
constexpr std::array<std::string_view, 12> kOrdinalWords = {
    "first",   "second", "third", "fourth", "fifth",    "sixth",
    "seventh", "eighth", "ninth", "tenth",  "eleventh", "twelfth"};
constexpr std::array<std::string_view, 5> kNameSuffixes = {"jr", "sr", "ii", "iii", "phd"};
constexpr std::array<absl::string_view, 7> kPlaceholderNames = {
    "anonymous", "unknown", "unknown author", "various", "various authors", "anon", "n/a"};

bool is_one_of(std::span<const std::string_view> words, const std::string& word) {
  return std::ranges::find(words, word) != words.end();
}

bool is_edition_word(const std::string& word) {
  return is_one_of(kEditions, word);
}

bool begins_with_digit(const std::string& word) {
  return word[0] >= '0' && word[0] <= '9';
}

// True for "50th" but not for "50".
bool is_ordinal(const std::string& word) {
  return begins_with_digit(word) && (word.back() < '0' || word.back() > '9');
}

bool is_edition_modifier(const std::string& word) {
  return is_one_of(kEditionModifiers, word) || is_ordinal(word) || is_one_of(kOrdinalWords, word);
}

bool has_volume_marker(const Words& words) {
  return std::any_of(words.begin(), words.end(), [](const std::string& word) {
    return is_one_of(kVolumes, word) || (begins_with_digit(word) && !is_ordinal(word));
  });
}

std::u32string fold(std::string_view text) {
  // Most titles are ASCII and need no table lookups.
  if (std::ranges::all_of(
          text, [](char c) { return absl::ascii_isascii(static_cast<unsigned char>(c)); })) {
    std::u32string lower(text.size(), 0);
    std::ranges::transform(text, lower.begin(), [](char c) {
      return static_cast<char32_t>(absl::ascii_tolower(static_cast<unsigned char>(c)));
    });
    return lower;
  }
  std::u32string folded = base::utf8::decode(text);
  embedding::decompose(folded);
  std::erase_if(folded, embedding::is_accent);
  for (char32_t& c : folded) c = embedding::lower_case(c);
  return folded;
}

Words split_words(std::u32string_view text) {
  Words words;
  bool inside = false;
  for (const char32_t c : text) {
    const bool is_sign = inside && (c == U'+' || c == U'#') && words.back().size() < 3;
    const bool between = !is_sign && (embedding::is_space(c) || embedding::is_punctuation(c));
    if (c == U'&' || c == U'/') words.emplace_back("and");
    if (between && c != U'\'' && c != U'\u2019') inside = false;
    if (between) continue;
    if (!inside) words.emplace_back();
    inside = true;
    base::utf8::append(c, words.back());
  }
  return words;
}

// Removes a trailing edition word and the modifiers before it, as in "The Hobbit Illustrated
// Edition". Clears `words` if it has no other words.
void drop_edition(Words& words) {
  if (std::all_of(words.begin(), words.end(), [](const std::string& word) {
        return is_edition_word(word) || is_edition_modifier(word);
      })) {
    return words.clear();
  }
  if (!is_edition_word(words.back())) return;
  words.pop_back();
  while (!words.empty() && (is_edition_modifier(words.back()) || is_edition_word(words.back())))
    words.pop_back();
}

// Omits an edition prefix and the edition before a volume number ("Berserk Deluxe Edition, Vol.
// 1"), and spells out numbers.
std::string key_of(std::span<const std::string> title) {
  if (title.size() > 1 && is_one_of(kEditionPrefixes, title.front())) title = title.subspan(1);
  size_t name_size = title.size();
  const bool numbered = title.size() > 2 && begins_with_digit(title.back()) &&
                        is_one_of(kVolumes, title[title.size() - 2]);
  if (numbered) name_size -= 2;
  while (numbered && name_size > 1 &&
         (is_edition_word(title[name_size - 1]) || is_edition_modifier(title[name_size - 1])))
    --name_size;
  std::string key;
  for (const std::string& word : title.first(name_size))
    key.append(key.empty() ? "" : " ").append(word);
  if (numbered) key.append(" ").append(title.back());
  if (std::ranges::none_of(title, begins_with_digit)) return key;
  const std::string spelled = spell_numbers(key);
  return spelled.empty() ? key : spelled;
}

// Returns the position of the first subtitle separator, or text.size().
size_t find_subtitle(std::u32string_view text) {
  size_t first = text.size();
  for (const std::u32string_view mark : {U":", U";", U" - ", U" \u2013 ", U" \u2014 ", U", or "})
    first = std::min(first, text.find(mark));
  return first;
}

// Removes bracketed text such as "(The Expanse, #2)" and "(Penguin Classics)". Keeps the contents
// if they start with a volume word or number, as in "(Volume 2)". Adds those that name no series or
// edition to `qualifiers`.
std::u32string without_brackets(std::u32string text, Words& qualifiers) {
  for (;;) {
    const size_t open = text.find_first_of(U"([");
    const size_t close = text.find_first_of(U")]", open);
    if (open == std::u32string::npos || close == std::u32string::npos) return text;
    const std::u32string inside = text.substr(open + 1, close - open - 1);
    const Words words = split_words(inside);
    const bool volume = !words.empty() && has_volume_marker({words.front()});
    if (!volume && std::ranges::none_of(words, [](const std::string& word) {
          return begins_with_digit(word) || is_edition_word(word) || is_one_of(kSeriesWords, word);
        }))
      qualifiers.insert(qualifiers.end(), words.begin(), words.end());
    text.replace(open, close - open + 1, volume ? U" " + inside : U"");
  }
}

// Returns the first author's surname and initial: "tolkien j" for "J. R. R. Tolkien" and for
// "Tolkien, John". Returns "" if the book names no author.
std::string author_key(const Book& book) {
  const auto author = std::ranges::find_if_not(book.authors, is_placeholder_author);
  if (author == book.authors.end()) return "";
  const size_t comma = std::min(author->find(','), author->size());
  Words words = folded_words(author->substr(comma) + " " + author->substr(0, comma));
  std::erase_if(words, [](const std::string& word) { return is_one_of(kNameSuffixes, word); });
  if (words.empty()) return "";
  return words.back() + " " + words[0].substr(0, base::utf8::decode_first(words[0]).size);
}

// One title of a book.
struct WorkName {
  std::string key;  // With the author.
  Words subtitle;
  bool is_other_title = false;
  SeriesEntry series;
  size_t book = 0;  // An index into the argument of group_works().
};

std::vector<WorkName> work_names(const Book& book) {
  std::string suffix = author_key(book);
  if (suffix.empty()) return {};
  SeriesEntry series;
  if (!book.series.empty()) series = series_of_fields(book.series, book.volume);
  for (const SeriesEntry& entry : series_in_title(book.title))
    if (!series.volumes) series = entry;
  // A set often has the title of its first volume.
  if (series.volumes && series.volumes->first < series.volumes->last)
    absl::StrAppend(&suffix, "/", series.volumes->first, "-", series.volumes->last);
  std::vector<WorkName> names;
  const auto add = [&](const ParsedTitle& title, bool is_other_title) {
    if (!title.key.empty())
      names.push_back({title.key + "/" + suffix, title.subtitle, is_other_title, series});
  };
  add(parse_title(book.title, book.subtitle), false);
  for (const std::string& title : book.other_titles) add(parse_title(title, ""), true);
  return names;
}

// Splits names with one key by volume, if two are different volumes of one series. The numbers of
// two publishers' series are not comparable.
std::map<double, std::vector<WorkName>> split_by_volume(const std::vector<WorkName>& names) {
  std::map<double, std::vector<WorkName>> parts;
  std::map<std::string, double> first_seen;
  bool differ = false;
  for (const WorkName& name : names) {
    const double volume = name.series.volumes ? name.series.volumes->first : 1;
    parts[volume].push_back(name);
    if (name.series.volumes)
      differ |= first_seen.emplace(name.series.name, volume).first->second != volume;
  }
  if (differ) return parts;
  return {{1, names}};
}

// Disjoint sets of book indices, with path halving.
class WorkSets {
 public:
  explicit WorkSets(size_t size) : parents_(size) {
    std::iota(parents_.begin(), parents_.end(), 0);
  }
  size_t find_set(size_t book) {
    while (parents_[book] != book) book = parents_[book] = parents_[parents_[book]];
    return book;
  }
  void union_set(size_t a, size_t b) { parents_[find_set(a)] = find_set(b); }

 private:
  std::vector<size_t> parents_;
};

void link_by_subtitle(const std::vector<WorkName>& names, WorkSets& works) {
  std::map<Words, size_t> books;
  for (const WorkName& name : names)
    works.union_set(name.book, books.emplace(name.subtitle, name.book).first->second);
  if (books.size() != 2 || !books.begin()->first.empty()) return;
  const auto& [subtitle, book] = *books.rbegin();
  const bool describes =
      subtitle.size() >= kDescriptionWordsMin || is_one_of(kDescriptionStarts, subtitle[0]);
  if (!has_volume_marker(subtitle) &&
      std::ranges::find_first_of(subtitle, kCompanions) == subtitle.end() &&
      (describes || std::ranges::any_of(names, &WorkName::is_other_title)))
    works.union_set(books.begin()->second, book);
}

}  // namespace

std::vector<std::string> folded_words(std::string_view text) {
  return split_words(fold(text));
}

bool is_article(const std::string& word) {
  return is_one_of(kArticles, word);
}

bool is_placeholder_author(std::string_view name) {
  return std::ranges::any_of(kPlaceholderNames, [&](absl::string_view placeholder) {
    return absl::EqualsIgnoreCase({name.data(), name.size()}, placeholder);
  });
}

ParsedTitle parse_title(std::string_view title, std::string_view subtitle) {
  Words qualifiers;
  std::u32string text = without_brackets(fold(title), qualifiers);
  for (const std::u32string_view suffix : {U", the", U". roman"})
    if (text.ends_with(suffix)) text.resize(text.size() - suffix.size());
  const size_t end = find_subtitle(text);
  const Words whole = split_words(text.substr(0, end));
  ParsedTitle parsed{whole, "", split_words(text.substr(end))};
  drop_edition(parsed.title);
  if (parsed.title.empty()) parsed.title = whole;
  if (parsed.title.size() > 1 && is_article(parsed.title.front()))
    parsed.title.erase(parsed.title.begin());
  parsed.key = key_of(parsed.title);
  if (parsed.subtitle.empty()) parsed.subtitle = folded_words(subtitle);
  // An alternative title, as in "Frankenstein; or, The Modern Prometheus", distinguishes nothing.
  if (!parsed.subtitle.empty() && parsed.subtitle[0] == "or" && !has_volume_marker(parsed.subtitle))
    parsed.subtitle.clear();
  drop_edition(parsed.subtitle);
  drop_edition(qualifiers);
  parsed.subtitle.insert(parsed.subtitle.end(), qualifiers.begin(), qualifiers.end());
  return parsed;
}

bool may_be_one_title(const ParsedTitle& a, const ParsedTitle& b) {
  return a.key == b.key &&
         (a.subtitle == b.subtitle || (a.subtitle.empty() && !has_volume_marker(b.subtitle)) ||
          (b.subtitle.empty() && !has_volume_marker(a.subtitle)));
}

std::vector<int64_t> work_keys(const Book& book) {
  std::vector<int64_t> keys;
  if (book.isbn13) keys.push_back(static_cast<int64_t>(base::hash64(*book.isbn13)));
  for (const WorkName& name : work_names(book))
    keys.push_back(static_cast<int64_t>(base::hash64(name.key)));
  return keys;
}

std::vector<std::string> group_works(std::span<const Book> books) {
  WorkSets works(books.size());
  std::map<std::string, size_t> by_isbn;
  std::map<std::string, std::vector<WorkName>> by_key;
  for (size_t i = 0; i < books.size(); ++i) {
    if (books[i].status != SaleStatus::kOnSale) continue;
    if (const auto& isbn = books[i].isbn13)
      works.union_set(i, by_isbn.emplace(*isbn, i).first->second);
    for (const WorkName& name : work_names(books[i])) by_key[name.key].emplace_back(name).book = i;
  }
  for (const auto& [key, names] : by_key)
    for (const auto& [volume, part] : split_by_volume(names)) link_by_subtitle(part, works);

  std::map<size_t, std::set<std::string_view>> offers;
  for (size_t i = 0; i < books.size(); ++i) offers[works.find_set(i)].insert(books[i].id);
  std::vector<std::string> ids(books.size());
  for (size_t i = 0; i < books.size(); ++i)
    if (const auto& all = offers[works.find_set(i)]; all.size() > 1) ids[i] = *all.begin();
  return ids;
}

}  // namespace bookstore::catalogue
