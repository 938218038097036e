#include <gtest/gtest.h>

#include "base/status.h"
#include "json/json.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::json {
namespace {

std::string parse_error(std::string_view text, const Limits& limits = {}) {
  const auto parsed = parse(text, limits);
  EXPECT_EQ(parsed.status().code(), absl::StatusCode::kInvalidArgument) << text;
  return base::str(parsed.status().message());
}

std::string nested(int depth) {
  return std::string(depth, '[') + std::string(depth, ']');
}

TEST(JsonParse, ParsesEveryValueType) {
  const auto parsed = parse(R"({"a":[1,-2,0.5,true,null,"é\u00e9\n"],"b":{}})");
  ASSERT_TRUE(parsed.ok()) << base::describe(parsed.status());
  EXPECT_EQ(write(*parsed), "{\"a\":[1,-2,0.5,true,null,\"éé\\n\"],\"b\":{}}");
}

TEST(JsonParse, RejectsNestedAndEscapedDuplicateKeys) {
  EXPECT_EQ(parse_error(R"({"a":1,"a":1})"), "duplicate key at byte 9");
  EXPECT_EQ(parse_error(R"([{"x":{"a":1,"b":2,"a":3}}])").substr(0, 13), "duplicate key");
  EXPECT_EQ(parse_error(R"({"a":1,"\u0061":2})").substr(0, 13), "duplicate key");
}

TEST(JsonParse, AllowsSameKeyInDifferentObjects) {
  EXPECT_OK(parse(R"([{"a":1},{"a":{"a":2}}])"));
}

TEST(JsonParse, DepthLimitIsExact) {
  EXPECT_OK(parse(nested(16)));
  EXPECT_FALSE(parse(nested(17)).ok());
  EXPECT_OK(parse("7", {.max_depth = 0}));
  EXPECT_FALSE(parse("[]", {.max_depth = 0}).ok());
}

TEST(JsonParse, RejectsNumbersBeyondExactIntegerRange) {
  EXPECT_OK(parse("9007199254740992"));
  EXPECT_OK(parse("-9007199254740992"));
  for (const char* text : {"9007199254740993", "-9007199254740993", "18446744073709551615",
                           "99999999999999999999999", "1e16", "1e400", "-1e400"}) {
    EXPECT_EQ(parse_error(text).substr(0, 18), "number beyond 2^53") << text;
  }
}

TEST(JsonParse, RoundsLargeIntegersWhenEnabled) {
  const auto rounded = [](std::string_view text) {
    const auto value = parse(text, {.round_large_numbers = true});
    return value.ok() ? value->to_number<double>() : 0.0;
  };
  EXPECT_EQ(rounded("1000000000000000019884624838656"), 1e30);
  EXPECT_EQ(rounded("18446744073709551615"), 18446744073709551616.0);
  EXPECT_EQ(rounded("-9007199254740993"), -9007199254740992.0);
  EXPECT_EQ(rounded("512"), 512.0);
  EXPECT_FALSE(parse("1e400", {.round_large_numbers = true}).ok());
}

// Regression test from fuzzing: a body and its canonical form must parse to the same document.
TEST(JsonParse, NumbersRoundTrip) {
  for (const char* text : {"0.000000000000000000002433079804283419", "5e-324",
                           "2.2250738585072011e-308", "0.1", "123456.7890123456789", "1e-400"}) {
    const std::string once = write(*parse(text));
    EXPECT_EQ(write(*parse(once)), once) << text;
  }
  for (const char* text : {"0", "-0", "0.0", "-0.0", "-0E-0", "0e5"}) {
    EXPECT_EQ(write(*parse(text)), "0") << text;
  }
}

TEST(JsonParse, RejectsMalformedInput) {
  for (const char* text :
       {"", " ", "{", "[1,]", "{\"a\":}", "NaN", "Infinity", "01", "1.", "'a'", "{a:1}", "[1] x",
        "[1][2]", "\"\xff\"", "\"\\ud800\"", "\"a\nb\"", "// c\n1", "tru"}) {
    EXPECT_FALSE(parse(text).ok()) << text;
  }
}

TEST(JsonParse, RejectsInputAboveSizeLimit) {
  EXPECT_EQ(parse_error("[1,2,3]", {.max_bytes = 6}), "longer than 6 bytes");
  EXPECT_OK(parse("[1,2,3]", {.max_bytes = 7}));
}

TEST(JsonParse, ErrorDoesNotQuoteInput) {
  const std::string message =
      parse_error(R"({"number":"4111111111111111","number":"4111111111111111"})");
  EXPECT_EQ(message.find("4111"), std::string::npos);
}

TEST(JsonParse, ParsedValueOutlivesInput) {
  std::string text = R"({"number":"4111111111111111"})";
  const auto parsed = parse(text);
  ASSERT_OK(parsed);
  wipe(text);
  EXPECT_TRUE(text.empty());
  EXPECT_EQ(parsed->at("number").as_string(), "4111111111111111");
}

}  // namespace
}  // namespace bookstore::json
