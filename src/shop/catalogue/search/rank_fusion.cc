#include "catalogue/search/rank_fusion.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/bytes.h"

namespace bookstore::catalogue {
namespace {

// Tuned on bench/search/queries.tsv and multilingual.tsv.
constexpr double kDefaultModelKnownShareMin = 0.5, kMultilingualMargin = 0.05;
// The keyword hits of a foreign query are often chance matches or wrong spelling corrections.
constexpr double kMultilingualKeywordWeight = 0.3;

// Keyword score that the top hit needs if there is no semantic hit. For example, matching only
// "rome" is not enough for "cheap flights to rome".
constexpr double kKeywordOnlyScoreMin = 0.5;

// Returns the prefix of the semantic hits that passes the similarity thresholds.
std::span<const ScoredBook> above_threshold(const SearchLists& lists) {
  const std::span<const ScoredBook> semantic = *lists.semantic;
  const SimilarityThresholds& thresholds = lists.thresholds;
  const double top_min =
      lists.has_known_term ? thresholds.top_min : thresholds.unknown_query_top_min;
  if (semantic.empty() || semantic[0].score < top_min) return {};
  const auto end = std::find_if(semantic.begin(), semantic.end(), [&](const ScoredBook& found) {
    return found.score < thresholds.hit_min;
  });
  return semantic.first(static_cast<size_t>(end - semantic.begin()));
}

std::vector<std::string> ids(std::span<const ScoredBook> found) {
  std::vector<std::string> ids;
  for (const ScoredBook& each : found) ids.push_back(each.id);
  return ids;
}

double top_similarity(const ModelHits& model) {
  return model.hits.empty() ? 0 : model.hits[0].score;
}

// Between terms in the title and terms elsewhere, the score decides.
std::vector<std::string> in_match_order(const SearchLists& lists, std::vector<std::string> ranked) {
  std::ranges::stable_sort(ranked, std::greater(), [&](const std::string& id) {
    const Match match = match_of(lists, id);
    return match == Match::kNameTerms ? Match::kAllTerms : match;
  });
  return put_first(lists.exact_matches, ranked);
}

// Sorts the hits of each group by `key` among the positions that the group occupies.
template <class Group, class Key>
void sort_within(std::vector<Hit>& hits, Group group, Key key) {
  std::vector<Hit> sorted = hits;
  std::ranges::stable_sort(sorted, {}, key);
  std::multimap<decltype(group(hits[0])), Hit> members;
  for (const Hit& hit : sorted) members.emplace(group(hit), hit);
  for (Hit& hit : hits) hit = std::move(members.extract(members.lower_bound(group(hit))).mapped());
}

}  // namespace

Match match_of(const SearchLists& lists, const std::string& id) {
  const auto& exact = lists.exact_matches;
  if (const auto place = static_cast<size_t>(std::ranges::find(exact, id) - exact.begin());
      place < exact.size())
    return place < lists.identified ? Match::kIdentifier : Match::kSeries;
  const auto found = std::ranges::find(lists.keyword, id, &ScoredBook::id);
  return found == lists.keyword.end() ? Match::kRelated : found->match;
}

void set_semantic_hits(SearchLists& lists, ModelHits default_model,
                       std::optional<ModelHits> multilingual_model) {
  const bool multilingual =
      multilingual_model &&
      (lists.known_term_share < kDefaultModelKnownShareMin ||
       top_similarity(*multilingual_model) > top_similarity(default_model) + kMultilingualMargin);
  for (ScoredBook& found : lists.keyword)
    if (multilingual && lists.known_term_share < 1 && found.match < Match::kTitlePrefix)
      found.match = Match::kRelated;
  ModelHits& chosen = multilingual ? *multilingual_model : default_model;
  lists.semantic = std::move(chosen.hits);
  lists.semantic_complete = chosen.complete;
  lists.thresholds = chosen.thresholds;
  lists.keyword_weight = multilingual ? kMultilingualKeywordWeight : kKeywordWeight;
}

std::vector<std::string> fuse(std::span<const ScoredBook> keyword,
                              std::span<const ScoredBook> semantic, double keyword_weight) {
  const double default_similarity = semantic.empty() ? 0 : semantic.back().score;
  std::map<std::string_view, double> scores;
  for (const ScoredBook& found : semantic) scores.emplace(found.id, found.score);
  for (const ScoredBook& found : keyword)
    scores.emplace(found.id, default_similarity).first->second += keyword_weight * found.score;
  std::vector<std::pair<std::string_view, double>> ranked(scores.begin(), scores.end());
  std::stable_sort(ranked.begin(), ranked.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  std::vector<std::string> ids;
  ids.reserve(ranked.size());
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
    return in_match_order(lists, ids(lists.keyword));
  const std::span<const ScoredBook> semantic = above_threshold(lists);
  if (mode == SearchMode::kSemantic && lists.semantic_complete)
    return put_first(std::move(lists.exact_matches), ids(semantic));
  if (semantic.empty() && lists.semantic_complete && !lists.keyword.empty() &&
      lists.keyword[0].score < kKeywordOnlyScoreMin) {
    return std::move(lists.exact_matches);
  }
  // Fuses with the unfiltered list, so that keyword hits keep their similarity even if it is low.
  std::vector<std::string> ranked = fuse(lists.keyword, *lists.semantic, lists.keyword_weight);
  std::set<std::string_view> results;
  for (const std::span<const ScoredBook> found :
       {std::span<const ScoredBook>(lists.keyword), semantic})
    for (const ScoredBook& each : found) results.insert(each.id);
  std::erase_if(ranked, [&](const std::string& id) { return !results.contains(id); });
  return in_match_order(lists, std::move(ranked));
}

std::vector<Hit> arrange_hits(std::vector<Hit> hits, const SearchLists& lists, bool by_work) {
  for (Hit& hit : hits) hit.match = match_of(lists, hit.id);
  std::erase_if(hits, [&](const Hit& hit) {
    return by_work && hit.used && !hit.available && hit.match != Match::kIdentifier;
  });
  sort_within(
      hits, [](const Hit& hit) { return hit.match; },
      [](const Hit& hit) {
        const bool keeps_order = hit.match == Match::kRelated || hit.match >= Match::kSeries;
        return keeps_order ? std::pair<bool, int64_t>()
                           : std::pair(!hit.available, hit.popularity_rank);
      });
  sort_within(
      hits, [](const Hit& hit) { return hit.work_id; },
      [&](const Hit& hit) {
        const bool identified = hit.match == Match::kIdentifier;
        return std::tuple(!identified, hit.match == Match::kRelated,
                          !hit.available && (by_work || !identified),
                          by_work && hit.used && hit.match < Match::kSeries);
      });
  std::set<std::string> works;
  std::erase_if(hits, [&](const Hit& hit) { return by_work && !works.insert(hit.work_id).second; });
  return hits;
}

std::vector<std::string> near_misses(const SearchLists& lists, size_t limit) {
  std::vector<std::string> near;
  if (!lists.has_known_term || !lists.semantic) return near;
  for (const ScoredBook& found : *lists.semantic)
    if (near.size() < limit && found.score >= lists.thresholds.hit_min) near.push_back(found.id);
  return near;
}

namespace {

constexpr uint8_t kVersion = 4;  // Version of the cursor format and of the ranking.

uint64_t fingerprint(const BrowseRequest& request) {
  base::ByteWriter writer;
  writer.u8(kVersion);
  writer.string(request_key(request));
  return base::hash64(writer.bytes());
}

}  // namespace

std::string write_cursor(const SearchPosition& position, const BrowseRequest& request) {
  base::ByteWriter writer;
  writer.u8(static_cast<uint8_t>(position.offset));
  writer.u8(position.semantic);
  writer.u64(fingerprint(request));
  return base::to_hex(writer.bytes());
}

std::optional<SearchPosition> read_cursor(std::string_view cursor, const BrowseRequest& request) {
  for (size_t offset = 1; offset <= kResultsMax; ++offset) {
    for (const bool semantic : {true, false}) {
      const SearchPosition position{offset, semantic};
      if (write_cursor(position, request) == cursor) return position;
    }
  }
  return std::nullopt;
}

}  // namespace bookstore::catalogue
