#include "http/accept.h"

#include <gtest/gtest.h>

namespace bookstore::http {
namespace {

bool accepts(const std::string& accept,
             const std::vector<std::string>& types = {"application/json"}) {
  return acceptable({{"Accept", accept}}, types);
}

TEST(Accept, MissingOrEmptyHeaderAcceptsEverything) {
  EXPECT_TRUE(acceptable({}, {"application/json"}));
  EXPECT_TRUE(accepts(""));
  EXPECT_TRUE(accepts(" , "));
}

TEST(Accept, RangeMatchesOnlyItsMediaTypes) {
  for (const char* accept : {"*/*", "application/*", "application/json", "APPLICATION/JSON",
                             "text/html, application/json;q=0.1", "text/html,*/*;q=0.8",
                             "application/json; charset=utf-8"}) {
    EXPECT_TRUE(accepts(accept)) << accept;
  }
  for (const char* accept : {"text/html", "text/*", "application/xml", "application/jso",
                             "application/json2", "json", "*", "/", "application", ";q=1"}) {
    EXPECT_FALSE(accepts(accept)) << accept;
  }
}

TEST(Accept, MostSpecificRangeWins) {
  EXPECT_FALSE(accepts("*/*, application/json;q=0"));
  EXPECT_FALSE(accepts("application/json; q=0.000, application/*"));
  EXPECT_TRUE(accepts("application/*;q=0, application/json"));
  EXPECT_FALSE(accepts("*/*;q=0"));
  EXPECT_TRUE(accepts("application/json;q=0.001"));
}

TEST(Accept, AnyTypeInAnyHeaderFieldMatches) {
  EXPECT_TRUE(accepts("text/plain", {"application/json", "text/plain"}));
  EXPECT_TRUE(
      acceptable({{"Accept", "text/html"}, {"accept", "application/json"}}, {"application/json"}));
}

TEST(Accept, LanguageWithHighestQualityIsPreferred) {
  const auto preferred = [](const char* header) {
    return preferred_language({{"Accept-Language", header}}, {"de", "en"}).value_or("none");
  };
  EXPECT_EQ(preferred("en-GB, de"), "en");
  EXPECT_EQ(preferred("fr, en;q=0.3, DE-ch;q=0.7"), "de");
  EXPECT_EQ(preferred("de;q=0, den, *"), "none");
}

TEST(Accept, GzipIsUsedOnlyWhenRequested) {
  const auto gzip_accepted = [](const std::string& codings) {
    return accepts_encoding({{"Accept-Encoding", codings}}, "gzip");
  };
  for (const char* codings :
       {"gzip", "GZip", "x-gzip", "gzip, deflate, br, zstd", "deflate;q=1.0,gzip;q=0.2", "*",
        "br, *;q=0.1", "gzip;q=0.5, identity;q=0.5", "identity;q=0, *;q=0.5"}) {
    EXPECT_TRUE(gzip_accepted(codings)) << codings;
  }
  for (const char* codings :
       {"", "identity", "deflate, br", "gzip;q=0", "gzip; q=0.000, *", "*;q=0",
        "gzip;q=0.5, identity", "identity;q=0.9, *;q=0.1", "gzipped", "br;q=1;gzip"}) {
    EXPECT_FALSE(gzip_accepted(codings)) << codings;
  }
  EXPECT_FALSE(accepts_encoding({}, "gzip"));
  EXPECT_TRUE(accepts_encoding({{"accept-encoding", "br"}, {"Accept-Encoding", "gzip"}}, "gzip"));
}

}  // namespace
}  // namespace bookstore::http
