#include "validation/postal_pattern.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <string>

#include "validation/country.h"

namespace bookstore::validation {
namespace {

TEST(PostalPattern, MatchesCharacterClassesAndSets) {
  EXPECT_TRUE(matches_postal_pattern("[0-9][A-Z][0-9A-Z]", "1a2"));
  EXPECT_TRUE(matches_postal_pattern("[0-9][A-Z][0-9A-Z]", "1Ab"));
  EXPECT_FALSE(matches_postal_pattern("[0-9][A-Z][0-9A-Z]", "a12"));
  EXPECT_FALSE(matches_postal_pattern("[0-9][A-Z][0-9A-Z]", "1a-"));
  EXPECT_TRUE(matches_postal_pattern("AD[1-7X]0", "ad50"));
  EXPECT_TRUE(matches_postal_pattern("AD[1-7X]0", "ADx0"));
  EXPECT_FALSE(matches_postal_pattern("AD[1-7X]0", "AD80"));
}

TEST(PostalPattern, MatchesGroupsAndOptionalElements) {
  for (const std::string_view value : {"1234", "123456", "12345"}) {
    EXPECT_TRUE(matches_postal_pattern("[0-9]{4}([0-9][0-9]?)?", value)) << value;
  }
  EXPECT_FALSE(matches_postal_pattern("[0-9]{4}([0-9][0-9]?)?", "1234567"));
  EXPECT_TRUE(matches_postal_pattern("(A|AB)(BC|C)", "ABC")) << "an ambiguous match";
  EXPECT_TRUE(matches_postal_pattern("GIR0AA|X", "gir0aa"));
  EXPECT_TRUE(matches_postal_pattern("GIR0AA|X", "x"));
}

TEST(PostalPattern, MatchesPrefixOfValue) {
  EXPECT_TRUE(begins_with_postal_pattern("9[0-5]|96[01]", "96105"));
  EXPECT_FALSE(begins_with_postal_pattern("9[0-5]|96[01]", "96205"));
  EXPECT_FALSE(begins_with_postal_pattern("9[0-5]", "9"));
}

TEST(PostalPattern, EveryRegionPatternCompiles) {
  for (const Region& region : regions())
    EXPECT_FALSE(matches_postal_pattern(region.postal_prefixes, "?")) << region.names;
}

TEST(PostalPattern, FullMatchImpliesPrefixMatchForArbitraryInput) {
  rc::check([] {
    const auto value = *rc::gen::container<std::string>(rc::gen::arbitrary<char>());
    for (const AddressRule& rule : address_rules()) {
      const bool whole = matches_postal_pattern(rule.postal_pattern, value);
      const bool begins = begins_with_postal_pattern(rule.postal_pattern, value);
      RC_ASSERT(!whole || begins);
    }
  });
}

}  // namespace
}  // namespace bookstore::validation
