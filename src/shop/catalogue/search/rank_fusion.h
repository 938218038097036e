#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/search/browse_request.h"

namespace bookstore::catalogue {

// Combines keyword and semantic search results into one ranking for the catalogue API. Pure
// functions.

// Number of top results taken from each retrieval method. Pagination ends after them.
inline constexpr size_t kListDepth = 50;
// Maximum length of a fused ranking: both lists plus the exact matches.
inline constexpr size_t kResultsMax = 3 * kListDepth;

// How a book matches a query, from worst to best.
enum class Match {
  kRelated,       // By meaning, or by only some of the terms.
  kTitleInQuery,  // The query has the whole title, and other terms that the book lacks.
  kWordPrefix,    // Title and authors have all terms if the last is taken as a prefix.
  kAllTerms,      // In any field.
  kNameTerms,     // In the title and the authors.
  kTitlePrefix,   // The title starts with the query.
  kAuthor,
  kTitle,  // The query is the whole title, with or without words of the series and the authors.
  kSeries,
  kIdentifier
};

// A search hit. For semantic search, the score is the cosine similarity. For keyword search, it is
// the weighted fraction of the query terms that the book contains (0 to 1), plus up to 0.2 for a
// similar title, plus 1 for an exact title or author match, plus 1 for a name with initials.
struct ScoredBook {
  std::string id;
  double score = 0;
  Match match = Match::kRelated;
  bool operator==(const ScoredBook&) const = default;
};

// Tuned on the tuning split of bench/search/queries.tsv; values from 0.4 to 0.7 perform equally.
inline constexpr double kKeywordWeight = 0.5;

// Ranks the union of both lists by cosine similarity plus `keyword_weight` times the keyword score.
// This is a weighted sum of scores (compare Bruch, Gai, Ingber, ACM TOIS 2023), not reciprocal rank
// fusion, and needs no per-list normalization: matching all terms dominates, while matching a few
// common terms has little effect. A book that is missing from `semantic` gets the similarity of its
// last entry. Returns book ids, best first, with ties broken by id.
std::vector<std::string> fuse(std::span<const ScoredBook> keyword,
                              std::span<const ScoredBook> semantic,
                              double keyword_weight = kKeywordWeight);

// Returns `exact_matches` followed by the ids in `others` that are not among them.
std::vector<std::string> put_first(std::vector<std::string> exact_matches,
                                   const std::vector<std::string>& others);

// The similarities from which semantic hits count. Each embedding model has its own, because models
// place unrelated texts at different distances. The defaults are those of all-MiniLM-L6-v2,
// measured on bench/search/queries.tsv (docs/adr/0016).
struct SimilarityThresholds {
  double top_min = 0.28;  // For the best hit.
  // For the best hit of a query without a known term. It is higher because random letters embed
  // close to some books.
  double unknown_query_top_min = 0.45;
  double hit_min = 0.2;  // For all other hits.
  bool operator==(const SimilarityThresholds&) const = default;
};

// The results of each retrieval method for one query, best first.
struct SearchLists {
  std::vector<std::string> exact_matches;  // By id, number or series; at most kListDepth.
  std::vector<ScoredBook> keyword;
  std::optional<std::vector<ScoredBook>> semantic;  // nullopt if vector search was unavailable.
  bool semantic_complete = true;                    // False while some books have no vector.
  // Some query term is a stop word or occurs in a book without spelling correction
  // (ParsedQuery::has_known_term() in vocabulary.h). False indicates gibberish.
  bool has_known_term = true;
  double known_term_share = 1;             // ParsedQuery::known_term_share().
  SimilarityThresholds thresholds = {};    // Of the model that produced `semantic`.
  double keyword_weight = kKeywordWeight;  // For fuse().
  size_t identified = 0;  // The leading `exact_matches` that were found by id or number.
};

Match match_of(const SearchLists& lists, const std::string& id);

// The semantic hits of one model, best first.
struct ModelHits {
  std::vector<ScoredBook> hits;
  bool complete = true;  // False while some books have no vector.
  SimilarityThresholds thresholds = {};
};

// Sets the semantic part of `lists` from one of the two models. It is the multilingual model if
// fewer than half of the query's terms occur in the catalogue, which indicates another language, or
// if its best hit is clearly nearer (docs/adr/0080). Keyword hits then get a lower weight. Call it
// after setting `known_term_share`.
void set_semantic_hits(SearchLists& lists, ModelHits default_model,
                       std::optional<ModelHits> multilingual_model);

// Returns the final ranking for `mode` as book ids: exact matches, whole titles, authors, title
// prefixes, other matches and related books, each with the best hits first. Uses
// only the keyword hits if vector search is unavailable, and fuses both lists even in semantic mode
// if it is incomplete.
//
// Vector search always returns a nearest book, so its hits count only if they reach
// `lists.thresholds`. If it is complete and no hit counts, hybrid mode also drops the keyword hits
// unless the best scores at least 0.5. A nonsense query therefore has no results.
std::vector<std::string> rank_results(SearchMode mode, SearchLists lists);

struct Hit {
  std::string id;
  std::string work_id;  // `id` for an only offer.
  bool available = false, used = false;
  int64_t popularity_rank = 0;  // Lower sells better.
  Match match = Match::kRelated;
};

// Sets the match of each of `hits`, which are in the order of rank_results(). Among equal matches,
// puts available and then popular books first; a series keeps its order. With `by_work`, a work
// keeps only its best offer, at the position of its first one, and sold used copies are omitted
// unless the query identifies them.
std::vector<Hit> arrange_hits(std::vector<Hit> hits, const SearchLists& lists, bool by_work);

// Returns up to `limit` semantic hits that reach `lists.thresholds.hit_min`, nearest first, to
// suggest when rank_results() is empty. Returns nothing if no query term is known.
std::vector<std::string> near_misses(const SearchLists& lists, size_t limit);

// The start of a page of search results, encoded in the API's pagination cursor. The ranking is
// recomputed for each page, so pages are consistent only while the catalogue does not change.
struct SearchPosition {
  size_t offset = 0;     // Results to skip; 1 to kResultsMax in a cursor.
  bool semantic = true;  // False if the first page, and so every page, is ranked without vectors.

  friend bool operator==(const SearchPosition&, const SearchPosition&) = default;
};

// Encodes `position` and a hash of the query, mode, filters and sort order as a hex string.
std::string write_cursor(const SearchPosition& position, const BrowseRequest& request);

// Decodes a cursor. Returns nullopt if it is malformed or belongs to a different search. Cursors
// are not signed, because a forged one reveals nothing that a search would not.
std::optional<SearchPosition> read_cursor(std::string_view cursor, const BrowseRequest& request);

}  // namespace bookstore::catalogue
