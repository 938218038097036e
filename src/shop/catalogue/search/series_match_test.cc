#include "catalogue/search/series_match.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::catalogue {
namespace {

std::vector<std::string> rank_shelf(const std::string& query,
                                    const std::vector<QueryTerm>& terms = {}) {
  const std::vector<SeriesCandidate> shelf = {
      {"atlas", "salt road: an atlas", "ole berg"},
      {"guide", "maps and recipes", "ole berg", "the salt road"},
      {"set", "salt road omnibus (the salt road, #1-3)", "ida falk"},
      {"interlude", "a night in port (the salt road, #1.5)", "ida falk"},
      {"twelve", "landfall (the salt road, #12)", "ida falk"},
      {"three", "brine", "ida falk", "the salt road series", "iii"},
      {"two", "the salt road - tome 2 - dunes", "ida falk"},
      {"one", "caravan (the salt road, #1; desert chronicles, #4)", "ida falk"},
      {"keys-1", "lock (the 12 keys, #1)", "uma roy"},
      {"keys-2", "bolt (the 12 keys, #2)", "uma roy"},
      {"empire-2", "ashes (empire, #2)", "uma roy"},
      {"empire-3", "second empire (empire, #3)", "uma roy"},
      {"empire", "empire", "lev orn"},
      {"flight", "flight 19", "lev orn"},
      {"berg-1", "summit (berg, #1)", "uma roy"},
      {"weekly", "orbit", "lev orn", "star weekly", "2714"}};
  return rank_series(query, terms, shelf);
}

TEST(SeriesMatch, NameAloneRanksVolumesThenInterludesThenSetsThenCompanions) {
  for (const char* query : {"salt road", "the salt road series", "falk salt road"}) {
    std::vector<std::string> expected = {"one", "two", "three", "twelve", "interlude", "set"};
    if (query[0] != 'f') expected.push_back("guide");
    EXPECT_EQ(rank_shelf(query), expected) << query;
  }
}

TEST(SeriesMatch, VolumeInAnyNotationPrecedesTheSetThatContainsIt) {
  for (const char* query :
       {"salt road 3", "salt road #3", "salt road book 3", "salt road vol. iii", "salt road iii",
        "salt road, book three", "salt road band 3", "salt road 3. band", "salt road tome 3",
        "salt road t3", "salt road v03", "salt road том 3", "salt road 第3巻",
        "third salt road book", "3rd salt road", "dritter band salt road",
        "book 3 of the salt road", "ida falk salt road 3", "salt 3"}) {
    std::vector<std::string> ids = rank_shelf(query);
    ids.resize(4);
    EXPECT_THAT(ids, testing::ElementsAre("three", "set", "one", "two")) << query;
  }
}

TEST(SeriesMatch, FindsFractionsRangesSecondSeriesAndLargeNumbers) {
  EXPECT_EQ(rank_shelf("salt road 1.5").at(0), "interlude");
  EXPECT_EQ(rank_shelf("salt road books 1-3").at(0), "set");
  EXPECT_EQ(rank_shelf("salt road 3 brine").at(0), "three");
  EXPECT_EQ(rank_shelf("desert 4").at(0), "one");
  EXPECT_EQ(rank_shelf("star weekly 2714").at(0), "weekly");
}

TEST(SeriesMatch, NumberInTheNameIsNotAVolume) {
  EXPECT_THAT(rank_shelf("12 keys"), testing::ElementsAre("keys-1", "keys-2"));
  EXPECT_THAT(rank_shelf("12 keys 2"), testing::ElementsAre("keys-2", "keys-1"));
  const std::vector<SeriesCandidate> books = {{"nine", "depot no. 9, vol. 9"},
                                              {"two", "depot no. 9, vol. 2"},
                                              {"one", "depot no. 9, vol. 1"}};
  EXPECT_THAT(rank_series("depot no. 9", {}, books), testing::ElementsAre("one", "two", "nine"));
  EXPECT_EQ(rank_series("depot no. 9 vol 2", {}, books).at(0), "two");
}

TEST(SeriesMatch, ExactTitlePrecedesSeriesOfThatName) {
  EXPECT_THAT(rank_shelf("empire"), testing::ElementsAre("empire", "empire-2", "empire-3"));
  const std::vector<SeriesCandidate> books = {{"one", "seed (bloom, #1)"},
                                              {"two", "bloom (bloom, #2)"}};
  EXPECT_THAT(rank_series("bloom", {}, books), testing::ElementsAre("two", "one"));
}

TEST(SeriesMatch, TitlesAuthorsTopicsAndMissingVolumesMatchNoSeries) {
  for (const char* query :
       {"second empire", "berg", "salt", "flight", "salt road 9", "salt road atlas",
        "salt road trilogy", "three salt roads", "3", "book 3", ""})
    EXPECT_THAT(rank_shelf(query), testing::IsEmpty()) << query;
}

TEST(SeriesMatch, NameOfHeroStandsForTheSeries) {
  const std::vector<SeriesCandidate> books = {{"two", "fog (tilly marsh and the owls, #2)"},
                                              {"one", "dusk (tilly marsh and the owls, #1)"}};
  EXPECT_THAT(rank_series("tilly marsh", {}, books), testing::ElementsAre("one", "two"));
  EXPECT_THAT(rank_series("tilly", {}, books), testing::IsEmpty());
}

TEST(SeriesMatch, UsesOnlyReliableSpellingCorrections) {
  EXPECT_EQ(rank_shelf("empyre 2", {{"empyre", false, {{"empire", 3, 0.86}}}}).at(0), "empire-2");
  EXPECT_THAT(rank_shelf("umpyre 2", {{"umpyre", false, {{"empire", 3, 0.7}}}}),
              testing::IsEmpty());
}

}  // namespace
}  // namespace bookstore::catalogue
