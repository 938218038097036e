#include "suggestions/ranking/edition.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/text/utf8.h"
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
constexpr std::array<std::string_view, 21> kArticles = {
    "a",   "an", "das", "de", "der", "die", "een", "ein", "eine", "el", "gli",
    "het", "i",  "il",  "l",  "la",  "las", "le",  "les", "los",  "the"};
constexpr std::array<std::string_view, 12> kVolumes = {
    "band", "bd", "book", "buch", "livre", "no", "part", "teil", "tome", "vol", "volume", "tomo"};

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

}  // namespace

Work work_of(const Book& book) {
  const std::u32string text = without_brackets(fold(book.title));
  const auto [end, mark] = find_subtitle(text);
  Work work;
  work.title = split_words(std::u32string_view(text).substr(0, end));
  work.subtitle = split_words(std::u32string_view(text).substr(end + mark));
  const Words whole = work.title;
  drop_edition(work.title);
  if (work.title.empty()) work.title = whole;
  if (work.title.size() > 1 && is_one_of(kArticles, work.title.front()))
    work.title.erase(work.title.begin());
  if (!work.subtitle.empty()) drop_edition(work.subtitle);
  for (const std::string& author : book.authors) {
    for (std::string& name : split_words(fold(author)))
      if (name.size() > 2) work.author_words.push_back(std::move(name));
  }
  return work;
}

bool same_work(const Work& a, const Work& b) {
  if (a.title.empty() || a.title != b.title) return false;
  const bool same_subtitle = a.subtitle == b.subtitle ||
                             (a.subtitle.empty() && !has_volume_marker(b.subtitle)) ||
                             (b.subtitle.empty() && !has_volume_marker(a.subtitle));
  return same_subtitle &&
         std::find_first_of(a.author_words.begin(), a.author_words.end(), b.author_words.begin(),
                            b.author_words.end()) != a.author_words.end();
}

}  // namespace bookstore::suggestions
