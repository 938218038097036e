#include "catalogue/import/text_encoding.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace bookstore::catalogue {
namespace {

using namespace std::string_literals;

TEST(TextEncoding, Utf8IsUnchangedExceptForByteOrderMark) {
  EXPECT_EQ(decode_text("\xEF\xBB\xBFid,Žofie\n").text, "id,Žofie\n");
  EXPECT_EQ(decode_text("").text, "");
  EXPECT_TRUE(decode_text("id,日本\n").warning.empty());
}

TEST(TextEncoding, DecodesUtf16WithAndWithoutByteOrderMark) {
  const std::string little = "i\0d\0,\0\x7D\x01\xFC\0\x3D\xD8\xD6\xDC\n\0"s;  // "id,Žü📖"
  std::string big;
  for (size_t at = 0; at < little.size(); at += 2) big += {little[at + 1], little[at]};
  for (const std::string& bytes : {"\xFF\xFE" + little, little, "\xFE\xFF" + big, big}) {
    const DecodedText decoded = decode_text(bytes);
    EXPECT_EQ(decoded.text, "id,Žü📖\n");
    EXPECT_EQ(decoded.warning, "");
  }
}

TEST(TextEncoding, DecodesWindows1252WithWarning) {
  const DecodedText decoded = decode_text("Caf\xE9 M\xFCller, 12 \x80, \x93quoted\x94 \x9Eluna");
  EXPECT_EQ(decoded.text, "Café Müller, 12 €, “quoted” žluna");
  EXPECT_NE(decoded.warning.find("Windows-1252"), std::string::npos);
}

TEST(TextEncoding, MostlyValidUtf8IsUnchanged) {
  const std::string text = "Émile, Žofie, Müller, \xC3\x28 Gösta";
  EXPECT_EQ(decode_text(text).text, text);
}

TEST(TextEncoding, UndefinedWindows1252BytesBecomeControlCharacters) {
  EXPECT_EQ(decode_text("\x81\x8D\x8F\x90\x9D\x80").text, "\u0081\u008D\u008F\u0090\u009D€");
}

TEST(TextEncoding, UnpairedUtf16SurrogatesBecomeReplacementCharacters) {
  EXPECT_EQ(decode_text("\xFF\xFE\x3D\xD8x\0\xD6\xDCy\0\x3D\xD8"s).text, "\uFFFDx\uFFFDy\uFFFD");
}

TEST(TextEncoding, IncompleteUtf16UnitAtTheEndIsDropped) {
  EXPECT_EQ(decode_text("\xFF\xFEx\0y"s).text, "x");
}

TEST(TextEncoding, Utf8WithEncodedSurrogatesIsNotReadAsWindows1252) {
  const std::string text = "Émile \xED\xA0\xBD\xED\xB3\x96";
  EXPECT_EQ(decode_text(text).text, text);
}

TEST(TextEncoding, LargeInputIsConvertedCompletely) {
  std::string expected;
  for (int i = 0; i < 50'000; ++i) expected += "€";
  EXPECT_TRUE(decode_text(std::string(50'000, '\x80')).text == expected);
}

TEST(TextEncoding, RejectsSpreadsheetFile) {
  EXPECT_NE(decode_text("PK\x03\x04 and so on").error.find("spreadsheet"), std::string::npos);
}

RC_GTEST_PROP(TextEncoding, ArbitraryBytesDoNotCrash, (const std::string& bytes)) {
  decode_text(bytes);
}

}  // namespace
}  // namespace bookstore::catalogue
