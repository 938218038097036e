#include "suggestions/ranking/overlap.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

namespace bookstore::suggestions {
namespace {

using catalogue::folded_words;
using Words = std::vector<std::string>;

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
  if (work.title.size() > 1 && (work.title[0] == "essential" || work.title[0] == "ultimate"))
    return Work::Contents::kNamed;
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
    if (begin != joined.begin() && catalogue::is_article(*(begin - 1))) --begin;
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

}  // namespace

Work work_of(const Book& book) {
  Work work{catalogue::parse_title(book.title, book.subtitle), book.work_id};
  for (const std::string& author : book.authors) {
    const Words names = folded_words(author);
    if (work.first_author.empty() && !is_placeholder_author(author)) work.first_author = names;
    for (const std::string& name : names)
      if (name.size() > 2) work.author_words.push_back(name);
  }
  std::ranges::sort(work.first_author);
  work.position = series_position(book);
  work.contents = contents_of(work, folded_words(book.title));
  return work;
}

bool overlaps(const Work& a, const Work& b) {
  if (!a.id.empty() && a.id == b.id) return true;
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
  return may_be_one_title(a, b) || includes(a, b) || includes(b, a);
}

}  // namespace bookstore::suggestions
