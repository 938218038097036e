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
std::vector<Found> any_list() {
  std::vector<Found> list;
  Ids left = {"b0", "b1", "b2", "b3", "b4", "b5", "b6", "b7", "b8", "b9", "b10", "b11"};
  double score = 1;
  for (int count = *rc::gen::inRange(0, 13); count > 0; --count) {
    const auto at = left.begin() + *rc::gen::inRange<ptrdiff_t>(0, std::ssize(left));
    score -= 0.01 * *rc::gen::inRange(1, 8);
    list.push_back({*at, score});
    left.erase(at);
  }
  return list;
}

Ids ids(const std::vector<Found>& list) {
  Ids ids;
  for (const Found& found : list) ids.push_back(found.id);
  return ids;
}

size_t place(const Ids& ids, const std::string& id) {
  return static_cast<size_t>(std::find(ids.begin(), ids.end(), id) - ids.begin());
}

RC_GTEST_PROP(Fusion, ReturnsUnionWithoutDuplicates, ()) {
  const auto words = any_list(), meaning = any_list();
  std::set<std::string> expected;
  for (const auto& list : {words, meaning})
    for (const Found& found : list) expected.insert(found.id);
  const Ids fused = fuse(words, meaning);
  RC_ASSERT(std::set<std::string>(fused.begin(), fused.end()) == expected);
  RC_ASSERT(fused.size() == expected.size());
}

RC_GTEST_PROP(Fusion, SingleListKeepsItsOrder, ()) {
  const auto list = any_list();
  RC_ASSERT(fuse(list, {}) == ids(list));
  RC_ASSERT(fuse({}, list) == ids(list));
}

RC_GTEST_PROP(Fusion, PreservesOrderOnWhichBothListsAgree, ()) {
  const auto words = any_list(), meaning = any_list();
  const Ids fused = fuse(words, meaning), by_words = ids(words), by_meaning = ids(meaning);
  for (const std::string& a : fused) {
    for (const std::string& b : fused) {
      if (place(by_words, a) < place(by_words, b) && place(by_meaning, a) < place(by_meaning, b))
        RC_ASSERT(place(fused, a) < place(fused, b));
    }
  }
}

RC_GTEST_PROP(Fusion, HigherScoreNeverLowersRank, ()) {
  auto words = any_list();
  const auto meaning = any_list();
  RC_PRE(!words.empty());
  Found& better = words[*rc::gen::inRange<size_t>(0, words.size())];
  const size_t before = place(fuse(words, meaning), better.id);
  better.score += 0.1;
  RC_ASSERT(place(fuse(words, meaning), better.id) <= before);
}

RC_GTEST_PROP(Fusion, ExactMatchesComeFirstWithoutDuplicates, ()) {
  const Ids named = ids(any_list()), others = ids(any_list());
  const Ids all = put_first(named, others);
  RC_ASSERT(std::equal(named.begin(), named.end(), all.begin()));
  RC_ASSERT(std::set<std::string>(all.begin(), all.end()).size() == all.size());
  for (const std::string& id : others) RC_ASSERT(place(all, id) < all.size());
}

TEST(Fusion, FullKeywordMatchDominatesAndWeakMatchDoesNot) {
  const std::vector<Found> meaning = {{"hawk", 0.55}, {"bird", 0.45}, {"far", 0.3}};
  EXPECT_EQ(fuse(std::vector<Found>{{"named", 1}}, meaning), (Ids{"named", "hawk", "bird", "far"}));
  EXPECT_EQ(fuse(std::vector<Found>{{"bird", 0.15}, {"title", 0.1}}, meaning),
            (Ids{"hawk", "bird", "title", "far"}));
  EXPECT_TRUE(fuse({}, {}).empty());
}

TEST(RankResults, FallsBackToKeywordResultsWithoutVectors) {
  using Lists = SearchLists;
  using Books = std::vector<Found>;
  for (const SearchMode mode : {SearchMode::kSemantic, SearchMode::kHybrid})
    EXPECT_EQ(rank_answers(mode, Lists{{"n"}, {{"a", 1}, {"b", 0.5}}, std::nullopt}),
              (Ids{"n", "a", "b"}));
  const Books c = {{"c", 0.4}};
  EXPECT_EQ(
      rank_answers(SearchMode::kSemantic, Lists{{"n"}, {{"a", 1}}, Books{{"c", 1}, {"n", 0}}}),
      (Ids{"n", "c"}));
  EXPECT_EQ(rank_answers(SearchMode::kSemantic, Lists{{}, {{"a", 1}}, c, false}), (Ids{"a", "c"}));
  EXPECT_EQ(rank_answers(SearchMode::kKeyword, Lists{{}, {{"a", 1}}, c}), (Ids{"a"}));
}

TEST(RankResults, DropsSemanticHitsBelowThreshold) {
  const std::vector<Found> near = {{"a", 0.5}, {"b", 0.25}, {"c", 0.1}};
  const std::vector<Found> far = {{"a", 0.25}, {"b", 0.22}, {"c", 0.1}};
  for (const SearchMode mode : {SearchMode::kSemantic, SearchMode::kHybrid}) {
    EXPECT_EQ(rank_answers(mode, {.meaning = near}), (Ids{"a", "b"}));
    EXPECT_EQ(rank_answers(mode, {.meaning = far}), Ids());
  }
  EXPECT_EQ(rank_answers(SearchMode::kHybrid, {.words = {{"c", 1}}, .meaning = far}), Ids{"c"})
      << "a strong keyword match is kept";
  EXPECT_EQ(rank_answers(SearchMode::kHybrid, {.words = {{"c", 0.3}}, .meaning = far}), Ids())
      << "a weak keyword match is dropped";
  EXPECT_EQ(near_misses({.meaning = far}, 5), (Ids{"a", "b"}));
  EXPECT_EQ(near_misses({.meaning = far}, 1), Ids{"a"});
}

TEST(RankResults, QueryWithoutKnownTermsNeedsHigherSimilarity) {
  const std::vector<Found> meaning = {{"a", 0.4}, {"b", 0.3}}, nearer = {{"a", 0.5}, {"b", 0.3}};
  EXPECT_EQ(rank_answers(SearchMode::kHybrid, {.meaning = meaning, .known = false}), Ids());
  EXPECT_EQ(rank_answers(SearchMode::kHybrid, {.meaning = nearer, .known = false}),
            (Ids{"a", "b"}));
  EXPECT_EQ(near_misses({.meaning = meaning, .known = false}, 5), Ids());
}

}  // namespace
}  // namespace bookstore::catalogue
