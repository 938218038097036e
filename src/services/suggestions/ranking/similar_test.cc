#include "suggestions/ranking/similar.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "suggestions/ranking/audience.h"

namespace bookstore::suggestions {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;
using Subjects = std::vector<std::string>;

Book titled(const std::string& title, std::vector<std::string> authors, Subjects subjects = {},
            bool described = false) {
  return {title, title, std::move(authors), std::move(subjects), "", described};
}

// Makes every book an in-stock candidate with the same similarity to `anchor`.
std::vector<Candidate> near_to(const Book& anchor, const std::vector<Book>& books, double cosine) {
  std::vector<Candidate> candidates;
  candidates.reserve(books.size());
  for (const Book& book : books) candidates.push_back({book, 1, {{anchor.id, cosine}}});
  return candidates;
}

std::vector<std::string> offered(const Book& anchor, const std::vector<Candidate>& candidates) {
  std::vector<std::string> titles;
  for (const Suggestion& one : rank_similar(anchor, candidates, 20, kDefaultUnrelatedCosine))
    titles.push_back(one.book.title);
  return titles;
}

std::vector<std::string> offered(const Book& anchor, const std::vector<Book>& books,
                                 double cosine) {
  return offered(anchor, near_to(anchor, books, cosine));
}

TEST(Classification, DerivesAudienceFromTagsAndHeadings) {
  for (const auto& [subject, audience] : std::initializer_list<std::pair<const char*, Audience>>{
           {"children", Audience::kChildren},
           {"Children’s Books", Audience::kChildren},
           {"JUVENILE FICTION / Animals / Bears", Audience::kChildren},
           {"Rabbits -- Juvenile fiction", Audience::kChildren},
           {"Kinderbücher", Audience::kChildren},
           {"young-adult", Audience::kYoungAdult},
           {"YOUNG ADULT FICTION / Dystopian", Audience::kYoungAdult},
           {"Fiction > Erotica", Audience::kMature},
           {"children of immigrants", Audience::kGeneral},
           {"juvenile delinquency", Audience::kGeneral},
           {" / ", Audience::kUnknown}})
    EXPECT_EQ(classify({subject}).audience, audience) << subject;
}

TEST(Classification, FictionTakesPrecedenceOverTopicsButNotOverNonFiction) {
  EXPECT_EQ(classify({"politics", "science fiction"}).form, Form::kFiction);
  EXPECT_EQ(classify({"politics", "Roman history"}).form, Form::kNonFiction);
  EXPECT_EQ(classify({"Non-Fiction", "crime"}).form, Form::kNonFiction);
  EXPECT_EQ(classify({"sea"}).form, Form::kUnknown);
}

TEST(Classification, TopicsAreNormalisedAndOmitBroadSubjects) {
  EXPECT_THAT(
      classify({"FICTION / Science Fiction / General", "science-fiction", "Classics", "C++", "C"})
          .topics,
      ElementsAre("c", "c++", "science fiction"));
}

TEST(SimilarBooks, EmbeddingIsEvidenceOnlyIfBothBooksHaveDescriptions) {
  const std::vector<Book> books = {titled("Described", {"B"}, {}, true), titled("Bare", {"C"})};
  EXPECT_THAT(offered(titled("Page", {"A"}), books, 0.9), IsEmpty());
  EXPECT_THAT(offered(titled("Page", {"A"}, {}, true), books, 0.6), ElementsAre("Described"));
  EXPECT_THAT(offered(titled("Page", {"A"}, {}, true), books, 0.4), IsEmpty());
}

TEST(SimilarBooks, CosineCountsRelativeToUnrelatedCosineOfModel) {
  struct Case {
    double cosine, unrelated_cosine;
    size_t related;
  };
  const Book page = titled("Page", {"A"}, {}, true);
  for (const auto& [cosine, unrelated_cosine, related] : {Case{0.51, kDefaultUnrelatedCosine, 1},
                                                          {0.49, kDefaultUnrelatedCosine, 0},
                                                          {0.87, 0.8, 1},
                                                          {0.85, 0.8, 0},
                                                          {1.000001, 1, 0}}) {
    auto candidates = near_to(page, {titled("Other", {"B"}, {}, true)}, cosine);
    EXPECT_EQ(rank_similar(page, candidates, 20, unrelated_cosine).size(), related) << cosine;
    drop_unrelated({{page}}, candidates, unrelated_cosine);
    EXPECT_EQ(candidates.size(), related) << cosine;
  }
}

TEST(SimilarBooks, BroadSubjectOrTopicOfAnotherFormIsNotEnough) {
  EXPECT_THAT(offered(titled("1984", {"Orwell"}, {"classic", "dystopia", "politics"}),
                      {titled("Mein Kampf", {"Hitler"}, {"politics", "autobiography"}),
                       titled("Emma", {"Austen"}, {"classic"}),
                       titled("We", {"Zamyatin"}, {"Dystopia", "science fiction"})},
                      0.6),
              ElementsAre("We"));
}

TEST(SimilarBooks, TranslatorsAndPlaceholdersAreNotSharedAuthors) {
  EXPECT_THAT(offered(titled("Page", {"Author", "Translator"}),
                      {titled("Translated", {"Other", "Translator"}), titled("Own", {"Translator"}),
                       titled("Second", {"Author", "Illustrator"})},
                      0.5),
              ElementsAre("Second"));
  EXPECT_THAT(offered(titled("Beowulf", {"Anonymous"}), {titled("Diary", {"Anonymous"})}, 0.5),
              IsEmpty());
}

TEST(SimilarBooks, NextVolumeComesFirstAndSetOfTheBookIsOmitted) {
  const Book page = titled("Ebb (Tides, #2)", {"Ann"});
  const auto list = rank_similar(
      page,
      near_to(page,
              {titled("Alone", {"Ann"}), titled("Box (Tides, #1-3)", {"Ann"}),
               titled("Calm (Tides, #5)", {"Ann"}), titled("Surge (Tides, #3)", {"Ann"})},
              0.5),
      20, kDefaultUnrelatedCosine);
  std::vector<std::string> reasons;
  reasons.reserve(list.size());
  for (const Suggestion& one : list)
    reasons.push_back(one.book.id + ": " + format_reason(one.reason));
  EXPECT_THAT(reasons, ElementsAre("Surge (Tides, #3): the next volume after Ebb (Tides, #2)",
                                   "Calm (Tides, #5): by Ann, like Ebb (Tides, #2)",
                                   "Alone: by Ann, like Ebb (Tides, #2)"));
}

TEST(SimilarBooks, LaterVolumesAreOrderedByDistance) {
  const Book page = titled("Ebb (Tides, #1)", {"Ann"});
  // The diversity selection alone would prefer #5 to #4, which has the subject of #3.
  auto candidates = near_to(
      page,
      {titled("Last (Tides, #7)", {"Ann"}), titled("Calm (Tides, #5)", {"Ann"}),
       titled("Gale (Tides, #4)", {"Ann"}, {"sea"}), titled("Surge (Tides, #3)", {"Ann"}, {"sea"})},
      0.5);
  candidates[0].bought_with = {{page.id, 9, 0.5}};
  const auto list = rank_similar(page, candidates, 10, kDefaultUnrelatedCosine);
  ASSERT_EQ(list.size(), 4u);
  EXPECT_EQ(list[0].book.title, "Surge (Tides, #3)");
  EXPECT_EQ(list[1].book.title, "Gale (Tides, #4)");
  EXPECT_EQ(list[2].book.title, "Calm (Tides, #5)");
  EXPECT_GE(list[0].score, list[1].score);
}

TEST(SimilarBooks, SpacesAfterInitialsDoNotDistinguishAuthors) {
  const Book page = titled("Page", {"J.K. Rowling"});
  const auto list = rank_similar(
      page,
      near_to(page, {titled("Same", {"J. K. Rowling"}), titled("Other", {"J. Rowling"})}, 0.5), 20,
      kDefaultUnrelatedCosine);
  ASSERT_EQ(list.size(), 1u);
  EXPECT_EQ(format_reason(list[0].reason), "by J. K. Rowling, like Page");
}

TEST(SimilarBooks, AuthorAloneDoesNotLinkMatureBookToUnclassifiedOrChildrensBook) {
  const std::vector<Book> books = {titled("Red", {"A"}, {"erotica"}),
                                   titled("Hot (Tides, #2)", {"A"}, {"erotica"}),
                                   titled("Child", {"A"}, {"children"})};
  const Book bare = titled("Ebb (Tides, #1)", {"A"});
  EXPECT_THAT(offered(bare, books, 0.5), ElementsAre("Hot (Tides, #2)", "Child"));
  auto candidates = near_to(bare, books, 0.5);
  drop_unrelated({{bare}}, candidates, kDefaultUnrelatedCosine);
  EXPECT_EQ(candidates.size(), 2u);
  EXPECT_THAT(offered(titled("Page", {"A"}, {"erotica"}), books, 0.5),
              UnorderedElementsAre("Red", "Hot (Tides, #2)"));
}

TEST(SimilarBooks, KnownLanguagesMustBeEqualUnlessCustomersBoughtBoth) {
  const auto in = [](const std::string& language) {
    Book book = titled("Title " + language, {"Stanisław Lem"}, {"science fiction"}, true);
    book.language = language;
    return book;
  };
  Book anchor = in("en");
  anchor.id = anchor.title = "Solaris";
  auto candidates = near_to(anchor, {in("en"), in("pl"), in("")}, 0.9);
  EXPECT_THAT(offered(anchor, candidates), ElementsAre("Title ", "Title en"));
  std::vector<Candidate> for_cart = candidates;
  drop_unrelated({{anchor}}, for_cart, kDefaultUnrelatedCosine);
  EXPECT_EQ(for_cart.size(), 2u);
  candidates[1].bought_with = {{anchor.id, 5, 0.1}};
  EXPECT_EQ(offered(anchor, candidates).size(), 3u);
  anchor.language.clear();
  EXPECT_EQ(offered(anchor, {in("en"), in("pl")}, 0.9).size(), 2u);
}

TEST(SimilarBooks, AudiencesMustFit) {
  const std::vector<Book> books = {
      titled("Child", {"B"}, {"fantasy", "children"}), titled("Adult", {"C"}, {"fantasy"}),
      titled("Own adult", {"A"}, {"fantasy"}), titled("Own child", {"A"}, {"fantasy", "children"}),
      titled("Own erotica", {"A"}, {"fantasy", "erotica"})};
  EXPECT_THAT(offered(titled("Page", {"A"}, {"fantasy", "children"}), books, 0.9),
              UnorderedElementsAre("Child", "Own child"));
  EXPECT_THAT(offered(titled("Page", {"A"}, {"fantasy"}), books, 0.9),
              UnorderedElementsAre("Adult", "Own adult", "Own child"));
}

TEST(SimilarBooks, CoPurchaseSufficesExceptForEroticaWithChildrensBook) {
  const Book page = titled("Page", {"A"}, {"children"});
  auto candidates =
      near_to(page, {titled("Cooking", {"B"}, {"cookery"}), titled("Red", {"C"}, {"erotica"})}, 0);
  for (Candidate& candidate : candidates) candidate.bought_with = {{page.id, 7, 0.2}};
  EXPECT_THAT(offered(page, candidates), ElementsAre("Cooking"));
  drop_unrelated({{page}}, candidates, kDefaultUnrelatedCosine);
  ASSERT_EQ(candidates.size(), 1u);
  EXPECT_EQ(candidates[0].book.id, "Cooking");
}

TEST(SimilarBooks, CartKeepsOnlyRelatedCandidatesAndTheirRelatedAnchors) {
  const Book sea = titled("Sea", {"A"}, {"sailing"}), bread = titled("Bread", {"B"}, {"baking"});
  std::vector<Candidate> candidates = {
      {titled("Knots", {"C"}, {"sailing"}), 1, {{"Bread", 0.9}, {"Sea", 0.3}}},
      {titled("Sea of Bread", {"D"}), 1, {{"Bread", 0.9}, {"Sea", 0.9}}}};
  drop_unrelated({{sea}, {bread}}, candidates, kDefaultUnrelatedCosine);
  ASSERT_EQ(candidates.size(), 1u);
  EXPECT_THAT(candidates[0].similarities, ElementsAre(testing::Key("Sea")));
}

}  // namespace
}  // namespace bookstore::suggestions
