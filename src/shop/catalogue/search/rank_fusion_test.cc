#include "catalogue/search/rank_fusion.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <set>

namespace bookstore::catalogue {
namespace {

using Ids = std::vector<std::string>;

// Generates a ranking of up to twelve distinct books, best first.
std::vector<ScoredBook> any_list() {
  std::vector<ScoredBook> list;
  Ids remaining = {"b0", "b1", "b2", "b3", "b4", "b5", "b6", "b7", "b8", "b9", "b10", "b11"};
  double score = 1;
  for (int count = *rc::gen::inRange(0, 13); count > 0; --count) {
    const auto at = remaining.begin() + *rc::gen::inRange<ptrdiff_t>(0, std::ssize(remaining));
    score -= 0.01 * *rc::gen::inRange(1, 8);
    list.push_back({*at, score});
    remaining.erase(at);
  }
  return list;
}

Ids ids(const std::vector<ScoredBook>& list) {
  Ids ids;
  for (const ScoredBook& found : list) ids.push_back(found.id);
  return ids;
}

size_t rank_of(const Ids& ids, const std::string& id) {
  return static_cast<size_t>(std::find(ids.begin(), ids.end(), id) - ids.begin());
}

RC_GTEST_PROP(Fusion, ReturnsUnionWithoutDuplicates, ()) {
  const auto keyword = any_list(), semantic = any_list();
  std::set<std::string> expected;
  for (const auto& list : {keyword, semantic})
    for (const ScoredBook& found : list) expected.insert(found.id);
  const Ids fused = fuse(keyword, semantic);
  RC_ASSERT(std::set<std::string>(fused.begin(), fused.end()) == expected);
  RC_ASSERT(fused.size() == expected.size());
}

RC_GTEST_PROP(Fusion, SingleListKeepsItsOrder, ()) {
  const auto list = any_list();
  RC_ASSERT(fuse(list, {}) == ids(list));
  RC_ASSERT(fuse({}, list) == ids(list));
}

RC_GTEST_PROP(Fusion, PreservesOrderOnWhichBothListsAgree, ()) {
  const auto keyword = any_list(), semantic = any_list();
  const Ids fused = fuse(keyword, semantic), keyword_ids = ids(keyword),
            semantic_ids = ids(semantic);
  for (const std::string& a : fused) {
    for (const std::string& b : fused) {
      if (rank_of(keyword_ids, a) < rank_of(keyword_ids, b) &&
          rank_of(semantic_ids, a) < rank_of(semantic_ids, b))
        RC_ASSERT(rank_of(fused, a) < rank_of(fused, b));
    }
  }
}

RC_GTEST_PROP(Fusion, HigherScoreNeverLowersRank, ()) {
  auto keyword = any_list();
  const auto semantic = any_list();
  RC_PRE(!keyword.empty());
  ScoredBook& better = keyword[*rc::gen::inRange<size_t>(0, keyword.size())];
  const size_t before = rank_of(fuse(keyword, semantic), better.id);
  better.score += 0.1;
  RC_ASSERT(rank_of(fuse(keyword, semantic), better.id) <= before);
}

RC_GTEST_PROP(Fusion, ExactMatchesComeFirstWithoutDuplicates, ()) {
  const Ids exact_matches = ids(any_list()), others = ids(any_list());
  const Ids all = put_first(exact_matches, others);
  RC_ASSERT(std::equal(exact_matches.begin(), exact_matches.end(), all.begin()));
  RC_ASSERT(std::set<std::string>(all.begin(), all.end()).size() == all.size());
  for (const std::string& id : others) RC_ASSERT(rank_of(all, id) < all.size());
}

TEST(Fusion, FullKeywordMatchDominatesAndWeakMatchDoesNot) {
  const std::vector<ScoredBook> semantic = {{"hawk", 0.55}, {"bird", 0.45}, {"far", 0.3}};
  EXPECT_EQ(fuse(std::vector<ScoredBook>{{"named", 1}}, semantic),
            (Ids{"named", "hawk", "bird", "far"}));
  EXPECT_EQ(fuse(std::vector<ScoredBook>{{"bird", 0.15}, {"title", 0.1}}, semantic),
            (Ids{"hawk", "bird", "title", "far"}));
  EXPECT_TRUE(fuse({}, {}).empty());
}

TEST(RankResults, FallsBackToKeywordResultsWithoutVectors) {
  using Lists = SearchLists;
  using Books = std::vector<ScoredBook>;
  for (const SearchMode mode : {SearchMode::kSemantic, SearchMode::kHybrid})
    EXPECT_EQ(rank_results(mode, Lists{{"n"}, {{"a", 1}, {"b", 0.5}}, std::nullopt}),
              (Ids{"n", "a", "b"}));
  const Books c = {{"c", 0.4}};
  EXPECT_EQ(
      rank_results(SearchMode::kSemantic, Lists{{"n"}, {{"a", 1}}, Books{{"c", 1}, {"n", 0}}}),
      (Ids{"n", "c"}));
  EXPECT_EQ(rank_results(SearchMode::kSemantic, Lists{{}, {{"a", 1}}, c, false}), (Ids{"a", "c"}));
  EXPECT_EQ(rank_results(SearchMode::kKeyword, Lists{{}, {{"a", 1}}, c}), (Ids{"a"}));
}

TEST(RankResults, DropsSemanticHitsBelowThreshold) {
  const std::vector<ScoredBook> near = {{"a", 0.5}, {"b", 0.25}, {"c", 0.1}};
  const std::vector<ScoredBook> far = {{"a", 0.25}, {"b", 0.22}, {"c", 0.1}};
  for (const SearchMode mode : {SearchMode::kSemantic, SearchMode::kHybrid}) {
    EXPECT_EQ(rank_results(mode, {.semantic = near}), (Ids{"a", "b"}));
    EXPECT_EQ(rank_results(mode, {.semantic = far}), Ids());
  }
  EXPECT_EQ(rank_results(SearchMode::kHybrid, {.keyword = {{"c", 1}}, .semantic = far}), Ids{"c"})
      << "a strong keyword match is kept";
  EXPECT_EQ(rank_results(SearchMode::kHybrid, {.keyword = {{"c", 0.3}}, .semantic = far}), Ids())
      << "a weak keyword match is dropped";
  EXPECT_EQ(near_misses({.semantic = far}, 5), (Ids{"a", "b"}));
  EXPECT_EQ(near_misses({.semantic = far}, 1), Ids{"a"});
}

TEST(RankResults, QueryWithoutKnownTermsNeedsHigherSimilarity) {
  const std::vector<ScoredBook> semantic = {{"a", 0.4}, {"b", 0.3}},
                                nearer = {{"a", 0.5}, {"b", 0.3}};
  EXPECT_EQ(rank_results(SearchMode::kHybrid, {.semantic = semantic, .has_known_term = false}),
            Ids());
  EXPECT_EQ(rank_results(SearchMode::kHybrid, {.semantic = nearer, .has_known_term = false}),
            (Ids{"a", "b"}));
  EXPECT_EQ(near_misses({.semantic = semantic, .has_known_term = false}, 5), Ids());
}

TEST(RankResults, AppliesThresholdsOfTheList) {
  SearchLists lists{.semantic = {{{"a", 0.85}, {"b", 0.78}, {"c", 0.7}}},
                    .thresholds = {.top_min = 0.8, .unknown_query_top_min = 0.9, .hit_min = 0.75}};
  EXPECT_EQ(rank_results(SearchMode::kHybrid, lists), (Ids{"a", "b"}));
  EXPECT_EQ(near_misses(lists, 5), (Ids{"a", "b"}));
  lists.has_known_term = false;
  EXPECT_EQ(rank_results(SearchMode::kHybrid, lists), Ids());
}

// Returns the results if the default model finds "default" with a similarity of 0.5.
Ids rank_with_two_models(double known_term_share, std::optional<ModelHits> multilingual) {
  SearchLists lists{.known_term_share = known_term_share};
  set_semantic_hits(lists, {.hits = {{"default", 0.5}}}, std::move(multilingual));
  return rank_results(SearchMode::kHybrid, lists);
}

TEST(ModelChoice, QueryWithMostlyUnknownTermsUsesMultilingualModel) {
  const ModelHits multilingual{.hits = {{"multilingual", 0.4}}};
  EXPECT_EQ(rank_with_two_models(0.4, multilingual), Ids{"multilingual"});
  EXPECT_EQ(rank_with_two_models(0.5, multilingual), Ids{"default"});
  EXPECT_EQ(rank_with_two_models(0, std::nullopt), Ids{"default"});
}

TEST(ModelChoice, QueryWithKnownTermsUsesMultilingualModelOnlyIfClearlyNearer) {
  EXPECT_EQ(rank_with_two_models(1, ModelHits{.hits = {{"multilingual", 0.53}}}), Ids{"default"});
  EXPECT_EQ(rank_with_two_models(1, ModelHits{.hits = {{"multilingual", 0.57}}}),
            Ids{"multilingual"});
  EXPECT_EQ(rank_with_two_models(1, ModelHits{}), Ids{"default"});
}

TEST(ModelChoice, PartialKeywordHitOutranksNearestBookOnlyWithDefaultModel) {
  const ModelHits model{.hits = {{"nearest", 0.5}, {"partial", 0.3}}};
  for (const auto& [known_term_share, first] : {std::pair{1.0, "partial"}, {0.0, "nearest"}}) {
    SearchLists lists{.keyword = {{"partial", 0.5}}, .known_term_share = known_term_share};
    set_semantic_hits(lists, model, model);
    EXPECT_EQ(rank_results(SearchMode::kHybrid, lists).front(), first);
  }
}

TEST(ModelChoice, MultilingualHitBelowItsThresholdGivesNoResults) {
  EXPECT_EQ(rank_with_two_models(
                0, ModelHits{.hits = {{"multilingual", 0.4}}, .thresholds = {.top_min = 0.45}}),
            Ids());
}

BrowseRequest any_request() {
  BrowseRequest request;
  request.query = *rc::gen::element<std::string>("dune", "sea", "dune ii");
  request.mode = *rc::gen::element(SearchMode::kHybrid, SearchMode::kKeyword);
  if (*rc::gen::arbitrary<bool>()) request.filters.language = "en";
  if (*rc::gen::arbitrary<bool>()) request.filters.subject = "en";
  if (*rc::gen::arbitrary<bool>()) request.filters.price_minor_max = *rc::gen::inRange(0, 2);
  if (*rc::gen::arbitrary<bool>()) request.filters.author = "en";
  request.sort = *rc::gen::element(Sort::kDefault, Sort::kPrice);
  request.filters.in_stock = *rc::gen::arbitrary<bool>();
  request.limit = *rc::gen::inRange<size_t>(1, 100);
  return request;
}

bool same_search(const BrowseRequest& a, const BrowseRequest& b) {
  return a.query == b.query && a.mode == b.mode && a.filters == b.filters && a.sort == b.sort;
}

RC_GTEST_PROP(SearchCursor, RoundTripsOnlyForSameSearch, ()) {
  const BrowseRequest request = any_request(), other = any_request();
  const SearchPosition position{*rc::gen::inRange<size_t>(1, kResultsMax + 1),
                                *rc::gen::arbitrary<bool>()};
  const std::string cursor = write_cursor(position, request);
  RC_ASSERT(cursor.size() <= 64u);
  RC_ASSERT(read_cursor(cursor, request) == position);
  RC_ASSERT(read_cursor(cursor, other).has_value() == same_search(request, other));
}

RC_GTEST_PROP(SearchCursor, RejectsArbitraryText, (const std::string& text)) {
  RC_ASSERT(!read_cursor(text, any_request()).has_value());
}

std::string arranged(const std::vector<Hit>& hits, const SearchLists& lists, bool by_work) {
  std::string order;
  for (const Hit& hit : arrange_hits(hits, lists, by_work)) order += hit.id;
  return order;
}

TEST(ArrangeHits, AvailabilityAndSalesOrderOnlyEqualMatches) {
  const SearchLists lists{.keyword = {{"a", 2, Match::kTitle},
                                      {"b", 2, Match::kAuthor},
                                      {"c", 2, Match::kAuthor},
                                      {"d", 2, Match::kAuthor}}};
  EXPECT_EQ(arranged({{"a", "a", false, false, 9},
                      {"b", "b", false, false, 1},
                      {"c", "c", true, false, 3},
                      {"d", "d", true, false, 2},
                      {"e", "e", true, false, 0}},
                     lists, false),
            "adcbe");
}

TEST(ArrangeHits, WorkKeepsItsAvailableOfferUnlessAnotherIsIdentified) {
  const std::vector<Hit> hits = {
      {"a", "a", false}, {"b", "b", true}, {"c", "a", true}, {"d", "d", false, true}};
  SearchLists lists{.exact_matches = {"a", "b", "c", "d"}};
  EXPECT_EQ(arranged(hits, lists, false), "cbad");
  EXPECT_EQ(arranged(hits, lists, true), "cb");
  lists.identified = 1;
  EXPECT_EQ(arranged(hits, lists, true), "ab");
}

}  // namespace
}  // namespace bookstore::catalogue
