#include "api/request_headers.h"

#include <gtest/gtest.h>

namespace bookstore::api {
namespace {

TEST(EntityTags, MatchesWeakAndStrongTagsInList) {
  EXPECT_TRUE(etag_matches("\"7\"", "\"7\""));
  EXPECT_TRUE(etag_matches("\"1\", W/\"7\" , \"9\"", "\"7\""));
  EXPECT_TRUE(etag_matches(" * ", "\"7\""));
  EXPECT_FALSE(etag_matches("", "\"7\""));
  EXPECT_FALSE(etag_matches("\"77\", 7", "\"7\""));
}

std::optional<base::DurationMs> wait_of(const std::string& prefer) {
  return preferred_wait_ms(http::Headers{{"prefer", prefer}});
}

TEST(PreferWait, ParsesAmongOtherPreferencesAndCapsValue) {
  EXPECT_EQ(wait_of("wait=20"), 20'000);
  EXPECT_EQ(wait_of("respond-async, Wait = 5"), 5'000);
  EXPECT_EQ(wait_of("wait=0"), 0);
  EXPECT_EQ(wait_of("wait=1000000"), kWaitMaxMs);
}

TEST(PreferWait, IgnoresMalformedValue) {
  for (const char* prefer : {"", "wait", "wait=", "wait=-1", "wait=soon", "waits=5", "wait=1.5"}) {
    EXPECT_EQ(wait_of(prefer), std::nullopt) << prefer;
  }
  EXPECT_EQ(preferred_wait_ms({}), std::nullopt);
}

TEST(MediaType, AcceptsOnlyUnencodedUtf8Json) {
  const auto is_json = [](const std::string& type, const std::string& encoding = "") {
    http::Request request{.headers = {{"Content-Type", type}}};
    if (!encoding.empty()) request.headers.add("Content-Encoding", encoding);
    return is_json_body(request);
  };
  EXPECT_TRUE(is_json("application/json"));
  EXPECT_TRUE(is_json("Application/JSON; charset=utf-8"));
  EXPECT_TRUE(is_json("application/json", "identity"));
  for (const char* type : {"", "text/json", "application/jsonp", "application/problem+json",
                           "application/json; charset=latin1"}) {
    EXPECT_FALSE(is_json(type)) << type;
  }
  EXPECT_FALSE(is_json("application/json", "gzip"));
}

TEST(Number, AcceptsOnlyIntegersInRange) {
  EXPECT_EQ(parse_number("100", 1, 100), 100);
  for (const char* text : {"", "0", "101", "5x", " 5", "+5", "99999999999999999999"}) {
    EXPECT_EQ(parse_number(text, 1, 100), std::nullopt) << text;
  }
}

TEST(Conditional, Returns304OnlyForMatchingEtag) {
  http::Request request;
  const http::Response fresh =
      conditional_response(request, "\"7\"", http::text_response(200, "x"));
  EXPECT_EQ(fresh.status, 200);
  EXPECT_EQ(fresh.headers.get("ETag"), "\"7\"");
  request.headers.add("If-None-Match", "\"7\"");
  const http::Response same = conditional_response(request, "\"7\"", http::text_response(200, "x"));
  EXPECT_EQ(same.status, 304);
  EXPECT_EQ(same.body, "");
  EXPECT_EQ(same.headers.get("ETag"), "\"7\"");
}

}  // namespace
}  // namespace bookstore::api
