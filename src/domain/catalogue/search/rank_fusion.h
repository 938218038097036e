#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "catalogue/search/browse_request.h"

namespace bookstore::catalogue {

// Combines keyword and semantic search results into one ranking for the catalogue API. Pure
// functions.

// Number of top results taken from each retrieval method. Pagination ends after them.
inline constexpr size_t kListDepth = 50;
// Maximum length of a fused ranking: both lists plus an exact id or ISBN match.
inline constexpr size_t kResultsMax = 2 * kListDepth + 1;

// A search hit. The score is the query coverage plus title and author boosts for keyword search,
// and the cosine similarity for semantic search.
struct ScoredBook {
  std::string id;
  double score = 0;
  bool operator==(const ScoredBook&) const = default;
};

// Ranks the union of both lists by cosine similarity plus half the keyword score. This is a convex
// combination of scores (Bruch, Gai, Ingber, ACM TOIS 2023), not reciprocal rank fusion, and needs
// no per-list normalization: matching all terms dominates, while matching a few common terms has
// little effect. A book that is missing from `semantic` gets the similarity of its last entry.
// Returns book ids, best first, with ties broken by id.
std::vector<std::string> fuse(std::span<const ScoredBook> keyword,
                              std::span<const ScoredBook> semantic);

// Returns `exact_matches` followed by the ids in `others` that are not among them.
std::vector<std::string> put_first(std::vector<std::string> exact_matches,
                                   const std::vector<std::string>& others);

// The results of each retrieval method for one query, best first.
struct SearchLists {
  std::vector<std::string> exact_matches;  // By id or ISBN.
  std::vector<ScoredBook> keyword;
  std::optional<std::vector<ScoredBook>> semantic;  // nullopt if vector search was unavailable.
  bool semantic_complete = true;                    // False while some books have no vector.
  bool has_known_term = true;                       // Some query term occurs in the catalogue.
};

// Returns the final ranking for `mode` as book ids, best first. Uses keyword results in every mode
// if vector search is unavailable or incomplete. Vector search always returns a nearest book, so
// its hits count only above a similarity threshold; a nonsense query therefore has no results.
std::vector<std::string> rank_results(SearchMode mode, SearchLists lists);

// Returns up to `limit` semantic hits, nearest first, to suggest when rank_results() is empty.
// Applies only the lowest similarity threshold. Returns nothing if no query term is known.
std::vector<std::string> near_misses(const SearchLists& lists, size_t limit);

}  // namespace bookstore::catalogue
