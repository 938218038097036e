#pragma once

#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/search/browse_request.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/series_match.h"
#include "catalogue/search/text_match.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Full-text search over the catalogue in PostgreSQL; the keyword half of hybrid search.
//
// Terms match without accents, both literally and after stemming in English, the language of the
// filter and the detected language of the query. Unknown terms are replaced by terms with similar
// spelling or sound (vocabulary.h). An exact title or author match ranks above books that only
// contain the terms. The last term also matches as a prefix. Quotation marks mean a phrase, unless
// no book has it. Qualifiers such as "book" and "paperback" are optional (qualifiers.h).
//
// `pool` must outlive this object. Thread-safe. Calls block on the database.
class KeywordSearch {
 public:
  // Maximum number of query terms other than stop words; further terms are ignored.
  static constexpr size_t kTermsMax = 12;
  // Maximum number of books scored per lookup; see plan_text_match() in text_match.h.
  static constexpr size_t kCandidatesMax = 300;

  explicit KeywordSearch(postgres::Pool& pool) : pool_(pool) {}

  struct Result {
    // The books that the query identifies by id or number (trade_numbers.h), by series and volume
    // (series_match.h), or by a binding or condition. Best first; at most kListDepth.
    std::vector<std::string> exact_matches;
    std::vector<ScoredBook> matches;  // Best first; at most kListDepth (rank_fusion.h).
    // Some query term is a stop word or occurs in a book without spelling correction.
    bool has_known_term = false;
    double known_term_share = 1;  // ParsedQuery::known_term_share() in vocabulary.h.
    // Set if the query as typed has no match and another one found the top result. A corrected word
    // is spelled as in that book, in lower case without accents.
    std::string corrected_query;
    size_t identified = 0;   // The leading `exact_matches` that were found by id or number.
    bool by_phrase = false;  // Only books that contain the query's quoted phrases are returned.
  };
  // Returns the books that match `query` and `filters`. A standard number such as an ISBN matches
  // only the books with that number. Other queries take four database round trips, plus one for a
  // surname that is also a common term, one for initials, one for a series named by its first
  // title, one if no book contains all terms, and three for a name or title with one wrong term. A
  // search is repeated for a phrase without a result, for qualifiers and for numbers.
  absl::StatusOr<Result> search(const std::string& query, const Filters& filters,
                                base::Deadline deadline);

 private:
  struct SearchContext;  // State of one search.
  absl::StatusOr<Result> search_with_qualifiers(const std::string& query, const Filters& filters,
                                                base::Deadline deadline);
  absl::StatusOr<Result> search_with_numbers(const std::string& query, const Filters& filters,
                                             base::Deadline deadline);
  absl::StatusOr<Result> search_corrected(const std::string& query, const Filters& filters,
                                          base::Deadline deadline);
  absl::StatusOr<Result> search_once(const std::string& query, const Filters& filters,
                                     base::Deadline deadline);
  static absl::StatusOr<double> score_candidates(SearchContext& context, const TextMatch& match,
                                                 const std::string& candidates, Result& result);
  static absl::Status demote_uncertain_correction(SearchContext& context, Result& result);
  static absl::Status add_prefix_matches(SearchContext& context, Result& result);
  static absl::StatusOr<double> add_matches(SearchContext& context, const TextMatch& match,
                                            Result& result);
  static absl::Status retry_with_substitution(SearchContext& context, Result& result);
  static absl::StatusOr<std::vector<SeriesCandidate>> find_series_candidates(
      SearchContext& context, std::span<const QueryTerm> terms,
      std::span<const ScoredBook> matches);
  static absl::Status add_series_matches(SearchContext& context, Result& result);

  postgres::Pool& pool_;
};

}  // namespace bookstore::catalogue
