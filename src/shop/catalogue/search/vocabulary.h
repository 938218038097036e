#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/search/text_match.h"
#include "postgres/connection.h"

namespace bookstore::catalogue {

// Query expansion and spelling correction for KeywordSearch, based on the catalogue's vocabulary
// (materialized view catalogue.word).

// The terms of a query. Each has at least one expansion: itself and its stems or, if those are not
// in the vocabulary, prefix completions (last term only) or words with similar spelling or sound. A
// term with none of these expands to itself, with a document frequency of 0.
struct ParsedQuery {
  std::vector<QueryTerm> terms;     // In query order.
  int64_t book_count = 0;           // Size of the catalogue as of the last import.
  bool foreign_stop_words = false;  // The detected language is not English.

  // Returns true if some term is a stop word or occurs in a book without spelling correction (as
  // typed, stemmed or completed). Returns false for gibberish.
  bool has_known_term() const;
  // Returns the fraction of the terms other than stop words that occur in a book without spelling
  // correction, or 1 if there are none. It is low for a query in a language that the catalogue
  // lacks. With `foreign_stop_words`, it is 0 unless all of them occur, because the others are
  // probably chance matches.
  double known_term_share() const;
};

// Adds the statements that tokenize and expand `query` to `batch`, and returns the index of their
// first result. `language` is a language code, or empty for English. Uses at most `terms_max`
// terms that are not stop words.
size_t add_query_expansion(postgres::Batch& batch, const std::string& query,
                           const std::string& language, size_t terms_max);
// Parses the results of add_query_expansion(). `first_index` is the index that it returned.
absl::StatusOr<ParsedQuery> read_query_expansion(const std::vector<postgres::Result>& results,
                                                 size_t first_index);

// Returns, for each term, up to 8 other vocabulary words with similar spelling or sound, best
// first. Unlike query expansion, it also does so for terms that are in the vocabulary.
absl::StatusOr<std::vector<std::vector<Expansion>>> find_alternatives(
    postgres::Connection& connection, const std::vector<QueryTerm>& terms, base::Deadline deadline);

// Returns `query`, in lower case without accents, with each misspelled term replaced by the word of
// `book_id` that it was corrected to. Returns an empty string if no term is replaced. `substitutes`
// is empty or the result of find_alternatives(). In the latter case, any term that is not in the
// title or the authors is replaced by a substitute that is.
absl::StatusOr<std::string> correct_for_book(postgres::Connection& connection,
                                             const std::string& query,
                                             const std::vector<QueryTerm>& terms,
                                             const std::vector<std::vector<Expansion>>& substitutes,
                                             const std::string& book_id, base::Deadline deadline);

}  // namespace bookstore::catalogue
