#include "catalogue/search/text_match.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

#include "base/text/utf8.h"

namespace bookstore::catalogue {
namespace {

// An expansion is used if its similarity is at least this fraction of the best one.
constexpr double kRelativeSimilarityMin = 0.88;
// A term in more than this fraction of all books is not selective and is slow to look up.
constexpr double kCommonTermFraction = 0.2;
constexpr size_t kInitialsMax = 3;  // Letters of a stop word that may be part of a name.

// A query term with its selected expansions and statistics.
struct WeightedTerm {
  std::string tsquery;
  std::vector<std::string> lexemes;  // The quoted lexemes in `tsquery`.
  int64_t matches_max = 0;           // Upper bound on the number of matching books.
  double idf = 0;
  double similarity = 0;
};

double idf(int64_t document_frequency, int64_t book_count) {
  const auto count = static_cast<double>(std::max<int64_t>(book_count, 1));
  return std::log(1 +
                  count / (static_cast<double>(std::max<int64_t>(document_frequency, 0)) + 0.5));
}

WeightedTerm weigh_term(const QueryTerm& word, int64_t book_count,
                        double relative_similarity_min = kRelativeSimilarityMin) {
  WeightedTerm term;
  for (const Expansion& expansion : word.expansions)
    term.similarity = std::max(term.similarity, expansion.similarity);
  int64_t most_common = 0;
  for (const Expansion& expansion : word.expansions) {
    if (expansion.similarity < relative_similarity_min * term.similarity) continue;
    term.lexemes.push_back(quote_lexeme(expansion.word));
    term.tsquery += (term.tsquery.empty() ? "" : " | ") + term.lexemes.back();
    term.matches_max += expansion.document_frequency;
    most_common = std::max(most_common, expansion.document_frequency);
  }
  term.idf = idf(most_common, book_count);
  return term;
}

std::string join(std::span<const WeightedTerm* const> weighted_terms, std::string_view separator) {
  std::string tsquery;
  for (const WeightedTerm* term : weighted_terms) {
    if (!tsquery.empty()) tsquery += separator;
    tsquery += "(" + term->tsquery + ")";
  }
  return tsquery;
}

// Restricts a term to the fields with a tsvector weight label (":A" title, ":B" authors), e.g.
// "('stephen':B | 'steven':B)".
std::string restrict_to_field(const WeightedTerm& term, std::string_view weight) {
  std::string tsquery = "(";
  for (const std::string& word : term.lexemes)
    tsquery += (tsquery.size() == 1 ? "" : " | ") + word + std::string(weight);
  return tsquery + ")";
}

// Matches the term as a surname. Surnames are indexed with an '@' prefix, e.g. '@king'.
std::string surname_query(const WeightedTerm& term) {
  std::string tsquery;
  for (const std::string& word : term.lexemes)
    tsquery += (tsquery.empty() ? "'@" : " | '@") + word.substr(1);
  return tsquery;
}

// Returns the terms that have expansions, without stop words unless there are no other terms.
std::vector<const QueryTerm*> significant_terms(std::span<const QueryTerm> terms) {
  const bool only_stop_words =
      std::all_of(terms.begin(), terms.end(), [](const QueryTerm& word) { return word.stop_word; });
  std::vector<const QueryTerm*> count;
  for (const QueryTerm& word : terms)
    if (!word.expansions.empty() && (!word.stop_word || only_stop_words)) count.push_back(&word);
  return count;
}

void set_author_query(TextMatch& match, std::span<const WeightedTerm> weighted_terms) {
  if (weighted_terms.size() == 1) {
    match.author = surname_query(weighted_terms.front());
    return;
  }
  for (const WeightedTerm& term : weighted_terms)
    match.author += (match.author.empty() ? "" : " & ") + restrict_to_field(term, ":B");
}

std::string full_name_query(std::span<const QueryTerm> terms) {
  if (terms.size() > kNameTermsMax || significant_terms(terms).size() == terms.size()) return "";
  std::string tsquery;
  for (const QueryTerm& term : terms) {
    if (term.expansions.empty() ||
        (term.stop_word && (term.text.size() > kInitialsMax || term.text == "the")))
      return "";
    tsquery += (tsquery.empty() ? "" : " & ") + restrict_to_field(weigh_term(term, 1), ":B");
  }
  return tsquery;
}

}  // namespace

std::string quote_lexeme(std::string_view word) {
  std::string text = "'";
  for (const char c : word) {
    if (c == '\'' || c == '\\') text += c;
    text += c;
  }
  return text + "'";
}

TextMatch plan_text_match(std::span<const QueryTerm> terms, int64_t book_count,
                          int64_t candidates_max) {
  std::vector<WeightedTerm> weighted_terms;
  double total_idf = 0;
  for (const QueryTerm* word : significant_terms(terms)) {
    weighted_terms.push_back(weigh_term(*word, book_count));
    total_idf += weighted_terms.back().idf;
  }
  TextMatch match;
  std::vector<const WeightedTerm*> by_frequency;
  for (const WeightedTerm& term : weighted_terms) {
    by_frequency.push_back(&term);
    match.name_terms += (match.name_terms.empty() ? "" : " & ") + restrict_to_field(term, ":AB");
    match.term_queries.push_back(term.tsquery);
    match.weights.push_back(term.idf * term.similarity / total_idf);
  }
  std::stable_sort(
      by_frequency.begin(), by_frequency.end(),
      [](const WeightedTerm* a, const WeightedTerm* b) { return a->matches_max < b->matches_max; });
  std::vector<const WeightedTerm*> rare;
  int64_t candidates = 0;
  for (const WeightedTerm* term : by_frequency) {
    candidates += term->matches_max;
    if (candidates > candidates_max) break;
    rare.push_back(term);
  }
  if (by_frequency.empty()) return match;
  match.any_term = join(by_frequency, " | ");
  set_author_query(match, weighted_terms);
  match.full_name = full_name_query(terms);
  if (weighted_terms.size() == 1) {
    // Also matches as a surname, because a stem such as "shakespear" may be indexed only as one.
    match.term_queries[0] += " | " + match.author;
    if (rare.empty()) match.surname = match.author;
  }
  if (!rare.empty()) {
    match.candidates = join(rare, " | ") + (weighted_terms.size() == 1 ? " | " + match.author : "");
    return match;
  }
  while (by_frequency.size() > 1 && static_cast<double>(by_frequency.back()->matches_max) >
                                        kCommonTermFraction * static_cast<double>(book_count)) {
    by_frequency.pop_back();
  }
  match.candidates = join(by_frequency, " & ");
  if (by_frequency.size() > 1) match.rarest_term = join({&by_frequency.front(), 1}, "");
  return match;
}

PrefixMatch plan_prefix_match(std::span<const QueryTerm> terms) {
  constexpr size_t kIndexedPrefixMin = 3;
  PrefixMatch match;
  for (const QueryTerm& term : terms) {
    const bool is_last = &term == &terms.back();
    // "dune 1" is not the start of "dune 12".
    const bool is_prefix =
        is_last && term.text.find_first_not_of("0123456789") != std::string::npos;
    const std::string lexeme = quote_lexeme(term.text) + (is_prefix ? ":*" : ":");
    match.condition += lexeme + (is_last ? "AB" : "AB & ");
    if (!term.stop_word && (!is_prefix || base::utf8::count(term.text) >= kIndexedPrefixMin))
      match.candidates += (match.candidates.empty() ? "" : " & ") + lexeme;
  }
  return match;
}

bool may_be_name(std::span<const QueryTerm> terms) {
  const size_t count = significant_terms(terms).size();
  return count >= 2 && count <= kNameTermsMax;
}

TextMatch plan_substitution_match(std::span<const QueryTerm> terms,
                                  std::span<const std::vector<Expansion>> alternatives,
                                  int64_t book_count) {
  TextMatch match;
  std::vector<WeightedTerm> weighted_terms, substitutes;
  double total_idf = 0;
  if (!may_be_name(terms)) return match;
  for (const QueryTerm* word : significant_terms(terms)) {
    weighted_terms.push_back(weigh_term(*word, book_count));
    total_idf += weighted_terms.back().idf;
    const auto& term_alternatives = alternatives[static_cast<size_t>(word - terms.data())];
    // Keeps all alternatives regardless of similarity, because the other terms disambiguate them.
    substitutes.push_back(weigh_term({word->text, false, term_alternatives}, book_count,
                                     /*relative_similarity_min=*/0));
  }
  for (size_t replaced = 0; replaced < weighted_terms.size(); ++replaced) {
    if (substitutes[replaced].lexemes.empty()) continue;
    for (const std::string_view weight : {":A", ":B"}) {
      std::string all;
      for (size_t i = 0; i < weighted_terms.size(); ++i)
        all += (i == 0 ? "" : " & ") +
               restrict_to_field(i == replaced ? substitutes[i] : weighted_terms[i], weight);
      match.candidates += (match.candidates.empty() ? "(" : " | (") + all + ")";
      if (weight == ":B") match.author += (match.author.empty() ? "(" : " | (") + all + ")";
    }
  }
  if (match.candidates.empty()) return match;
  match.name_terms = match.candidates;
  for (size_t i = 0; i < weighted_terms.size(); ++i) {
    const double weight = weighted_terms[i].idf * weighted_terms[i].similarity / total_idf;
    match.any_term += (i == 0 ? "(" : " | (") + weighted_terms[i].tsquery + ")";
    match.term_queries.push_back(weighted_terms[i].tsquery);
    match.weights.push_back(weight);
    if (substitutes[i].lexemes.empty()) continue;
    match.any_term += " | (" + substitutes[i].tsquery + ")";
    match.term_queries.push_back("(" + substitutes[i].tsquery + ") & !(" +
                                 weighted_terms[i].tsquery + ")");
    match.weights.push_back(weight * substitutes[i].similarity);
  }
  return match;
}

namespace {

constexpr size_t kPartMin = 4;  // Minimum characters of a word within a run-together term.

size_t edits_allowed(size_t characters) {
  if (characters < 4) return 0;
  return characters < 6 ? 1 : characters < 10 ? 2 : 3;
}

// Returns the optimal string alignment distance (restricted Damerau-Levenshtein).
size_t edit_distance(std::u32string_view a, std::u32string_view b) {
  std::vector<size_t> before(b.size() + 1), last(b.size() + 1), row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) last[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      row[j] =
          std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        row[j] = std::min(row[j], before[j - 2] + 1);
    }
    std::swap(before, last);
    std::swap(last, row);
  }
  return last[b.size()];
}

