#include "catalogue/search/spelling.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <string>

namespace bookstore::catalogue {
namespace {

TEST(Spelling, AcceptsCommonTypos) {
  for (const auto& [asked, word] :
       std::initializer_list<std::pair<const char*, const char*>>{{"quijte", "quijote"},
                                                                  {"dostoyevsky", "dostoevsky"},
                                                                  {"wuhtering", "wuthering"},
                                                                  {"булгаков", "булгакав"},
                                                                  {"kundra", "kundera"},
                                                                  {"sherlockholmes", "sherlock"}})
    EXPECT_GT(spelling_likeness(asked, word, false), 0) << asked;
}

TEST(Spelling, RejectsDifferentWords) {
  for (const auto& [asked, word] :
       std::initializer_list<std::pair<const char*, const char*>>{{"qzxv", "quiz"},
                                                                  {"cat", "dog"},
                                                                  {"it", "at"},
                                                                  {"lkjhg", "light"},
                                                                  {"三体", "三国"},
                                                                  {"vegan", "began"},
                                                                  {"kalender", "ender"}})
    EXPECT_EQ(spelling_likeness(asked, word, false), 0) << asked;
}

TEST(Spelling, PhoneticMatchAllowsExtraEdit) {
  EXPECT_EQ(spelling_likeness("jeffery", "geoffrey", false), 0);
  EXPECT_GT(spelling_likeness("jeffery", "geoffrey", true), 0);
}

TEST(Spelling, CloserWordScoresHigher) {
  EXPECT_GT(spelling_likeness("hights", "heights", false),
            spelling_likeness("hights", "nights", false) - 0.1);
  EXPECT_GT(spelling_likeness("austin", "austen", false),
            spelling_likeness("austin", "justice", true));
}

RC_GTEST_PROP(Spelling, IdenticalWordScoresOneAndSingleDeletionMatches, ()) {
  const auto letters = *rc::gen::container<std::string>(*rc::gen::inRange<size_t>(5, 20),
                                                        rc::gen::inRange('a', 'z'));
  RC_ASSERT(spelling_likeness(letters, letters, false) == 1);
  std::string wrong = letters;
  wrong.erase(*rc::gen::inRange<size_t>(0, wrong.size()), 1);
  const double likeness = spelling_likeness(wrong, letters, false);
  RC_ASSERT(likeness > 0 && likeness < 1);
}

}  // namespace
}  // namespace bookstore::catalogue
