#include "catalogue/search/text_match.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <cmath>
#include <string>

namespace bookstore::catalogue {
namespace {

constexpr int64_t kBooks = 10'000;
constexpr int64_t kCandidatesMax = 1'000;

QueryTerm word(const std::string& text, int64_t books, bool stop = false) {
  return {text, stop, {{text, books, 1}}};
}
TextMatch plan(const std::vector<QueryTerm>& terms) {
  return plan_text_match(terms, kBooks, kCandidatesMax);
}

TEST(TextMatch, RareTermsSelectCandidatesAndAllTermsAreScored) {
  const TextMatch match = plan({word("love", 4'000), word("whale", 20), word("sea", 500)});
  EXPECT_EQ(match.candidates, "('whale') | ('sea')");
  EXPECT_EQ(match.term_queries, (std::vector<std::string>{"'love'", "'whale'", "'sea'"}));
  EXPECT_GT(match.weights[1], match.weights[2]);
  EXPECT_GT(match.weights[2], match.weights[0]);
}

TEST(TextMatch, RequiresAllTermsIfAllAreCommon) {
  const TextMatch match = plan({word("love", 1'900), word("in", 7'000), word("war", 1'500)});
  EXPECT_EQ(match.candidates, "('war') & ('love')") << "the very common term is not required";
  EXPECT_EQ(match.any_term, "('war') | ('love') | ('in')");
  EXPECT_EQ(match.rarest_term, "('war')");
  EXPECT_EQ(plan({word("in", 7'000)}).candidates, "('in')");
}

TEST(TextMatch, KeepsStopWordsOnlyWithoutOtherTerms) {
  EXPECT_EQ(plan({word("the", 9'000, true), word("prince", 7)}).term_queries,
            std::vector<std::string>{"'prince' | '@prince'"});
  EXPECT_EQ(plan({word("it", 9'000, true)}).term_queries, std::vector<std::string>{"'it' | '@it'"});
  EXPECT_EQ(plan({}).candidates, "");
}

TEST(TextMatch, CombinesStemsAndBestCorrectionsIntoOneTerm) {
  const TextMatch match =
      plan({{"running", false, {{"running", 5, 1}, {"run", 50, 1}}},
            {"whael", false, {{"whale", 20, 0.5}, {"whales", 10, 0.45}, {"while", 900, 0.3}}}});
  EXPECT_EQ(match.term_queries,
            (std::vector<std::string>{"'running' | 'run'", "'whale' | 'whales'"}));
  EXPECT_EQ(match.candidates, "('whale' | 'whales') | ('running' | 'run')");
}

TEST(TextMatch, CorrectedTermWeightIsScaledBySimilarity) {
  const TextMatch exact = plan({word("whale", 20), word("sea", 20)});
  const TextMatch corrected = plan({{"whael", false, {{"whale", 20, 0.5}}}, word("sea", 20)});
  EXPECT_DOUBLE_EQ(exact.weights[0], 0.5);
  EXPECT_DOUBLE_EQ(corrected.weights[0], 0.25);
  EXPECT_DOUBLE_EQ(corrected.weights[1], 0.5);
}

TEST(TextMatch, EscapesQuotesAndBackslashes) {
  EXPECT_EQ(plan({word("o'brien\\", 1)}).candidates, "('o''brien\\\\') | '@o''brien\\\\'");
}

TEST(TextMatch, CommonSurnameGetsSeparateLookup) {
  EXPECT_EQ(plan({word("bishop", 20)}).author, "'@bishop'");
  EXPECT_EQ(plan({word("bishop", 20)}).surname, "") << "all books with a rare term are candidates";
  EXPECT_EQ(plan({word("bishop", 4'000)}).surname, "'@bishop'");
}

TEST(TextMatch, AuthorQueryRequiresAllTermsInAuthorField) {
  EXPECT_EQ(plan({word("elizabeth", 30), word("bishop", 20)}).author,
            "('elizabeth':B) & ('bishop':B)");
}

TEST(SubstitutionMatch, ReplacesOneTermAndRequiresAllInTitleOrAuthors) {
  const std::vector<QueryTerm> terms = {word("sylvia", 9), word("plate", 40)};
  const std::vector<std::vector<Expansion>> alternatives = {{}, {{"plath", 5, 0.8}}};
  const TextMatch match = plan_substitution_match(terms, alternatives, kBooks);
  EXPECT_EQ(match.candidates, "(('sylvia':A) & ('plath':A)) | (('sylvia':B) & ('plath':B))");
  EXPECT_EQ(match.author, "(('sylvia':B) & ('plath':B))");
  EXPECT_EQ(match.term_queries,
            (std::vector<std::string>{"'sylvia'", "'plate'", "('plath') & !('plate')"}));
  EXPECT_DOUBLE_EQ(match.weights[2], 0.8 * match.weights[1]);
}

TEST(SubstitutionMatch, IsEmptyForSingleTermLongQueryOrNoAlternatives) {
  const std::vector<Expansion> other = {{"plath", 5, 0.8}};
  EXPECT_EQ(plan_substitution_match({{word("plate", 40)}}, {{other}}, kBooks).candidates, "");
  const std::vector<QueryTerm> long_query(kNameTermsMax + 1, word("plate", 40));
  const std::vector<std::vector<Expansion>> alternatives(long_query.size(), other);
  EXPECT_EQ(plan_substitution_match(long_query, alternatives, kBooks).candidates, "");
  const std::vector<QueryTerm> terms = {word("sylvia", 9), word("plate", 40)};
  EXPECT_EQ(
      plan_substitution_match(terms, std::vector<std::vector<Expansion>>(2), kBooks).candidates,
      "");
}

RC_GTEST_PROP(TextMatch, RareTermsNeverExceedCandidateLimit, ()) {
  std::vector<QueryTerm> terms;
  const int count = *rc::gen::inRange(1, 8);
  int64_t rarest = kBooks;
  for (int i = 0; i < count; ++i) {
    const int64_t books = *rc::gen::inRange<int64_t>(0, kBooks);
    rarest = std::min(rarest, books);
    terms.push_back(word("w" + std::to_string(i), books));
  }
  const TextMatch match = plan(terms);
  RC_ASSERT(match.weights.size() == match.term_queries.size());
  double total_weight = 0;
  for (const double weight : match.weights) {
    RC_ASSERT(weight > 0);
    total_weight += weight;
  }
  RC_ASSERT(std::abs(total_weight - 1) < 1e-9);
  if (rarest > kCandidatesMax) return;  // All terms are required in this case.
  int64_t books = 0;
  for (const QueryTerm& each : terms)
    if (match.candidates.find("'" + each.text + "'") != std::string::npos)
      books += each.expansions[0].document_frequency;
  RC_ASSERT(books <= kCandidatesMax);
}

TEST(Spelling, AcceptsCommonTypos) {
  for (const auto& [typed, word] :
       std::initializer_list<std::pair<const char*, const char*>>{{"quijte", "quijote"},
                                                                  {"dostoyevsky", "dostoevsky"},
                                                                  {"wuhtering", "wuthering"},
                                                                  {"булгаков", "булгакав"},
                                                                  {"kundra", "kundera"},
                                                                  {"sherlockholmes", "sherlock"}})
    EXPECT_GT(spelling_similarity(typed, word, false), 0) << typed;
}

TEST(Spelling, RejectsDifferentWords) {
  for (const auto& [typed, word] :
       std::initializer_list<std::pair<const char*, const char*>>{{"qzxv", "quiz"},
                                                                  {"cat", "dog"},
                                                                  {"it", "at"},
                                                                  {"lkjhg", "light"},
                                                                  {"三体", "三国"},
                                                                  {"vegan", "began"},
                                                                  {"kalender", "ender"}})
    EXPECT_EQ(spelling_similarity(typed, word, false), 0) << typed;
}

TEST(Spelling, PhoneticMatchAllowsExtraEdit) {
  EXPECT_EQ(spelling_similarity("jeffery", "geoffrey", false), 0);
  EXPECT_GT(spelling_similarity("jeffery", "geoffrey", true), 0);
}

TEST(Spelling, CloserWordScoresHigher) {
  EXPECT_GT(spelling_similarity("hights", "heights", false),
            spelling_similarity("hights", "nights", false) - 0.1);
  EXPECT_GT(spelling_similarity("austin", "austen", false),
            spelling_similarity("austin", "justice", true));
}

RC_GTEST_PROP(Spelling, IdenticalWordScoresOneAndSingleDeletionMatches, ()) {
  const auto letters = *rc::gen::container<std::string>(*rc::gen::inRange<size_t>(5, 20),
                                                        rc::gen::inRange('a', 'z'));
  RC_ASSERT(spelling_similarity(letters, letters, false) == 1);
  std::string misspelled = letters;
  misspelled.erase(*rc::gen::inRange<size_t>(0, misspelled.size()), 1);
  const double similarity = spelling_similarity(misspelled, letters, false);
  RC_ASSERT(similarity > 0 && similarity < 1);
}

TEST(NumberWords, SpellsNumbersAsInTitles) {
  EXPECT_EQ(spell_numbers("1984"), "nineteen eighty four");
  EXPECT_EQ(spell_numbers("1905"), "nineteen hundred five");
  EXPECT_EQ(spell_numbers("20000 leagues"), "twenty thousand leagues");
  EXPECT_EQ(spell_numbers("the 39 steps"), "the thirty nine steps");
  EXPECT_EQ(spell_numbers("2001"), "two thousand one");
  EXPECT_EQ(spell_numbers("999999"), "nine hundred ninety nine thousand nine hundred ninety nine");
}

TEST(NumberWords, ReturnsEmptyWithoutSupportedNumber) {
  for (const char* query : {"", " ", "dune", "0", "000", "1234567", "c3po", "20,000", "-5"})
    EXPECT_EQ(spell_numbers(query), "") << query;
}

}  // namespace
}  // namespace bookstore::catalogue
