#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace bookstore::catalogue {

// Query planning for KeywordSearch: turns expanded query terms into PostgreSQL tsquery strings and
// term weights. Pure functions.

// A vocabulary word that a query term expands to.
struct Expansion {
  std::string word;  // The term itself, a stem, a completion or a spelling correction.
  int64_t document_frequency = 0;  // Books that contain `word`, as of the last import.
  double similarity = 1;           // In [0, 1]; below 1 for a spelling correction.
};

struct QueryTerm {
  std::string text;
  bool stop_word = false;  // A stop word in the query's language, e.g. "the" or "und".
  std::vector<Expansion> expansions;
};

// The plan of a keyword search. All strings are PostgreSQL tsquery expressions.
struct TextMatch {
  std::string candidates;                 // Selects the books to score. Empty if there are none.
  std::vector<std::string> term_queries;  // One per significant term.
  std::vector<double> weights;  // Weight of each entry of `term_queries`; a book scores at most 1.
  std::string any_term;         // Matches any of the terms.
  std::string rarest_term;      // Fallback if `candidates` matches no book.
  // Matches if the query names the book's author: a single term is a surname, or all terms occur in
  // the authors' names. Empty if there are no terms.
  std::string author;
  // Set if the query is a surname that is also a common term. It is looked up first, because the
  // limit on `candidates` could exclude that author's books.
  std::string surname;
  // Set if the query has short stop words, which may be initials ("el james") or particles ("de
  // witt"). Matches if the authors' names contain them and all other terms.
  std::string full_name;
  std::string name_terms;  // Matches if the title and the authors have all terms.
};

// Returns `word` as a quoted tsquery lexeme.
std::string quote_lexeme(std::string_view word);

// Plans the search for `terms` in a catalogue of `book_count` books.
//
// Terms are weighted by inverse document frequency (IDF). The weight of a corrected term is
// multiplied by its similarity, and the difference is not redistributed. Only significant terms are
// used: stop words are dropped unless the query has no other terms.
//
// Candidates are the books that contain any of the rarest terms, using as many terms as fit within
// a total document frequency of `candidates_max`. Common terms thus affect the score but do not add
// candidates. If even the rarest term exceeds the limit, candidates must contain it and all other
// terms that occur in at most 20% of the books.
TextMatch plan_text_match(std::span<const QueryTerm> terms, int64_t book_count,
                          int64_t candidates_max);

// Selects the books whose title and authors have all terms as typed, the last one as a prefix.
struct PrefixMatch {
  std::string candidates;  // For the index, where a short prefix is too costly. May be empty.
  std::string condition;
};
PrefixMatch plan_prefix_match(std::span<const QueryTerm> terms);

// Maximum number of significant terms in a query that is treated as a possible name or title.
inline constexpr size_t kNameTermsMax = 5;
// Returns true if the query has between 2 and kNameTermsMax significant terms.
bool may_be_name(std::span<const QueryTerm> terms);

// Plans a second search for a name or title whose terms all exist but match no single book, such as
// "steven king" or "the old man and the see". One term at a time is replaced by its `alternatives`
// (one list per term, with similar spelling or sound), and all terms must then occur in the title
// or all in the authors' names. `candidates` is empty if there is nothing to try.
TextMatch plan_substitution_match(std::span<const QueryTerm> terms,
                                  std::span<const std::vector<Expansion>> alternatives,
                                  int64_t book_count);

// Scores `word` from the catalogue's vocabulary as a spelling correction of the query term `typed`.
// Returns a similarity in [0, 1], where 0 means that it is not a plausible correction. Both
// arguments are UTF-8 in lower case without accents, as the SQL function catalogue.plain() returns.
//
// Allows one edit (insertion, deletion, substitution or transposition) from 4 typed characters, two
// from 6 and three from 10. Allows one more if `sounds_alike` and the edits are at most 40% of
// `word`, because names are often spelled phonetically. Also accepts a word that is at least half
// of a run-together term ("mobydick"). Otherwise, a term with digits is never corrected.
double spelling_similarity(std::string_view typed, std::string_view word, bool sounds_alike);

// Returns `query` with its numbers spelled out in English, as in book titles: "1984" → "nineteen
// eighty four", "20000 leagues" → "twenty thousand leagues". Returns an empty string if it has no
// number from 1 to 999,999. KeywordSearch uses this as a fallback query.
std::string spell_numbers(std::string_view query);

}  // namespace bookstore::catalogue
