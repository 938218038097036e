#include "bench/search/ranking_quality.h"

#include <gtest/gtest.h>

#include <cmath>

#include "absl/strings/match.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::bench {
namespace {

const LabelledQuery kQuery{"title", "dune", {{"a", 3}, {"b", 1}}};

TEST(RankingQuality, ParsesQueriesAndReportsMalformedLineNumber) {
  const auto read = read_queries("# comment\n\ntitle\tdune\ta=3 b=1\nisbn\t978 0\tc=2\nx\t?\tnone");
  ASSERT_OK(read);
  ASSERT_EQ(read->size(), 3u);
  EXPECT_EQ((*read)[0].grades, kQuery.grades);
  EXPECT_EQ((*read)[1].text, "978 0");
  EXPECT_TRUE((*read)[2].grades.empty());
  for (const char* line : {"title\tdune", "title\tdune\ta", "title\tdune\ta=4", "title\tdune\t",
                           "title\t\ta=1", "title\t\xff\ta=1"})
    EXPECT_NE(read_queries(std::string("#\n") + line).status().message().find("line 2"),
              absl::string_view::npos)
        << line;
}

TEST(RankingQuality, AcceptsWindowsLineEndsAndRejectsFileWithoutQueries) {
  EXPECT_OK(read_queries("title\tdune\ta=3\r\n\r\n"));
  EXPECT_FALSE(read_queries("# comment\n").ok());
}

TEST(RankingQuality, ByteOrderMarkIsNotPartOfTheFirstKind) {
  const auto queries = read_queries("\xEF\xBB\xBFtitle\tdune\ta=3\n");
  ASSERT_OK(queries);
  EXPECT_EQ(queries->front().kind, "title");
}

TEST(RankingQuality, InvalidGradeIsRejectedWithTheAllowedGrades) {
  EXPECT_TRUE(absl::StrContains(read_queries("title\tdune\ta=4").status().message(), "1, 2 or 3"));
}

TEST(RankingQuality, UnknownBookIsRejectedWithItsLine) {
  const auto queries = read_queries("# comment\nx\t?\tnone\ntitle\tdune\ta=3 b=1\n");
  ASSERT_OK(queries);
  EXPECT_OK(check_graded_books(*queries, {"a", "b"}));
  EXPECT_TRUE(absl::StartsWith(check_graded_books(*queries, {"a"}).message(), "line 3: book b "));
}

TEST(RankingQuality, GroupsAnswerableQueriesByKindAndLanguage) {
  const auto queries = read_queries("de\tw\ta=3\nen\tx\ta=3\nde\ty\tnone\nde\tz\ta=3\n");
  ASSERT_OK(queries);
  const std::vector<QueryGroup> expected = {{"all", {0, 1, 3}},
                                            {"test half", {0, 1}},
                                            {"foreign", {0, 3}},
                                            {"kind de", {0, 3}},
                                            {"kind en", {1}}};
  EXPECT_EQ(group_queries(*queries), expected);
  EXPECT_EQ(group_queries({kQuery}).size(), 3u) << "a group without members is omitted";
}

TEST(RankingQuality, NdcgIsOneForIdealOrderAndZeroWithoutRelevantResults) {
  EXPECT_DOUBLE_EQ(ndcg(kQuery, {"a", "b"}, 10), 1);
  EXPECT_DOUBLE_EQ(ndcg(kQuery, {"x", "y"}, 10), 0);
  EXPECT_DOUBLE_EQ(ndcg(kQuery, {}, 10), 0);
  // Expected value from the definition: (7 / log2 3 + 1) / (7 + 1 / log2 3).
  const double log2_of_3 = std::log2(3.0);
  EXPECT_NEAR(ndcg(kQuery, {"b", "a"}, 10), (1 + 7 / log2_of_3) / (7 + 1 / log2_of_3), 1e-12);
  EXPECT_DOUBLE_EQ(ndcg(kQuery, {"x", "a"}, 1), 0) << "results beyond the depth must be ignored";
}

TEST(RankingQuality, RecallCountsOnlyGradesTwoAndThree) {
  EXPECT_DOUBLE_EQ(recall(kQuery, {"b", "a"}, 10), 1);
  EXPECT_DOUBLE_EQ(recall(kQuery, {"b", "a"}, 1), 0);
}

}  // namespace
}  // namespace bookstore::bench
