#include "http/cross_origin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/status.h"

namespace bookstore::http {
namespace {

using ::testing::HasSubstr;

Headers response_headers(const CorsPolicy& policy, std::string_view origin,
                         std::string_view pattern = "/v1") {
  Headers headers;
  policy.add_response_headers(headers, origin, pattern);
  return headers;
}

std::string allowed(const std::string& origins, std::string_view origin) {
  const auto policy = CorsPolicy::parse(origins);
  EXPECT_TRUE(policy.ok()) << base::describe(policy.status());
  return std::string(response_headers(*policy, origin).get("Access-Control-Allow-Origin"));
}

TEST(CorsPolicy, DefaultPolicyAddsNoHeaders) {
  for (const CorsPolicy& policy : {CorsPolicy(), *CorsPolicy::parse("none")}) {
    const Headers headers = response_headers(policy, "https://lettres.example");
    EXPECT_EQ(headers.begin(), headers.end());
  }
}

TEST(CorsPolicy, WildcardAllowsEveryOriginIncludingNull) {
  for (const char* origin : {"https://lettres.example", "http://localhost:5173", "null", ""}) {
    EXPECT_EQ(allowed("*", origin), "*");
  }
  EXPECT_EQ(allowed("https://lettres.example,*", "https://other.example"), "*");
}

TEST(CorsPolicy, MultipleOriginsEchoMatchAndSetVary) {
  const std::string origins = "https://lettres.example,http://localhost:5173";
  for (const char* origin : {"https://lettres.example", "http://localhost:5173"})
    EXPECT_EQ(allowed(origins, origin), origin);
  for (const char* other : {"https://lettres.example.evil.example", "http://lettres.example",
                            "https://lettres.example:8443", "null", ""}) {
    EXPECT_EQ(allowed(origins, other), "") << other;
    EXPECT_EQ(response_headers(*CorsPolicy::parse(origins), other).get("Vary"), "Origin");
  }
}

TEST(CorsPolicy, SingleOriginIsAlwaysSent) {
  // The origin is unknown for an unparsable request, but the page must be able to read the error.
  EXPECT_EQ(allowed("https://lettres.example", ""), "https://lettres.example");
}

TEST(CorsPolicy, NormalisesValidOriginsAndRejectsInvalidOnes) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"https://Lettres.Example", "https://lettres.example"},
      {"https://lettres.example/", "https://lettres.example"},
      {"https://lettres.example:443", "https://lettres.example"},
      {"http://lettres.example:80/", "http://lettres.example"},
      {"http://lettres.example:443", "http://lettres.example:443"},
      {"http://[::1]:5173", "http://[::1]:5173"},
      {"https://xn--bcher-kva.example", "https://xn--bcher-kva.example"}};
  for (const auto& [configured, normalised] : cases)
    EXPECT_EQ(allowed(configured, normalised), normalised);
  for (const char* invalid :
       {"", "lettres.example", "https://lettres.example,", "none,https://lettres.example",
        "https://", "https://lettres.example/shop", "https://*.example", "https://bücher.example",
        "ftp://lettres.example", "https://lettres.example:0", "https://lettres.example:x",
        "https://a b", "https://lettres.example?x", "null", "https://a@lettres.example",
        "https://x\r\nSet-Cookie: a"}) {
    const auto policy = CorsPolicy::parse(invalid);
    ASSERT_FALSE(policy.ok()) << invalid;
    EXPECT_THAT(base::str(policy.status().message()), HasSubstr("without a path"));
  }
}

TEST(CorsPolicy, ExcludedRoutesGetNoHeaders) {
  const auto policy = CorsPolicy::parse("*", {"/office"});
  Headers excluded = response_headers(*policy, "https://lettres.example", "/office/orders");
  policy->add_preflight_headers(excluded, "GET", "/office/orders");
  EXPECT_EQ(excluded.begin(), excluded.end());
  EXPECT_EQ(response_headers(*policy, "https://lettres.example").get("Access-Control-Allow-Origin"),
            "*");
}

}  // namespace
}  // namespace bookstore::http
