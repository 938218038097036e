#include "catalogue/search/rank_fusion.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace bookstore::catalogue {
namespace {

// Tuned on the tuning split of bench/search/queries.tsv; values from 0.4 to 0.7 perform equally.
constexpr double kKeywordWeight = 0.5;

// Cosine similarity thresholds for the top hit, for the top hit of a query without known terms, and
// for all other hits. Measured on bench/search/queries.tsv (docs/adr/0016). The second is higher
// because random letters embed close to books in languages that the model does not support.
constexpr double kTopSimilarityMin = 0.28, kUnknownQuerySimilarityMin = 0.45, kSimilarityMin = 0.2;

// Keyword score that the top hit needs if there is no semantic hit. For example, matching only
// "rome" is not enough for "cheap flights to rome".
constexpr double kKeywordOnlyScoreMin = 0.5;

// Returns the prefix of the sorted list `semantic` that passes the similarity thresholds.
std::span<const ScoredBook> above_threshold(std::span<const ScoredBook> semantic,
                                            bool has_known_term) {
  if (semantic.empty() ||
      semantic[0].score < (has_known_term ? kTopSimilarityMin : kUnknownQuerySimilarityMin))
    return {};
  const auto end = std::find_if(semantic.begin(), semantic.end(), [](const ScoredBook& found) {
    return found.score < kSimilarityMin;
  });
  return semantic.first(static_cast<size_t>(end - semantic.begin()));
}

std::vector<std::string> ids(std::span<const ScoredBook> found) {
  std::vector<std::string> ids;
  for (const ScoredBook& each : found) ids.push_back(each.id);
  return ids;
}

}  // namespace

std::vector<std::string> fuse(std::span<const ScoredBook> keyword,
                              std::span<const ScoredBook> semantic) {
  const double default_similarity = semantic.empty() ? 0 : semantic.back().score;
  std::map<std::string_view, double> scores;
  for (const ScoredBook& found : semantic) scores.emplace(found.id, found.score);
  for (const ScoredBook& found : keyword)
    scores.emplace(found.id, default_similarity).first->second += kKeywordWeight * found.score;
  std::vector<std::pair<std::string_view, double>> ranked(scores.begin(), scores.end());
  std::stable_sort(ranked.begin(), ranked.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  std::vector<std::string> ids;
  for (const auto& [id, score] : ranked) ids.emplace_back(id);
  return ids;
}

std::vector<std::string> put_first(std::vector<std::string> exact_matches,
                                   const std::vector<std::string>& others) {
  const std::set<std::string> first(exact_matches.begin(), exact_matches.end());
  for (const std::string& id : others)
    if (!first.contains(id)) exact_matches.push_back(id);
  return exact_matches;
}

std::vector<std::string> rank_results(SearchMode mode, SearchLists lists) {
  if (mode == SearchMode::kKeyword || !lists.semantic)
    return put_first(std::move(lists.exact_matches), ids(lists.keyword));
  const std::span<const ScoredBook> semantic =
      above_threshold(*lists.semantic, lists.has_known_term);
  if (mode == SearchMode::kSemantic && lists.semantic_complete)
    return put_first(std::move(lists.exact_matches), ids(semantic));
  if (semantic.empty() && lists.semantic_complete && !lists.keyword.empty() &&
      lists.keyword[0].score < kKeywordOnlyScoreMin) {
    return std::move(lists.exact_matches);
  }
  // Fuses with the unfiltered list, so that keyword hits keep their similarity even if it is low.
  std::vector<std::string> ranked = fuse(lists.keyword, *lists.semantic);
  std::set<std::string_view> results;
  for (const std::span<const ScoredBook> found :
       {std::span<const ScoredBook>(lists.keyword), semantic})
    for (const ScoredBook& each : found) results.insert(each.id);
  std::erase_if(ranked, [&](const std::string& id) { return !results.contains(id); });
  return put_first(std::move(lists.exact_matches), ranked);
}

std::vector<std::string> near_misses(const SearchLists& lists, size_t limit) {
  std::vector<std::string> near;
  if (!lists.has_known_term || !lists.semantic) return near;
  for (const ScoredBook& found : *lists.semantic)
    if (near.size() < limit && found.score >= kSimilarityMin) near.push_back(found.id);
  return near;
}

}  // namespace bookstore::catalogue
