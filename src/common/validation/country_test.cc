#include "validation/country.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace bookstore::validation {
namespace {

TEST(Country, ClassifiesAssignedWithdrawnAndUnknownCodes) {
  std::map<CountryCode, int> count;
  for (char first = 'A'; first <= 'Z'; ++first) {
    for (char second = 'A'; second <= 'Z'; ++second) {
      ++count[country_code(std::string{first, second})];
    }
  }
  EXPECT_EQ(count[CountryCode::kAssigned], 249 + 1) << "ISO 3166-1 and Kosovo";
  EXPECT_EQ(count[CountryCode::kWithdrawn], 25);
  for (const char* code : {"AD", "DE", "GB", "US", "XK", "ZW"}) {
    EXPECT_EQ(country_code(code), CountryCode::kAssigned) << code;
  }
  for (const char* code : {"", "D", "de", "DEU", "UK", "EU", "AC", "TA", "ZZ"}) {
    EXPECT_EQ(country_code(code), CountryCode::kUnknown) << code;
    EXPECT_EQ(find_address_rule(code), nullptr) << code;
  }
  EXPECT_EQ(country_code("YU"), CountryCode::kWithdrawn);
}

TEST(Region, IsFoundByCodeOrName) {
  const Region* california = find_region("US", "CA");
  ASSERT_NE(california, nullptr);
  EXPECT_EQ(find_region("US", "california"), california);
  EXPECT_EQ(find_region("US", "Calif"), nullptr);
  EXPECT_EQ(find_region("DE", "BE"), nullptr) << "Germany's regions are not listed";
  EXPECT_EQ(find_region("CA", "Québec"), find_region("CA", "Quebec"));
  EXPECT_NE(find_region("CA", "Quebec"), nullptr);
  EXPECT_EQ(find_region("US", ""), nullptr);
  EXPECT_EQ(find_region("", "CA"), nullptr);
}

TEST(Region, RejectsOnlyPostalCodesOfNonAdjacentRegions) {
  EXPECT_TRUE(may_be_in_region("US", "OR", "97201"));
  EXPECT_TRUE(may_be_in_region("US", "OR", "83672")) << "Idaho is adjacent";
  EXPECT_FALSE(may_be_in_region("US", "OR", "60601")) << "Illinois is not adjacent";
  EXPECT_TRUE(may_be_in_region("US", "Cascadia", "60601"));
  EXPECT_TRUE(may_be_in_region("AU", "WA", "0872"));
  EXPECT_FALSE(may_be_in_region("AU", "WA", "3000"));
  EXPECT_TRUE(may_be_in_region("IT", "RM", "20121")) << "Italy's regions are not listed";
}

TEST(Region, AdjacencyIsSymmetric) {
  const auto key = [](const Region& region) {
    return std::string(region.names.substr(0, region.names.find('|')));
  };
  for (const Region& region : regions()) {
    for (const Region& other : regions()) {
      if (region.country != other.country) continue;
      const auto lists = [&](const Region& one, const Region& two) {
        return ("|" + std::string(one.neighbours) + "|").find("|" + key(two) + "|") !=
               std::string::npos;
      };
      EXPECT_EQ(lists(region, other), lists(other, region)) << key(region) << " " << key(other);
    }
  }
}

TEST(Territory, IsFoundAsRegionOfParentCountry) {
  ASSERT_NE(find_territory("FR", "Réunion"), nullptr);
  EXPECT_EQ(find_territory("FR", "Réunion")->country, "RE");
  EXPECT_EQ(find_territory("US", "pr")->country, "PR");
  EXPECT_EQ(find_territory("US", "TX"), nullptr);
  EXPECT_EQ(find_territory("US", ""), nullptr);
}

}  // namespace
}  // namespace bookstore::validation