// Returns true if the first letter is correct, missing, preceded by an extra letter or transposed.
// Typos rarely replace it, so "vegan" is not corrected to "began".
bool has_similar_start(std::u32string_view typed_chars, std::u32string_view word_chars) {
  const auto at = [](const auto& characters, size_t i) {
    return i < characters.size() ? characters[i] : U'\0';
  };
  return at(typed_chars, 0) == at(word_chars, 0) || at(typed_chars, 0) == at(word_chars, 1) ||
         at(typed_chars, 1) == at(word_chars, 0);
}

}  // namespace

double spelling_similarity(std::string_view typed, std::string_view word, bool sounds_alike) {
  const auto typed_chars = base::utf8::decode(typed), word_chars = base::utf8::decode(word);
  const auto longer = static_cast<double>(std::max(typed_chars.size(), word_chars.size()));
  // Handles run-together words. A suffix counts only if the rest is long enough to be a word, so
  // "kalender" does not match "ender".
  const bool is_suffix =
      typed.ends_with(word) && typed_chars.size() >= word_chars.size() + kPartMin;
  if (word_chars.size() >= kPartMin && word_chars.size() < typed_chars.size() &&
      2 * word_chars.size() >= typed_chars.size() && (typed.starts_with(word) || is_suffix)) {
    return static_cast<double>(word_chars.size()) / longer;
  }
  // Terms with digits are not corrected: 1984 is not a typo for 1985.
  if (typed.find_first_of("0123456789") != std::string_view::npos) return 0;
  const size_t edits = edit_distance(typed_chars, word_chars);
  const size_t allowed = edits_allowed(typed_chars.size());
  const bool phonetic_match =
      sounds_alike && edits == allowed + 1 && 5 * edits <= 2 * word_chars.size();
  if (edits > allowed && !phonetic_match) return 0;
  if (!sounds_alike && !has_similar_start(typed_chars, word_chars)) return 0;
  return 1 - static_cast<double>(edits) / (longer + 1);
}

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
