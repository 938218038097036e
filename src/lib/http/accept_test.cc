#include "http/accept.h"

#include <gtest/gtest.h>

namespace bookstore::http {
namespace {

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
