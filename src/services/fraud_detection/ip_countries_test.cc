#include "fraud_detection/ip_countries.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

class IpCountriesTest : public ::testing::Test {
 protected:
  std::filesystem::path file(const std::string& name, const std::string& text) {
    const auto path = std::filesystem::path(::testing::TempDir()) /
                      ("ip_countries_" + std::to_string(::getpid()) + name);
    std::ofstream(path) << text;
    return path;
  }
  static std::string_view country_of(const IpCountries& countries, std::string_view address) {
    return countries.country_of(base::IpAddress::parse(address).value());
  }
};

TEST_F(IpCountriesTest, FindsCountryOfContainingRange) {
  const auto countries =
      IpCountries::read({file("4",
                              "# comment\n16777216,16777471,AU\n16777472,16778239,??\n"
                              "3405803776,3405804031,NZ\n"),
                         file("6", "2001:200::,2001:200:ffff:ffff:ffff:ffff:ffff:ffff,JP\n")});
  ASSERT_OK(countries);
  EXPECT_EQ(countries->size(), 3u);
  EXPECT_EQ(country_of(*countries, "1.0.0.0"), "AU");
  EXPECT_EQ(country_of(*countries, "1.0.0.255"), "AU");
  EXPECT_EQ(country_of(*countries, "1.0.1.0"), "") << "the range has no country";
  EXPECT_EQ(country_of(*countries, "203.0.113.9"), "NZ");
  EXPECT_EQ(country_of(*countries, "::ffff:203.0.113.9"), "NZ");
  EXPECT_EQ(country_of(*countries, "203.0.114.0"), "");
  EXPECT_EQ(country_of(*countries, "2001:200:1::1"), "JP");
  EXPECT_EQ(country_of(*countries, "2001:201::1"), "");
  EXPECT_EQ(country_of(*countries, "::1"), "");
}

TEST_F(IpCountriesTest, MalformedLineIsReportedWithLineNumber) {
  for (const char* line : {"1,2", "1,2,", "1,2,D", "1,2,DEU", "2,1,DE", "x,2,DE", "1,,DE"}) {
    const auto read =
        IpCountries::read({file("bad", "16777216,16777471,AU\n" + std::string(line))});
    EXPECT_EQ(read.status().code(), absl::StatusCode::kInvalidArgument) << line;
    EXPECT_NE(read.status().message().find("bad:2: expected FROM,TO,CC"), absl::string_view::npos)
        << line;
  }
  EXPECT_FALSE(IpCountries::read({"/nowhere/geoip"}).ok());
  EXPECT_EQ(country_of(IpCountries(), "1.0.0.0"), "");
}

}  // namespace
}  // namespace bookstore::fraud_detection
