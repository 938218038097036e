#include "suggestions/ranking/overlap.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "absl/strings/ascii.h"
#include "base/text/utf8.h"
#include "catalogue/search/text_match.h"
#include "embedding/tokenizer/unicode.h"

namespace bookstore::suggestions {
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
constexpr std::array<std::string_view, 4> kEditionPrefixes = {"annotated", "essential",
                                                              "illustrated", "ultimate"};
constexpr std::array<std::string_view, 21> kArticles = {
    "a",   "an", "das", "de", "der", "die", "een", "ein", "eine", "el", "gli",
    "het", "i",  "il",  "l",  "la",  "las", "le",  "les", "los",  "the"};
constexpr std::array<std::string_view, 12> kVolumes = {
    "band", "bd", "book", "buch", "livre", "no", "part", "teil", "tome", "vol", "volume", "tomo"};

// A word of kSets denotes a set anywhere in a title, and so does "set" after a word of kSetKinds. A
// word of kCycles does so only at the end of the main title or after "complete", because single
// volumes mention their trilogy too. A word of kCollected does so before one of kCollectedForms.
constexpr std::array<std::string_view, 10> kSets = {
    "boxset",     "cofanetto", "coffret", "estuche", "gesamtausgabe",
    "gesamtwerk", "integrale", "omnibus", "schuber", "sammelband"};
constexpr std::array<std::string_view, 7> kSetKinds = {"book",   "books", "box",       "boxed",
                                                       "volume", "gift",  "collection"};
constexpr std::array<std::string_view, 7> kCycles = {"collection", "duology",  "quartet", "bundle",
                                                     "tetralogy",  "trilogie", "trilogy"};
constexpr std::array<std::string_view, 9> kCollected = {
    "collected", "complete", "gesammelte", "samtliche", "selected", "two", "three", "four", "five"};
constexpr std::array<std::string_view, 9> kCollectedForms = {
    "fictions", "novels", "plays", "poems", "stories", "tales", "werke", "works", "writings"};
// "The Complete Sherlock Holmes" is a set, but "The Complete Guide to Bees" is not.
constexpr std::array<std::string_view, 9> kGuides = {"book",         "cookbook", "course",
                                                     "encyclopedia", "guide",    "handbook",
                                                     "history",      "manual",   "reference"};

template <size_t kSize>
bool is_one_of(const std::array<std::string_view, kSize>& words, const std::string& word) {
  return std::find(words.begin(), words.end(), word) != words.end();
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
  return is_one_of(kEditionModifiers, word) || is_ordinal(word);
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
    const bool between = embedding::is_space(c) || embedding::is_punctuation(c);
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
  const std::string spelled = catalogue::spell_numbers(key);
  return spelled.empty() ? key : spelled;
}

// Returns the position and length of the first subtitle separator, or {text.size(), 0}.
std::pair<size_t, size_t> find_subtitle(std::u32string_view text) {
  std::pair<size_t, size_t> first = {text.size(), 0};
  for (const std::u32string_view mark : {U":", U";", U" - ", U" \u2013 ", U" \u2014 ", U", or "}) {
    const size_t at = text.find(mark);
    if (at < first.first) first = {at, mark.size()};
  }
  return first;
}

// Removes bracketed text such as "(The Expanse, #2)" and "(Penguin Classics)". Keeps the contents
// if they start with a volume word or number, as in "(Volume 2)".
std::u32string without_brackets(std::u32string text) {
  for (;;) {
    const size_t open = text.find_first_of(U"([");
    const size_t close = text.find_first_of(U")]", open);
    if (open == std::u32string::npos || close == std::u32string::npos) return text;
    const std::u32string inside = text.substr(open + 1, close - open - 1);
    const Words words = split_words(inside);
    const bool volume = !words.empty() && has_volume_marker({words.front()});
    text.replace(open, close - open + 1, volume ? U" " + inside : U"");
  }
}

bool has_word(const Words& words, std::string_view word) {
  return std::ranges::find(words, word) != words.end();
}

bool is_range(const SeriesEntry& entry) {
  return entry.volumes && entry.volumes->first < entry.volumes->last;
}

// `words` are all words of the title, including those in brackets.
bool has_set_marker(const Work& work, const Words& words) {
  bool collected = false;
  for (size_t i = 0; i < words.size(); ++i) {
    if (is_one_of(kSets, words[i])) return true;
    if (i > 0 && words[i] == "set" && is_one_of(kSetKinds, words[i - 1])) return true;
    if (collected && (is_one_of(kCollectedForms, words[i]) || is_one_of(kCycles, words[i]) ||
                      words[i] == "series"))
      return true;
    // Numbers count only directly before the form: "Three Novels", but not "Two Towers: Stories".
    collected = is_one_of(kCollected, words[i]) || (collected && has_word(words, "complete"));
  }
  return work.title.size() > 1 && is_one_of(kCycles, work.title.back());
}

Work::Contents contents_of(const Work& work, const Words& words) {
  const auto& entries = work.position.entries;
  if (std::ranges::any_of(entries, is_range))
    return entries.front().bracketed ? Work::Contents::kNamed : Work::Contents::kOpen;
  const bool one_volume = !entries.empty() && entries.front().bracketed;
  if (!one_volume && has_set_marker(work, words)) return Work::Contents::kOpen;
  if (work.title.size() > 1 &&
      (work.title.front() == "complete" || work.title.back() == "omnibus")) {
    const bool is_guide = std::ranges::any_of(
        work.title, [](const std::string& word) { return is_one_of(kGuides, word); });
    if (!is_guide) return one_volume ? Work::Contents::kNamed : Work::Contents::kOpen;
  }
  return has_word(work.title, "and") ? Work::Contents::kJoined : Work::Contents::kOneWork;
}

bool occurs_in(std::span<const std::string> part, const Words& words) {
  return !part.empty() && !std::ranges::search(words, part).empty();
}

// Returns true if `title` is one of the titles that `joined` joins with "and".
bool joins(const Words& joined, const Words& title) {
  for (auto at = joined.begin(); at != joined.end(); ++at) {
    at = std::search(at, joined.end(), title.begin(), title.end());
    if (at == joined.end()) break;
    auto begin = at;
    if (begin != joined.begin() && is_one_of(kArticles, *(begin - 1))) --begin;
    const auto end = at + std::ssize(title);
    if ((begin == joined.begin() || *(begin - 1) == "and") &&
        (end == joined.end() || *end == "and"))
      return true;
  }
  return false;
}

// Returns the name that a set's title consists of: "sherlock holmes" for "The Complete Sherlock
// Holmes Collection".
std::span<const std::string> name_of_set(const Work& set) {
  std::span<const std::string> words = set.title;
  if (!words.empty() && words.front() == "complete") words = words.subspan(1);
  const auto end = std::ranges::find_if(words, [](const std::string& word) {
    return is_one_of(kSets, word) || is_one_of(kSetKinds, word) || is_one_of(kCycles, word);
  });
  return {words.begin(), end};
}

// Returns true if `set` has, or may have, the text of `book`. They have an author in common.
bool includes(const Work& set, const Work& book) {
  if (set.contents == Work::Contents::kOneWork) return false;
  if (set.title != book.title && joins(set.title, book.title)) return true;
  if (set.contents == Work::Contents::kJoined) return false;
  const auto named = [&](const Words& name) {
    return occurs_in(name, set.title) || occurs_in(name, set.subtitle);
  };
  if (named(book.title) || occurs_in(name_of_set(set), book.title)) return true;
  for (const SeriesEntry& entry : book.position.entries)
    if (named(folded_words(entry.name))) return true;
  for (const SeriesEntry& entry : set.position.entries)
    if (occurs_in(folded_words(entry.name), book.title)) return true;
  if (set.contents == Work::Contents::kNamed) return false;
  if (set.first_author.empty() || set.first_author != book.first_author) return false;
  // "The Dune Trilogy" does not contain a volume of another series, but "Complete Works" does.
  const auto& entries = book.position.entries;
  if (entries.empty() || !entries.front().bracketed) return true;
  const Words series = folded_words(entries.front().name);
  return std::ranges::any_of(set.title, [&](const std::string& word) {
    return is_one_of(kCollectedForms, word) ||
           (word.size() > 3 && has_word(series, word) && !is_one_of(kCycles, word));
  });
}

// Returns whether the volume numbers overlap, or nullopt if the books are not numbered in the same
// series.
std::optional<bool> volumes_overlap(const Work& a, const Work& b) {
  std::optional<bool> overlap;
  for (const SeriesEntry& one : a.position.entries) {
    for (const SeriesEntry& other : b.position.entries) {
      if (!one.volumes || !other.volumes || one.name != other.name) continue;
      overlap =
          one.volumes->first <= other.volumes->last && other.volumes->first <= one.volumes->last;
      if (*overlap) return true;
    }
  }
  return overlap;
}

bool is_edition_of(const Work& a, const Work& b) {
  return a.key == b.key &&
         (a.subtitle == b.subtitle || (a.subtitle.empty() && !has_volume_marker(b.subtitle)) ||
          (b.subtitle.empty() && !has_volume_marker(a.subtitle)));
}

}  // namespace

