#include "suggestions/ranking/edition.h"

#include <gtest/gtest.h>

namespace bookstore::suggestions {
namespace {

bool same(const std::string& a, const std::string& b, const std::string& author = "Ann Author",
          const std::string& other_author = "Ann Author") {
  const Work one = work_of({"1", a, {author}, {}, ""}),
             two = work_of({"2", b, {other_author}, {}, ""});
  EXPECT_EQ(same_work(one, two), same_work(two, one)) << a << " / " << b;
  return same_work(one, two);
}

TEST(Edition, EditionsOfOneTitleAreSameWork) {
  for (const auto& [a, b] : std::initializer_list<std::pair<const char*, const char*>>{
           {"Watership Down", "Watership Down"},
           {"Watership Down", "Watership Down: 50th Anniversary Edition"},
           {"Watership Down", "Watership Down (Deluxe Hardcover)"},
           {"Watership Down", "WATERSHIP DOWN Illustrated Edition"},
           {"Frankenstein", "Frankenstein; or, The Modern Prometheus"},
           {"Frankenstein", "Frankenstein, or The Modern Prometheus (Penguin Classics)"},
           {"Piranesi", "Piranesi: A Novel"},
           {"The Master and Margarita", "Master and Margarita"},
           {"Les Misérables", "Les Miserables"},
           {"Leviathan Wakes", "Leviathan Wakes (The Expanse, #1)"},
           {"Catch-22", "Catch 22"},
           {"Introduction to Algorithms", "Introduction to Algorithms, 4th Edition"},
           {"Das Parfum", "Le Parfum"}})
    EXPECT_TRUE(same(a, b)) << a << " / " << b;
}

TEST(Edition, VolumesOfSeriesAreDifferentWorks) {
  for (const auto& [a, b] : std::initializer_list<std::pair<const char*, const char*>>{
           {"Berserk 3", "Berserk 4"},
           {"Berserk, Vol. 1", "Berserk, Vol. 2"},
           {"Berserk (Volume 1)", "Berserk (Volume 2)"},
           {"Berserk: Volume 1", "Berserk: Volume 2"},
           {"Berserk", "Berserk: Volume 2"},
           {"Leviathan Wakes (The Expanse, #1)", "Caliban's War (The Expanse, #2)"},
           {"Maus: My Father Bleeds History", "Maus: And Here My Troubles Began"},
           {"Dune", "Dune Messiah"},
           {"Rabbit, Run", "Rabbit Redux"},
           {"1984", "1Q84"}})
    EXPECT_FALSE(same(a, b)) << a << " / " << b;
}

TEST(Edition, SameTitleByDifferentAuthorsIsDifferentWork) {
  EXPECT_FALSE(same("Possession", "Possession", "A. S. Byatt", "Nicole Maggi"));
  EXPECT_TRUE(same("Possession", "Possession", "A. S. Byatt", "Byatt, A.S."));
}

TEST(Edition, HandlesMalformedAndNonLatinTitles) {
  for (const char* title :
       {"", "()", "(", ")(", ":", "The", "A Novel", "Edition", "三体", "\xff", "[["})
    EXPECT_TRUE(!same(title, "Dune")) << title;
  EXPECT_TRUE(same("三体", "三体 (Deluxe Edition)"));
}

}  // namespace
}  // namespace bookstore::suggestions
