#include "http/cross_origin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/status.h"

namespace bookstore::http {
namespace {

using ::testing::HasSubstr;

Headers answer(const CrossOrigin& rules, std::string_view origin,
               std::string_view pattern = "/v1") {
  Headers headers;
  rules.allow(headers, origin, pattern);
  return headers;
}

std::string allowed(const std::string& origins, std::string_view origin) {
  const auto rules = CrossOrigin::parse(origins);
  EXPECT_TRUE(rules.ok()) << base::describe(rules.status());
  return std::string(answer(*rules, origin).get("Access-Control-Allow-Origin"));
}

TEST(CrossOrigin, DefaultPolicyAddsNoHeaders) {
  for (const CrossOrigin& rules : {CrossOrigin(), *CrossOrigin::parse("none")}) {
    const Headers headers = answer(rules, "https://lettres.example");
    EXPECT_EQ(headers.begin(), headers.end());
  }
}

TEST(CrossOrigin, WildcardAllowsEveryOriginIncludingNull) {
  for (const char* origin : {"https://lettres.example", "http://localhost:5173", "null", ""}) {
    EXPECT_EQ(allowed("*", origin), "*");
  }
  EXPECT_EQ(allowed("https://lettres.example,*", "https://other.example"), "*");
}

TEST(CrossOrigin, MultipleOriginsEchoMatchAndSetVary) {
  const std::string ours = "https://lettres.example,http://localhost:5173";
  for (const char* origin : {"https://lettres.example", "http://localhost:5173"})
    EXPECT_EQ(allowed(ours, origin), origin);
  for (const char* other : {"https://lettres.example.evil.example", "http://lettres.example",
                            "https://lettres.example:8443", "null", ""}) {
    EXPECT_EQ(allowed(ours, other), "") << other;
    EXPECT_EQ(answer(*CrossOrigin::parse(ours), other).get("Vary"), "Origin");
  }
}

TEST(CrossOrigin, SingleOriginIsAlwaysSent) {
  // The origin is unknown for an unparsable request, but the page must be able to read the error.
  EXPECT_EQ(allowed("https://lettres.example", ""), "https://lettres.example");
}

TEST(CrossOrigin, NormalisesValidOriginsAndRejectsInvalidOnes) {
  const std::vector<std::pair<std::string, std::string>> typed_and_sent = {
      {"https://Lettres.Example", "https://lettres.example"},
      {"https://lettres.example/", "https://lettres.example"},
      {"https://lettres.example:443", "https://lettres.example"},
      {"http://lettres.example:80/", "http://lettres.example"},
      {"http://lettres.example:443", "http://lettres.example:443"},
      {"http://[::1]:5173", "http://[::1]:5173"},
      {"https://xn--bcher-kva.example", "https://xn--bcher-kva.example"}};
  for (const auto& [typed, sent] : typed_and_sent) EXPECT_EQ(allowed(typed, sent), sent);
  for (const char* wrong :
       {"", "lettres.example", "https://lettres.example,", "none,https://lettres.example",
        "https://", "https://lettres.example/shop", "https://*.example", "https://bücher.example",
        "ftp://lettres.example", "https://lettres.example:0", "https://lettres.example:x",
        "https://a b", "https://lettres.example?x", "null", "https://a@lettres.example",
        "https://x\r\nSet-Cookie: a"}) {
    const auto rules = CrossOrigin::parse(wrong);
    ASSERT_FALSE(rules.ok()) << wrong;
    EXPECT_THAT(base::str(rules.status().message()), HasSubstr("without a path"));
  }
}

TEST(CrossOrigin, ExcludedRoutesGetNoHeaders) {
  const auto rules = CrossOrigin::parse("*", {"/office"});
  Headers closed = answer(*rules, "https://lettres.example", "/office/orders");
  rules->allow_requests(closed, "GET", "/office/orders");
  EXPECT_EQ(closed.begin(), closed.end());
  EXPECT_EQ(answer(*rules, "https://lettres.example").get("Access-Control-Allow-Origin"), "*");
}

}  // namespace
}  // namespace bookstore::http