std::vector<std::string> folded_words(std::string_view text) {
  return split_words(fold(text));
}

Work work_of(const Book& book) {
  const std::u32string folded = fold(book.title);
  const std::u32string text = without_brackets(folded);
  const auto [end, mark] = find_subtitle(text);
  Work work;
  work.title = split_words(std::u32string_view(text).substr(0, end));
  work.subtitle = split_words(std::u32string_view(text).substr(end + mark));
  if (work.subtitle.empty()) work.subtitle = folded_words(book.subtitle);
  work.isbn13 = book.isbn13;
  const Words whole = work.title;
  drop_edition(work.title);
  if (work.title.empty()) work.title = whole;
  if (work.title.size() > 1 && is_one_of(kArticles, work.title.front()))
    work.title.erase(work.title.begin());
  work.key = key_of(work.title);
  if (!work.subtitle.empty()) drop_edition(work.subtitle);
  for (const std::string& author : book.authors) {
    const Words names = folded_words(author);
    if (work.first_author.empty() && !is_placeholder_author(author)) work.first_author = names;
    for (const std::string& name : names)
      if (name.size() > 2) work.author_words.push_back(name);
  }
  std::ranges::sort(work.first_author);
  work.position = series_position(book);
  work.contents = contents_of(work, split_words(folded));
  return work;
}

bool overlaps(const Work& a, const Work& b) {
  if (!a.isbn13.empty() && a.isbn13 == b.isbn13) return true;
  if (a.title.empty() || b.title.empty()) return false;
  const bool has_set = std::max(a.contents, b.contents) >= Work::Contents::kNamed;
  if (std::max(a.contents, b.contents) == Work::Contents::kOneWork && a.key != b.key) return false;
  const bool same_first_author = !a.first_author.empty() && a.first_author == b.first_author;
  if (!same_first_author &&
      std::ranges::find_first_of(a.author_words, b.author_words) == a.author_words.end()) {
    return false;
  }
  // Equal numbers do not decide between two single books, which may be the halves of one volume.
  if (const auto overlap = volumes_overlap(a, b); overlap && (has_set || !*overlap))
    return *overlap;
  return is_edition_of(a, b) || includes(a, b) || includes(b, a);
}

}  // namespace bookstore::suggestions
