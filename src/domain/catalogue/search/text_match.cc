#include "catalogue/search/text_match.h"

#include <algorithm>
#include <cmath>

namespace bookstore::catalogue {
namespace {

// An expansion is used if its similarity is at least this fraction of the best one.
constexpr double kAsLike = 0.88;
// A term in more than this fraction of all books is not selective and is slow to look up.
constexpr double kTellsNothing = 0.2;

// A query term with its selected expansions and statistics.
struct Term {
  std::string query;
  std::vector<std::string> words;  // The quoted lexemes in `tsquery`.
  int64_t books = 0;  // Upper bound on the number of matching books.
  double rarity = 0;
  double likeness = 0;
};

std::string lexeme(std::string_view word) {
  std::string text = "'";
  for (const char c : word) {
    if (c == '\'' || c == '\\') text += c;
    text += c;
  }
  return text + "'";
}

double rarity(int64_t with_word, int64_t books) {
  const auto count = static_cast<double>(std::max<int64_t>(books, 1));
  return std::log(1 + count / (static_cast<double>(std::max<int64_t>(with_word, 0)) + 0.5));
}

Term term_of(const QuestionWord& word, int64_t books, double as_like = kAsLike) {
  Term term;
  for (const Meaning& meaning : word.meanings)
    term.likeness = std::max(term.likeness, meaning.similarity);
  int64_t most_common = 0;
  for (const Meaning& meaning : word.meanings) {
    if (meaning.similarity < as_like * term.likeness) continue;
    term.words.push_back(lexeme(meaning.word));
    term.query += (term.query.empty() ? "" : " | ") + term.words.back();
    term.books += meaning.books;
    most_common = std::max(most_common, meaning.books);
  }
  term.rarity = rarity(most_common, books);
  return term;
}

std::string join(std::span<const Term* const> terms, std::string_view between) {
  std::string query;
  for (const Term* term : terms) {
    if (!query.empty()) query += between;
    query += "(" + term->query + ")";
  }
  return query;
}

// Restricts a term to the fields with a tsvector weight label (":A" title, ":B" authors), e.g.
// "('stephen':B | 'steven':B)".
std::string weighted(const Term& term, std::string_view weight) {
  std::string query = "(";
  for (const std::string& word : term.words)
    query += (query.size() == 1 ? "" : " | ") + word + std::string(weight);
  return query + ")";
}

// Matches the term as a surname. Surnames are indexed with an '@' prefix, e.g. '@king'.
std::string surname_query(const Term& term) {
  std::string query;
  for (const std::string& word : term.words)
    query += (query.empty() ? "'@" : " | '@") + word.substr(1);
  return query;
}

// Returns the terms that have expansions, without stop words unless there are no other terms.
std::vector<const QuestionWord*> counting(std::span<const QuestionWord> words) {
  const bool only_stop_words =
      std::all_of(words.begin(), words.end(), [](const QuestionWord& word) { return word.stop; });
  std::vector<const QuestionWord*> count;
  for (const QuestionWord& word : words)
    if (!word.meanings.empty() && (!word.stop || only_stop_words)) count.push_back(&word);
  return count;
}

void name_author(TextMatch& match, std::span<const Term> terms) {
  if (terms.size() == 1) {
    match.author = surname_query(terms.front());
    return;
  }
  for (const Term& term : terms)
    match.author += (match.author.empty() ? "" : " & ") + weighted(term, ":B");
}

}  // namespace

TextMatch plan_text_match(std::span<const QuestionWord> words, int64_t books,
                          int64_t candidates_max) {
  std::vector<Term> terms;
  double whole = 0;
  for (const QuestionWord* word : counting(words)) {
    terms.push_back(term_of(*word, books));
    whole += terms.back().rarity;
  }
  TextMatch match;
  std::vector<const Term*> by_rarity;
  for (const Term& term : terms) {
    by_rarity.push_back(&term);
    match.terms.push_back(term.query);
    match.shares.push_back(term.rarity * term.likeness / whole);
  }
  std::stable_sort(by_rarity.begin(), by_rarity.end(),
                   [](const Term* a, const Term* b) { return a->books < b->books; });
  std::vector<const Term*> rare;
  int64_t candidates = 0;
  for (const Term* term : by_rarity) {
    candidates += term->books;
    if (candidates > candidates_max) break;
    rare.push_back(term);
  }
  if (by_rarity.empty()) return match;
  match.any = join(by_rarity, " | ");
  name_author(match, terms);
  if (terms.size() == 1) {
    // Also matches as a surname, because a stem such as "shakespear" may be indexed only as one.
    match.terms[0] += " | " + match.author;
    if (rare.empty()) match.surname = match.author;
  }
  if (!rare.empty()) {
    match.candidates = join(rare, " | ") + (terms.size() == 1 ? " | " + match.author : "");
    return match;
  }
  while (by_rarity.size() > 1 && static_cast<double>(by_rarity.back()->books) >
                                     kTellsNothing * static_cast<double>(books)) {
    by_rarity.pop_back();
  }
  match.candidates = join(by_rarity, " & ");
  if (by_rarity.size() > 1) match.rarest = join({&by_rarity.front(), 1}, "");
  return match;
}

bool may_be_name(std::span<const QuestionWord> words) {
  const size_t count = counting(words).size();
  return count >= 2 && count <= kNameWordsMax;
}

TextMatch plan_second_reading(std::span<const QuestionWord> words,
                              std::span<const std::vector<Meaning>> others, int64_t books) {
  TextMatch match;
  std::vector<Term> terms, near;
  double whole = 0;
  if (!may_be_name(words)) return match;
  for (const QuestionWord* word : counting(words)) {
    terms.push_back(term_of(*word, books));
    whole += terms.back().rarity;
    const auto& other = others[static_cast<size_t>(word - words.data())];
    // Keeps all alternatives regardless of similarity, because the other terms disambiguate them.
    near.push_back(term_of({word->text, false, other}, books, /*as_like=*/0));
  }
  for (size_t wrong = 0; wrong < terms.size(); ++wrong) {
    if (near[wrong].words.empty()) continue;
    for (const std::string_view weight : {":A", ":B"}) {
      std::string all;
      for (size_t i = 0; i < terms.size(); ++i)
        all += (i == 0 ? "" : " & ") + weighted(i == wrong ? near[i] : terms[i], weight);
      match.candidates += (match.candidates.empty() ? "(" : " | (") + all + ")";
      if (weight == ":B") match.author += (match.author.empty() ? "(" : " | (") + all + ")";
    }
  }
  if (match.candidates.empty()) return match;
  for (size_t i = 0; i < terms.size(); ++i) {
    const double share = terms[i].rarity * terms[i].likeness / whole;
    match.any += (i == 0 ? "(" : " | (") + terms[i].query + ")";
    match.terms.push_back(terms[i].query);
    match.shares.push_back(share);
    if (near[i].words.empty()) continue;
    match.any += " | (" + near[i].query + ")";
    match.terms.push_back("(" + near[i].query + ") & !(" + terms[i].query + ")");
    match.shares.push_back(share * near[i].likeness);
  }
  return match;
}

}  // namespace bookstore::catalogue
