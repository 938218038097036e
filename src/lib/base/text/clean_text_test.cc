#include "base/text/clean_text.h"

#include <gtest/gtest.h>

namespace bookstore::base {
namespace {

TEST(CleanText, CollapsesAndTrimsWhitespace) {
  EXPECT_EQ(clean_text("  Mara\u00a0Lind\t"), "Mara Lind");
  EXPECT_EQ(clean_text("Quay 7\r\n2nd floor"), "Quay 7 2nd floor");
  EXPECT_EQ(clean_text("\u3000東京都\u3000港区"), "東京都 港区");
  EXPECT_EQ(clean_text("\u00a0 \u2009"), "");
}

TEST(CleanText, RemovesInvisibleCharacters) {
  EXPECT_EQ(clean_text("\ufeffAda\u200b Reader\u200e"), "Ada Reader");
  EXPECT_EQ(clean_text("Donau\u00addampf"), "Donaudampf");
}

TEST(CleanText, KeepsJoinersOnlyBetweenCharacters) {
  const std::string_view persian = "می\u200cخواهم";
  EXPECT_EQ(clean_text(persian), persian);
  const std::string_view family = "👩\u200d👧";
  EXPECT_EQ(clean_text(family), family);
  EXPECT_EQ(clean_text("\u200dKim\u200c"), "Kim");
  EXPECT_EQ(clean_text("Kim\u200c \u200dLee"), "Kim Lee");
}

TEST(CleanText, PreservesControlCharactersAndInvalidUtf8) {
  EXPECT_EQ(clean_text("a\x01"), "a\x01");
  EXPECT_EQ(clean_text("\xff\xc2"), "\xff\xc2");
}

TEST(CleanCode, MapsNonAsciiDigitsToAscii) {
  EXPECT_EQ(clean_code("４２４２"), "4242");
  EXPECT_EQ(clean_code("٤٢٤٢ ۴۲۴۲ ४२४२"), "4242 4242 4242");
  EXPECT_EQ(clean_code("\u200b42\u200d42 "), "4242");
}

TEST(CleanCode, MapsDashesAndFullWidthPunctuationToAscii) {
  EXPECT_EQ(clean_code("978–0–7432"), "978-0-7432");
  EXPECT_EQ(clean_code("１００ー０００１"), "100-0001");
  EXPECT_EQ(clean_code("mara＠example。org"), "mara@example.org");
}

// A field may be normalised more than once while a request is processed.
TEST(CleanText, IsIdempotent) {
  for (const std::string_view text :
       {" \u200b a \u200d\u200d b\u00a0", "x\u200d \u200cy", "１ー２ \xff", "\u200c\u200d"}) {
    EXPECT_EQ(clean_text(clean_text(text)), clean_text(text));
    EXPECT_EQ(clean_code(clean_code(text)), clean_code(text));
  }
}

TEST(CleanText, OverlongEncodingsAreLeftUnchanged) {
  EXPECT_EQ(clean_text("x\xE0\x80\xA0y"), "x\xE0\x80\xA0y");      // Overlong U+0020.
  EXPECT_EQ(clean_code("\xF0\x8F\xBC\x91"), "\xF0\x8F\xBC\x91");  // Overlong U+FF11.
}

}  // namespace
}  // namespace bookstore::base
