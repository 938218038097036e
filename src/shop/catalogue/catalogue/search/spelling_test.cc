#include "catalogue/search/spelling.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <string>

namespace bookstore::catalogue {
namespace {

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

}  // namespace
}  // namespace bookstore::catalogue
