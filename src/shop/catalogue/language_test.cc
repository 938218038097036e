#include "catalogue/language.h"

#include <gtest/gtest.h>

namespace bookstore::catalogue {
namespace {

TEST(Language, NormalizesCommonSpellingsToOneCode) {
  for (const char* text :
       {"fr", "FR", " fra ", "fre", "French", "français", "Francais", "fr-CA", "fr_BE", "Français"})
    EXPECT_EQ(language_code(text), "fr") << text;
  for (const char* text : {"cs", "ces", "cze", "Czech", "Čeština", "čeština", "cestina"})
    EXPECT_EQ(language_code(text), "cs") << text;
  for (const char* text : {"el", "gre", "ell", "Greek", "Ελληνικά"})
    EXPECT_EQ(language_code(text), "el") << text;
  for (const char* text : {"zh-Hant", "chi", "zho", "Chinese", "中文"})
    EXPECT_EQ(language_code(text), "zh") << text;
}

TEST(Language, RecognizesTranslatedAndAlternativeNames) {
  for (const char* text : {"Niederländisch", "neerlandais", "hollandi", "Flemish", "dut"})
    EXPECT_EQ(language_code(text), "nl") << text;
  EXPECT_EQ(language_code("Tagalog"), "tl");
}

TEST(Language, KeepsThreeLetterCodeWithoutTwoLetterEquivalent) {
  EXPECT_EQ(language_code("grc"), "grc");
  EXPECT_EQ(language_code("MUL"), "mul");
  EXPECT_EQ(language_code("und"), "und");
}

TEST(Language, RejectsUnknownLanguages) {
  for (const char* text : {"", " ", "xx", "qqq", "e", "Klingonese", "en de", "|", "1"})
    EXPECT_EQ(language_code(text), std::nullopt) << text;
}

TEST(Language, NormalizationIsIdempotent) {
  for (const char* text : {"eng", "Norwegian", "Bokmål", "sr", "Српски", "haw", "Irish"}) {
    const auto code = language_code(text);
    ASSERT_TRUE(code) << text;
    EXPECT_EQ(language_code(*code), code) << text;
  }
}

}  // namespace
}  // namespace bookstore::catalogue
