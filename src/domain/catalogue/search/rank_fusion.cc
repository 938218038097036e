#include "catalogue/search/rank_fusion.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace bookstore::catalogue {
namespace {

// Tuned on the tuning split of bench/search/queries.tsv; values from 0.4 to 0.7 perform equally.
constexpr double kWordsWeight = 0.5;

// Cosine similarity thresholds for the top hit, for the top hit of a query without known terms, and
// for all other hits. Measured on bench/search/queries.tsv (docs/measurements/search.md). The
// second is higher because random letters embed close to books in languages that the model does not
// support.
constexpr double kNearest = 0.28, kNearestOfUnknown = 0.45, kOthers = 0.2;

// Keyword score that the top hit needs if there is no semantic hit. For example, matching only
// "rome" is not enough for "cheap flights to rome".
constexpr double kWordsAlone = 0.5;

// Returns the prefix of the sorted list `semantic` that passes the similarity thresholds.
std::span<const Found> near_enough(std::span<const Found> meaning, bool known) {
  if (meaning.empty() || meaning[0].score < (known ? kNearest : kNearestOfUnknown)) return {};
  const auto end = std::find_if(meaning.begin(), meaning.end(),
                                [](const Found& found) { return found.score < kOthers; });
  return meaning.first(static_cast<size_t>(end - meaning.begin()));
}

std::vector<std::string> ids(std::span<const Found> found) {
  std::vector<std::string> ids;
  for (const Found& each : found) ids.push_back(each.id);
  return ids;
}

}  // namespace

std::vector<std::string> fuse(std::span<const Found> words, std::span<const Found> meaning) {
  const double least = meaning.empty() ? 0 : meaning.back().score;
  std::map<std::string_view, double> scores;
  for (const Found& found : meaning) scores.emplace(found.id, found.score);
  for (const Found& found : words)
    scores.emplace(found.id, least).first->second += kWordsWeight * found.score;
  std::vector<std::pair<std::string_view, double>> ranked(scores.begin(), scores.end());
  std::stable_sort(ranked.begin(), ranked.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  std::vector<std::string> ids;
  for (const auto& [id, score] : ranked) ids.emplace_back(id);
  return ids;
}

std::vector<std::string> put_first(std::vector<std::string> named,
                                   const std::vector<std::string>& others) {
  const std::set<std::string> first(named.begin(), named.end());
  for (const std::string& id : others)
    if (!first.contains(id)) named.push_back(id);
  return named;
}

std::vector<std::string> rank_answers(SearchMode mode, SearchLists lists) {
  if (mode == SearchMode::kKeyword || !lists.meaning)
    return put_first(std::move(lists.named), ids(lists.words));
  const std::span<const Found> meaning = near_enough(*lists.meaning, lists.known);
  if (mode == SearchMode::kSemantic && lists.meaning_complete)
    return put_first(std::move(lists.named), ids(meaning));
  if (meaning.empty() && lists.meaning_complete && !lists.words.empty() &&
      lists.words[0].score < kWordsAlone) {
    return std::move(lists.named);
  }
  // Fuses with the unfiltered list, so that keyword hits keep their similarity even if it is low.
  std::vector<std::string> ranked = fuse(lists.words, *lists.meaning);
  std::set<std::string_view> answers;
  for (const std::span<const Found> found : {std::span<const Found>(lists.words), meaning})
    for (const Found& each : found) answers.insert(each.id);
  std::erase_if(ranked, [&](const std::string& id) { return !answers.contains(id); });
  return put_first(std::move(lists.named), ranked);
}

std::vector<std::string> near_misses(const SearchLists& lists, size_t most) {
  std::vector<std::string> near;
  if (!lists.known || !lists.meaning) return near;
  for (const Found& found : *lists.meaning)
    if (near.size() < most && found.score >= kOthers) near.push_back(found.id);
  return near;
}

}  // namespace bookstore::catalogue
