#include "catalogue/search/series_match.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <set>
#include <tuple>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "catalogue/series.h"

namespace bookstore::catalogue {
namespace {

using Words = std::vector<std::string>;

// A less similar spelling correction is too uncertain to override the ranking.
constexpr double kSeriesSimilarityMin = 0.75;

// Words that may be missing from the query or from the name of the series.
constexpr std::string_view kFillerWords[] = {
    "a",   "an",    "and", "books", "d",     "das",    "de",  "der", "die", "du",    "el",
    "het", "il",    "in",  "l",     "la",    "las",    "le",  "les", "los", "novel", "novels",
    "of",  "reihe", "s",   "saga",  "serie", "series", "the", "und", "von"};
// Words that may be missing from the query only, because "dune trilogy" is a search for a set.
constexpr std::string_view kSeriesKinds[] = {"chronicles", "cycle",   "duology", "mysteries",
                                             "mystery",    "quartet", "quintet", "sequence",
                                             "trilogie",   "trilogy", "zyklus"};
// The German forms lack their ending.
constexpr std::string_view kOrdinals[][3] = {
    {"first", "erste", "premier"},     {"second", "zweite", "deuxieme"},
    {"third", "dritte", "troisieme"},  {"fourth", "vierte", "quatrieme"},
    {"fifth", "funfte", "cinquieme"},  {"sixth", "sechste", "sixieme"},
    {"seventh", "siebte", "septieme"}, {"eighth", "achte", "huitieme"},
    {"ninth", "neunte", "neuvieme"},   {"tenth", "zehnte", "dixieme"}};
// Affixes of a volume number, as in "v03", "3rd" and "第3巻".
constexpr std::string_view kNumberPrefixes[] = {"", "t", "v", "n", "no", "第"};
constexpr std::string_view kNumberSuffixes[] = {"",   "st",  "nd", "rd", "th", "e",
                                                "er", "eme", "巻", "卷", "册", "권"};

bool is_among(std::string_view word, const auto& words) {
  return std::ranges::find(words, word) != std::end(words);
}

// Splits at ASCII punctuation and spaces, but keeps "3.5" and "1-3" together.
Words split_words(std::string_view text) {
  Words words(1);
  for (size_t at = 0; at < text.size(); ++at) {
    const auto byte = static_cast<unsigned char>(text[at]);
    const bool inside_number = (byte == '.' || byte == '-') && at > 0 && at + 1 < text.size() &&
                               base::is_digit(text[at - 1]) && base::is_digit(text[at + 1]);
    if (byte >= 0x80 || absl::ascii_isalnum(byte) || inside_number) {
      words.back() += text[at];
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

Words without_fillers(Words words) {
  std::erase_if(words, [](const std::string& word) { return is_among(word, kFillerWords); });
  return words;
}

struct VolumeNumber {
  enum Form { kDigits, kOrdinal, kWord };  // kWord: "three" or "iii".
  Volumes volumes;
  Form form = kDigits;
};

std::optional<VolumeNumber> read_volume_number(std::string_view word) {
  constexpr std::string_view kDigits = "0123456789";
  if (const size_t first = word.find_first_of(kDigits); first != word.npos) {
    const size_t end = word.find_last_of(kDigits) + 1;
    const std::string_view prefix = word.substr(0, first), suffix = word.substr(end);
    const auto volumes = read_volumes(word.substr(first, end - first));
    if (!volumes || !is_among(suffix, kNumberSuffixes)) return std::nullopt;
    if (!is_among(prefix, kNumberPrefixes) && !is_volume_word(prefix)) return std::nullopt;
    const bool ordinal =
        !suffix.empty() && absl::ascii_islower(static_cast<unsigned char>(suffix[0]));
    return VolumeNumber{*volumes, ordinal ? VolumeNumber::kOrdinal : VolumeNumber::kDigits};
  }
  if (const auto volumes = read_volumes(word)) return VolumeNumber{*volumes, VolumeNumber::kWord};
  double number = 0;
  for (const auto& [english, german, french] : kOrdinals) {
    ++number;
    if (word == english || word == french ||
        (word.starts_with(german) && word.size() <= german.size() + 1))
      return VolumeNumber{{number, number}, VolumeNumber::kOrdinal};
  }
  return std::nullopt;
}

// The abbreviations are too ambiguous in titles, so is_volume_word() lacks them.
bool marks_volume(std::string_view word) {
  constexpr std::string_view kOthers[] = {"bk", "n", "no", "number", "t", "tom", "v"};
  return is_volume_word(word) || is_among(word, kOthers);
}

// Returns the term and its stems, completions and reliable corrections.
Words spellings_of(const QueryTerm& term) {
  Words spellings = {term.text};
  for (const Expansion& expansion : term.expansions) {
    if (expansion.similarity >= kSeriesSimilarityMin && expansion.word != term.text)
      spellings.push_back(expansion.word);
  }
  return spellings;
}

struct SeriesQuery {
  Words words;
  std::vector<Words> spellings;  // One entry per word.

  SeriesQuery(std::string_view text, std::span<const QueryTerm> terms) : words(split_words(text)) {
    for (const std::string& word : words) {
      const auto term = std::ranges::find(terms, word, &QueryTerm::text);
      spellings.push_back(term == terms.end() ? Words{word} : spellings_of(*term));
    }
  }
  bool occurs_in(size_t index, const Words& others) const {
    return std::ranges::find_first_of(others, spellings[index]) != others.end();
  }
};

// An interpretation of the query as the name of one series.
struct SeriesReading {
  std::optional<Volumes> wanted;
  bool whole_name = false;
  bool ambiguous = false;  // The number may be part of a title.
};

// Moves the last volume number from `rest`, which are indexes of query words, into `reading`.
void take_volume(const SeriesQuery& query, std::vector<size_t>& rest, SeriesReading& reading) {
  const bool has_marker =
      std::ranges::any_of(rest, [&](size_t at) { return marks_volume(query.words[at]); });
  for (size_t i = rest.size(); i-- > 0;) {
    const size_t at = rest[i];
    const auto number = read_volume_number(query.words[at]);
    if (!number) continue;
    const bool last = at + 1 == query.words.size();
    const bool marked = number->form == VolumeNumber::kWord
                            ? at > 0 && marks_volume(query.words[at - 1])
                            : has_marker;
    const bool plausible =
        number->form == VolumeNumber::kDigits
            ? at > 0
            : reading.whole_name && (last || number->form == VolumeNumber::kOrdinal);
    if (!marked && !plausible) continue;
    reading.wanted = number->volumes;
    reading.ambiguous =
        !marked && !(number->form == VolumeNumber::kDigits && last && reading.whole_name);
    rest.erase(rest.begin() + static_cast<ptrdiff_t>(i));
    std::erase_if(rest, [&](size_t other) { return marks_volume(query.words[other]); });
    return;
  }
}

// Besides the name and a volume, the query may contain the authors' names. With a volume, a part of
// the name is enough, and words of the title are allowed.
std::optional<SeriesReading> read_as_series(const SeriesQuery& query, const SeriesEntry& entry,
                                            const SeriesCandidate& book) {
  Words missing = without_fillers(split_words(entry.name));
  // "Percy Jackson and the Olympians" is known by the name of its hero.
  const Words hero =
      without_fillers(split_words(entry.name.substr(0, entry.name.find(" and the "))));
  std::vector<size_t> rest;
  bool named = false;
  for (size_t at = 0; at < query.words.size(); ++at) {
    const auto found = std::ranges::find_first_of(missing, query.spellings[at]);
    if (found != missing.end()) {
      missing.erase(found);
      named = true;
    } else if (!is_among(query.words[at], kFillerWords)) {
      rest.push_back(at);
    }
  }
  if (!named) return std::nullopt;
  SeriesReading reading{.whole_name = std::ranges::all_of(missing, [&](const std::string& word) {
                          return is_among(word, kSeriesKinds) || marks_volume(word) ||
                                 (hero.size() > 1 && !is_among(word, hero));
                        })};
  take_volume(query, rest, reading);
  if (!reading.wanted && !reading.whole_name) return std::nullopt;
  const Words allowed =
      split_words(reading.wanted ? book.authors + " " + book.title : book.authors);
  if (!std::ranges::all_of(rest, [&](size_t at) { return query.occurs_in(at, allowed); }))
    return std::nullopt;
  return reading;
}

std::string main_title(const SeriesCandidate& book) {
  return book.title.substr(0, book.title.find('('));
}

std::vector<SeriesEntry> entries_of(const SeriesCandidate& book) {
  std::vector<SeriesEntry> entries = series_in_title(book.title);
  if (entries.empty()) {  // A subtitle may follow the number: "Asterix - Tome 3 - Les Goths".
    const std::string title = absl::StrReplaceAll(book.title, {{" - ", ": "}});
    entries = series_in_title(title);
    if (entries.empty()) entries = series_in_title(title.substr(0, title.find(':')));
  }
  if (book.series.empty()) return entries;
  SeriesEntry own = series_of_fields(book.series, book.volume);
  const auto same = std::ranges::find(entries, own.name, &SeriesEntry::name);
  if (!own.volumes && same != entries.end()) own.volumes = same->volumes;
  entries.insert(entries.begin(), std::move(own));
  return entries;
}

// In the order of the results.
enum class SeriesPlace { kWanted, kSetWithWanted, kVolume, kInterlude, kSet, kUnnumbered };

SeriesPlace place_of(const std::optional<Volumes>& volumes, const std::optional<Volumes>& wanted) {
  if (!volumes) return SeriesPlace::kUnnumbered;
  const auto [first, last] = *volumes;
  if (wanted && first == wanted->first && last == wanted->last) return SeriesPlace::kWanted;
  if (wanted && first <= wanted->first && wanted->last <= last) return SeriesPlace::kSetWithWanted;
  if (first != last) return SeriesPlace::kSet;
  return first >= 1 && first == std::floor(first) ? SeriesPlace::kVolume : SeriesPlace::kInterlude;
}

struct SeriesHit {
  const SeriesCandidate* book;
  SeriesEntry entry;
  SeriesReading reading;

  SeriesPlace place() const { return place_of(entry.volumes, reading.wanted); }
  auto order() const {
    return std::tuple(!reading.whole_name, place(), entry.volumes ? entry.volumes->first : 0,
                      !entry.bracketed);
  }
};

// Returns the books of the series that the query names, best first. A book may occur twice.
std::vector<SeriesHit> find_series_hits(const SeriesQuery& query,
                                        std::span<const SeriesCandidate> candidates) {
  std::vector<SeriesHit> hits;
  for (const SeriesCandidate& book : candidates) {
    for (SeriesEntry& entry : entries_of(book)) {
      if (const auto reading = read_as_series(query, entry, book))
        hits.push_back({&book, std::move(entry), *reading});
    }
  }
  // A series counts if it has the wanted volume. Without one, a single "Apollo 13" is not a series.
  std::set<std::string> confirmed;
  for (const SeriesHit& hit : hits) {
    const auto is_other_volume = [&](const SeriesHit& other) {
      return other.entry.name == hit.entry.name && other.entry.volumes && hit.entry.volumes &&
             other.entry.volumes->first != hit.entry.volumes->first;
    };
    if (hit.reading.wanted ? hit.place() <= SeriesPlace::kSetWithWanted
                           : hit.entry.bracketed || std::ranges::any_of(hits, is_other_volume)) {
      confirmed.insert(hit.entry.name);
    }
  }
  std::erase_if(hits, [&](const SeriesHit& hit) { return !confirmed.contains(hit.entry.name); });
  std::ranges::stable_sort(hits, {}, &SeriesHit::order);
  return hits;
}

}  // namespace

std::vector<std::string> plan_series_lookups(std::span<const QueryTerm> terms) {
  std::vector<const QueryTerm*> required;
  const QueryTerm* first_word = nullptr;
  double volume = 1;
  for (const QueryTerm& term : terms) {
    if (is_among(term.text, kFillerWords)) continue;
    if (first_word == nullptr) first_word = &term;
    if (const auto number = read_volume_number(term.text)) {
      volume = number->volumes.first;
    } else if (!marks_volume(term.text)) {
      required.push_back(&term);
    }
  }
  if (first_word == nullptr) return {};
  if (required.empty()) required.push_back(first_word);  // A name such as "The 100".
  // The words of series and numbered titles are indexed with the prefix "@@".
  Words any, all;
  for (const QueryTerm* term : required) {
    Words forms;
    for (const std::string& word : spellings_of(*term)) {
      any.push_back(quote_lexeme("@@" + word));
      forms.push_back(absl::StrCat(any.back(), " | ", quote_lexeme(word), ":B"));
    }
    all.push_back(absl::StrCat("(", absl::StrJoin(forms, " | "), ")"));
  }
  if (all.size() == 1) all.clear();
  all.push_back(absl::StrCat("(", absl::StrJoin(any, " | "), ")"));
  const std::string series = absl::StrJoin(all, " & ");
  return {absl::StrCat(series, " & '@@", static_cast<int>(volume), "'"), series};
}

std::vector<std::string> rank_series(std::string_view query_text, std::span<const QueryTerm> terms,
                                     std::span<const SeriesCandidate> candidates) {
  const SeriesQuery query(query_text, terms);
  std::vector<SeriesHit> hits = find_series_hits(query, candidates);
  if (hits.empty()) return {};
  const SeriesReading best = hits.front().reading;
  const Words phrase = without_fillers(query.words);
  std::vector<std::string> ids;
  for (const SeriesCandidate& book : candidates) {
    const Words title = without_fillers(split_words(main_title(book)));
    if (best.ambiguous && !std::ranges::search(title, phrase).empty()) return {};
    if (!best.wanted && std::ranges::find(hits, &book, &SeriesHit::book) != hits.end()) continue;
    const Words authors = split_words(book.authors);
    if (std::ranges::all_of(phrase,
                            [&](const std::string& word) { return is_among(word, authors); }))
      return {};
    if (title == phrase && !book.has_subtitle) ids.push_back(book.id);
  }
  if (!best.wanted) {  // A later volume may have given the series its name.
    std::ranges::stable_partition(hits, [&](const SeriesHit& hit) {
      return hit.place() == SeriesPlace::kVolume &&
             without_fillers(split_words(main_title(*hit.book))) == phrase;
    });
  }
  for (const SeriesHit& hit : hits)
    if (!is_among(hit.book->id, ids)) ids.push_back(hit.book->id);
  return ids;
}

std::vector<QueryTerm> rename_by_first_volume(std::string_view query_text,
                                              std::span<const QueryTerm> terms,
                                              std::span<const SeriesCandidate> candidates) {
  const SeriesQuery query(query_text, terms);
  for (const SeriesCandidate& book : candidates) {
    const auto reading = read_as_series(query, {.name = main_title(book)}, book);
    if (!reading || !reading->wanted || !reading->whole_name || reading->ambiguous) continue;
    for (const SeriesEntry& entry : entries_of(book)) {
      if (place_of(entry.volumes, Volumes{1, 1}) != SeriesPlace::kWanted) continue;
      std::vector<QueryTerm> renamed;
      for (std::string& word :
           split_words(absl::StrCat(entry.name, " book ", reading->wanted->first)))
        renamed.push_back({.text = std::move(word)});
      return renamed;
    }
  }
  return {};
}

}  // namespace bookstore::catalogue
