#include "suggestions/ranking/overlap.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "absl/strings/str_join.h"

namespace bookstore::suggestions {
namespace {

bool same(const std::string& a, const std::string& b, const std::string& author = "Ann Author",
          const std::string& other_author = "Ann Author") {
  const Work one = work_of({"1", a, {author}, {}, ""}),
             two = work_of({"2", b, {other_author}, {}, ""});
  EXPECT_EQ(overlaps(one, two), overlaps(two, one)) << a << " / " << b;
  return overlaps(one, two);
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
           {"1984", "Nineteen Eighty-Four"},
           {"The Ultimate Hitchhiker's Guide to the Galaxy",
            "The Hitchhiker's Guide to the Galaxy (Hitchhiker's Guide, #1)"},
           {"The Hobbit", "The Annotated Hobbit"},
           {"Berserk, Vol. 1", "Berserk Deluxe Edition, Vol. 1"},
           {"Berserk, Vol. 1", "Berserk Deluxe Volume 1"},
           {"Introduction to Algorithms", "Introduction to Algorithms, 4th Edition"},
           {"Das Parfum", "Le Parfum"}})
    EXPECT_TRUE(same(a, b)) << a << " / " << b;
}

TEST(Edition, VolumesOfSeriesAreDifferentWorks) {
  for (const auto& [a, b] : std::initializer_list<std::pair<const char*, const char*>>{
           {"Berserk 3", "Berserk 4"},
           {"Berserk, Vol. 1", "Berserk Deluxe Edition, Vol. 2"},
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

TEST(Edition, SetMatchesTheBooksThatItMayContain) {
  for (const auto& [set, book] : std::initializer_list<std::pair<const char*, const char*>>{
           {"The Tides Boxset (Tides, #1-3)", "Surge (The Tides, #3)"},
           {"Tides (Tides #1 – 3)", "Ebb (Book Two of the Tides)"},
           {"Tides, Books 1-3", "Tides, Vol. 2: Ebb"},
           {"Early Tides (Tides, #1-3)", "Later Tides (Tides, #3-5)"},
           {"Discworld Set (Discworld, #1-5)", "Mort (Death, #1; Discworld, #4)"},
           {"Harry Potter Boxset (Harry Potter, #1-7)", "Harry Potter and the Goblet of Fire"},
           {"Animal Farm / 1984", "1984"},
           {"The Iliad & The Odyssey", "The Odyssey"},
           {"The Lottery and Other Stories", "The Lottery"},
           {"The Great Dune Trilogy", "Children of Dune (Dune Chronicles, #3)"},
           {"Earthsea (Boxed Set)", "The Farthest Shore"},
           {"Three Novels: Molloy, Malone Dies, The Unnamable", "Malone Dies"},
           {"The Complete Sherlock Holmes", "A Study in Scarlet"},
           {"Collected Works", "Surge (Tides, #3)"}})
    EXPECT_TRUE(same(set, book)) << set << " / " << book;
}

TEST(Edition, SetDoesNotMatchOtherBooks) {
  for (const auto& [a, b] : std::initializer_list<std::pair<const char*, const char*>>{
           {"The Tides Boxset (Tides, #1-3)", "Tides Return (Tides, #4)"},
           {"The Tides Boxset (Tides, #1-3)", "Alone"},
           {"The Tides Trilogy", "Spark (Embers Trilogy, #1)"},
           {"Ebb: Book Two of the Tides Trilogy", "Alone"},
           {"The Complete Guide to Bees", "Wasps"},
           {"Shopaholic & Baby (Shopaholic, #5)", "Shopaholic (Shopaholic, #1)"},
           {"Foundation and Empire (Foundation, #2)", "Foundation (Foundation, #1)"},
           {"Harry Potter and the Goblet of Fire", "Harry Potter and the Deathly Hallows"},
           {"Heart-Shaped Box", "Horns"}})
    EXPECT_FALSE(same(a, b)) << a << " / " << b;
  EXPECT_FALSE(same("Complete Works", "The Spire", "William Shakespeare", "William Golding"));
  EXPECT_FALSE(same("Collected Poems", "Beowulf", "Anonymous", "Anonymous"));
}

RC_GTEST_PROP(Edition, ComparisonIsSymmetricForAnyTitles, ()) {
  const auto titles = rc::gen::container<std::vector<std::string>>(
      rc::gen::element<std::string>("(", ")", " ", "#", "1", "3", "-", ".", "/", ":", ";", "the ",
                                    "book ", "of ", "complete ", "box set", "Dune", "\xff"));
  const auto title = [&] { return absl::StrJoin(*titles, ""); };
  const Work a = work_of({"1", title(), {"Ann Author"}, {}, ""});
  const Work b = work_of({"2", title(), {"Ann Author"}, {}, ""});
  RC_ASSERT(overlaps(a, b) == overlaps(b, a));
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

TEST(Edition, OffersOfOneWorkOverlapWhateverTheirTitles) {
  const Work fresh = work_of({.title = "Tides", .work_id = "tides"});
  EXPECT_TRUE(overlaps(fresh, work_of({.title = "Signed copy", .work_id = "tides"})));
  EXPECT_FALSE(overlaps(fresh, work_of({.title = "Signed copy"})));
}

TEST(Edition, SeriesFieldsDistinguishAndOrderVolumes) {
  const Book first{
      .title = "Charts", .authors = {"Mara Lind"}, .series = "The Charts", .volume = "1"};
  Book second = first;
  second.volume = "2";
  EXPECT_FALSE(overlaps(work_of(first), work_of(second)));
  EXPECT_TRUE(is_next_volume(second, first));
  EXPECT_TRUE(is_next_volume({.title = "Reefs (Charts, #3)", .authors = {"Mara Lind"}}, second));
}

}  // namespace
}  // namespace bookstore::suggestions
