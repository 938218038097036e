#include "catalogue/search/number_words.h"

#include <gtest/gtest.h>

namespace bookstore::catalogue {
namespace {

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
