#include "base/text/utf8.h"

#include <gtest/gtest.h>

namespace bookstore::base {
namespace {

TEST(Utf8, DecodeFirstReturnsValueAndSize) {
  const utf8::CodePoint euro = utf8::decode_first("€1");
  EXPECT_TRUE(euro.valid);
  EXPECT_EQ(euro.value, U'€');
  EXPECT_EQ(euro.size, 3u);
}

TEST(Utf8, EncodedReplacementCharacterIsValid) {
  EXPECT_TRUE(utf8::decode_first("\xEF\xBF\xBD").valid);
}

TEST(Utf8, DecodeFirstStopsAtTheEndOfTheView) {
  EXPECT_FALSE(utf8::decode_first(std::string_view("€", 2)).valid);
}

TEST(Utf8, EveryScalarValueRoundTrips) {
  std::u32string code_points;
  std::string bytes;
  for (char32_t c = 0; c <= 0x10FFFF; ++c) {
    if (c >= 0xD800 && c <= 0xDFFF) continue;
    code_points.push_back(c);
    utf8::append(c, bytes);
  }
  EXPECT_TRUE(utf8::decode(bytes) == code_points);
  EXPECT_EQ(utf8::count(bytes), code_points.size());
}

TEST(Utf8, InvalidSequenceYieldsOneReplacementPerByte) {
  for (const std::string bytes : {"\xC0\xAF", "\xE0\x80\xAF", "\xED\xA0\x80", "\xF4\x90\x80\x80",
                                  "\xC3", "\xF0\x9F\x98", "\x80", "\xFE"}) {
    SCOPED_TRACE(testing::PrintToString(bytes));
    EXPECT_FALSE(utf8::decode_first(bytes).valid);
    EXPECT_EQ(utf8::decode(bytes + "é"),
              std::u32string(bytes.size(), utf8::kReplacementCharacter) + U"é");
    EXPECT_EQ(utf8::count(bytes), bytes.size());
  }
}

TEST(Utf8, EmptyTextHasNoCodePoints) {
  EXPECT_EQ(utf8::decode(""), U"");
  EXPECT_EQ(utf8::count(""), 0u);
}

}  // namespace
}  // namespace bookstore::base
