#include "suggestions/ranking/diversity.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "suggestions/ranking/series.h"

namespace bookstore::suggestions {
namespace {

TEST(Series, ParsesSeriesFromTitleSuffix) {
  EXPECT_EQ(series_of("Caliban's War (The Expanse, #2)"), "expanse");
  EXPECT_EQ(series_of("Leviathan Wakes (The Expanse Book 1)"), "expanse");
  EXPECT_EQ(series_of("Caliban's War (Book Two of the Expanse Series)"), "expanse");
  EXPECT_EQ(series_of("Tears (No. 1 Detective Agency #2)"), "no. 1 detective agency");
  EXPECT_EQ(series_of("Berserk, Vol. 3: Guardians"), "berserk");
  EXPECT_EQ(series_of("Berserk, Vol. 3"), "berserk");
  EXPECT_EQ(series_of("Mort: Part II"), "mort");
  EXPECT_EQ(series_of("Henry IV"), "henry");
  for (const char* title : {"Dune", "1984", "Catch-22", "The Hours", "I", "Slaughterhouse-Five",
                            "War and Peace (abridged)"}) {
    EXPECT_EQ(series_of(title), "") << title;
  }
}

TEST(Series, NextVolumeRequiresSameSeriesAndAuthor) {
  const auto next = [](const std::string& title, const std::string& other,
                       const std::string& author = "A") {
    return is_next_volume({"1", title, {"A"}, {}, ""}, {"2", other, {author}, {}, ""});
  };
  EXPECT_TRUE(next("Caliban's War (The Expanse, #2)", "Leviathan Wakes (The Expanse Book 1)"));
  EXPECT_TRUE(next("Berserk, Vol. 10", "Berserk 9"));
  EXPECT_TRUE(next("Faust, Part II", "Faust, Part I"));
  EXPECT_TRUE(next("Saga, Volume IX", "Saga, Volume VIII"));
  EXPECT_TRUE(next("Reaper Man (Discworld, #11; Death, #2)", "Mort (Death, #1; Discworld, #4)"));
  EXPECT_TRUE(next("Calm (Tides, #4)", "Box (Tides, #1-3)"));
  EXPECT_TRUE(next("Calm (Tides, #4)", "Interlude (Tides, #3.5)"));
  EXPECT_FALSE(next("Berserk 3", "Berserk 1"));
  EXPECT_FALSE(next("Berserk 1", "Berserk 2"));
  EXPECT_FALSE(next("Berserk 2", "Saga 1"));
  EXPECT_FALSE(next("Berserk 2", "Berserk 1", "B"));
  EXPECT_FALSE(next("Henry V", "Henry IV")) << "regnal numbers are not volume numbers";
  EXPECT_FALSE(next("Dune Messiah", "Dune"));
}

TEST(Series, MatchesBySeriesNameOrByAuthorAndTitlePrefix) {
  const Book stone{"1", "Harry Potter and the Philosopher's Stone", {"J. K. Rowling"}, {}, ""};
  const Book chamber{"2", "Harry Potter and the Chamber of Secrets", {"J. K. Rowling"}, {}, ""};
  const Book parody{"3", "Harry Potter and the Chamber Pot", {"Somebody"}, {}, ""};
  EXPECT_TRUE(same_series(stone, chamber));
  EXPECT_FALSE(same_series(stone, parody));
  EXPECT_TRUE(
      same_series({"4", "Saga, Vol. 1", {"A"}, {}, ""}, {"5", "Saga, Vol. 2", {"B"}, {}, ""}));
}

TEST(Diversity, SimilarityWeightsAuthorAndSubjectsEqually) {
  const Book a{"a", "A", {"X"}, {"sea", "war"}, ""};
  EXPECT_DOUBLE_EQ(metadata_similarity(a, {"b", "B", {"X"}, {"War", "Sea"}, ""}), 1);
  EXPECT_DOUBLE_EQ(metadata_similarity(a, {"b", "B", {"Y"}, {"war", "love"}, ""}), 0.5 / 3);
  EXPECT_DOUBLE_EQ(metadata_similarity(a, {"b", "B", {"Y"}, {}, ""}), 0);
}

TEST(Diversity, PrefersDissimilarBookAtLowRelevanceWeight) {
  const Book first{"a", "A", {"X"}, {"sea"}, ""};
  const Book again{"b", "B", {"Y"}, {"sea"}, ""};
  const Book other{"c", "C", {"Z"}, {"love"}, ""};
  const std::vector<Scored> candidates = {{&first, 1}, {&again, 0.9}, {&other, 0.8}};
  DiversityConfig config{.relevance = 0.5};
  EXPECT_EQ(choose_diverse(candidates, 2, config), (std::vector<size_t>{0, 2}));
  config.relevance = 1;
  EXPECT_EQ(choose_diverse(candidates, 2, config), (std::vector<size_t>{0, 1}));
}

RC_GTEST_PROP(Diversity, RespectsAuthorAndSeriesLimits, ()) {
  std::vector<Book> books;
  const int number = *rc::gen::inRange(0, 40);
  books.reserve(number);
  for (int i = 0; i < number; ++i) {
    books.push_back({std::to_string(i),
                     "Saga " + std::to_string(*rc::gen::inRange(0, 5)) + ", Vol. 1",
                     {std::to_string(*rc::gen::inRange(0, 6))},
                     {std::to_string(*rc::gen::inRange(0, 3))},
                     ""});
  }
  std::vector<Scored> candidates;
  candidates.reserve(books.size());
  for (const Book& book : books) candidates.push_back({&book, *rc::gen::inRange(0, 100) / 100.0});
  const auto limit = *rc::gen::inRange<size_t>(1, 21);
  const DiversityConfig config;
  const auto chosen = choose_diverse(candidates, limit, config);
  RC_ASSERT(chosen.size() <= limit);
  RC_ASSERT(std::set<size_t>(chosen.begin(), chosen.end()).size() == chosen.size());
  const size_t author_max = (limit + 3) / 4;
  const size_t series_max = (limit + 4) / 5;
  std::map<std::string, size_t> authors, series;
  for (const size_t index : chosen) {
    RC_ASSERT(++authors[books[index].authors[0]] <= author_max);
    RC_ASSERT(++series[series_of(books[index].title)] <= series_max);
  }
  // The top-scoring candidate is always selected first.
  if (!chosen.empty()) {
    for (const Scored& candidate : candidates) {
      RC_ASSERT(candidate.score <= candidates[chosen[0]].score);
    }
  }
}

TEST(Diversity, FillsEmptyPlacesWithOtherWorksOfOneAuthor) {
  const Book first{"a", "Ebb", {"Mara Lind"}}, copy{"b", "Ebb", {"Mara Lind"}};
  const Book second{"c", "Flow", {"Mara Lind"}}, other{"d", "Reefs", {"Ivo Brandt"}};
  const std::vector<Scored> candidates = {{&first, 1}, {&copy, 0.9}, {&second, 0.8}, {&other, 0.1}};
  EXPECT_EQ(choose_diverse(candidates, 2, {.fill = true}), (std::vector<size_t>{0, 3}));
  EXPECT_EQ(choose_diverse(candidates, 4, {.fill = true}), (std::vector<size_t>{0, 3, 2}));
}

}  // namespace
}  // namespace bookstore::suggestions
