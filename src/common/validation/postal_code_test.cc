#include "validation/postal_code.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <map>
#include <set>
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

struct Example {
  std::string_view country;
  std::string_view code;
};
#include "validation/address_examples.inc"

bool accepts(std::string_view country, std::string_view code) {
  const AddressRule* rule = find_address_rule(country);
  return rule != nullptr && is_postal_code_of(*rule, NormalisedCode(code).text());
}

bool is_separator(char c) {
  return c == ' ' || c == '-';
}

// Returns the length of a code without its separators, which are optional.
size_t symbols(std::string_view code) {
  return static_cast<size_t>(
      std::count_if(code.begin(), code.end(), [](char c) { return !is_separator(c); }));
}

TEST(PostalCode, AcceptsAllExamplesOfAllTerritories) {
  std::set<std::string_view> territories;
  for (const Example& example : kExamples) {
    territories.insert(example.country);
    EXPECT_TRUE(accepts(example.country, example.code)) << example.country << " " << example.code;
  }
  EXPECT_GE(territories.size(), 170u);
  size_t rules_with_pattern = 0;
  for (const AddressRule& rule : address_rules())
    rules_with_pattern += rule.postal_pattern.empty() ? 0 : 1;
  EXPECT_EQ(rules_with_pattern, territories.size()) << "every pattern needs an example";
}

// The valid code lengths of the territories that have more than one.
const std::map<std::string_view, std::set<size_t>> kSeveralLengths = {
    {"MN", {5, 6}},       {"AM", {4, 6}},    {"AI", {4, 6}},    {"AR", {4, 5, 7, 8}},
    {"AS", {5, 9}},       {"AX", {5, 7}},    {"AZ", {4, 6}},    {"BH", {3, 4}},
    {"CR", {4, 5, 7}},    {"FI", {5, 7}},    {"FM", {5, 9}},    {"GB", {5, 6, 7, 8}},
    {"GG", {5, 6, 7}},    {"GU", {5, 9}},    {"HR", {5, 7}},    {"IL", {5, 7}},
    {"IM", {5, 6, 7}},    {"JE", {5, 6, 7}}, {"KH", {5, 6}},    {"LB", {4, 5, 8}},
    {"LT", {5, 7}},       {"LU", {4, 5}},    {"MD", {4, 6}},    {"MH", {5, 9}},
    {"MP", {5, 9}},       {"MT", {5, 6, 7}}, {"MU", {5, 8}},    {"OM", {3, 5}},
    {"PE", {5, 6, 7, 8}}, {"PR", {5, 9}},    {"PW", {5, 9}},    {"RS", {5, 6}},
    {"SE", {5, 7}},       {"SI", {4, 6}},    {"TW", {3, 5, 6}}, {"TZ", {4, 5}},
    {"US", {5, 9}},       {"VI", {5, 9}},    {"VN", {5, 6}},    {"CH", {4, 6}},
    {"LI", {4, 6}},
};

std::set<size_t> lengths_of(const Example& example) {
  const auto several = kSeveralLengths.find(example.country);
  return several == kSeveralLengths.end() ? std::set{symbols(example.code)} : several->second;
}

// Deletes or doubles each character in turn. A mutated code may be accepted only if its length is
// also valid in that territory, and at least 95% must be rejected.
TEST(PostalCode, RejectsMutatedCodesOfWrongLength) {
  int mutants = 0;
  int rejected = 0;
  for (const Example& example : kExamples) {
    const std::string code(example.code);
    for (size_t at = 0; at < code.size(); ++at) {
      if (is_separator(code[at])) continue;
      std::string shorter = code;
      shorter.erase(at, 1);
      std::string longer = code;
      longer.insert(at, 1, code[at]);
      for (const std::string& mutant : {shorter, longer}) {
        const bool accepted = accepts(example.country, mutant);
        ++mutants;
        rejected += accepted ? 0 : 1;
        if (accepted) {
          EXPECT_TRUE(lengths_of(example).contains(symbols(mutant)))
              << example.country << " accepts " << mutant << " mutated from " << code;
        }
      }
    }
  }
  EXPECT_GT(mutants, 4'000);
  EXPECT_GE(rejected * 100, mutants * 95) << rejected << " of " << mutants;
}

TEST(PostalCode, NormalisesSeparatorsCaseAndWidth) {
  for (const char* code :
       {"lv - 1050", "LV-1050", "lv1050", " LV 1050 ", "ＬＶ‐１０５０", "L.V.1050"}) {
    EXPECT_EQ(NormalisedCode(code).text(), "LV1050") << code;
  }
  EXPECT_EQ(NormalisedCode("〒100-0001").text(), "1000001");
  EXPECT_EQ(NormalisedCode("--").text(), "");
  for (const char* code : {"12/34", "<b>", "Zürich", "12345678901234567"}) {
    EXPECT_EQ(NormalisedCode(code).text(), "?") << code;
  }
}

TEST(PostalCode, CountryPrefixIsOptional) {
  for (const char* code : {"1050", "LV-1050", "CP 1050"}) EXPECT_TRUE(accepts("LV", code)) << code;
  EXPECT_TRUE(accepts("DE", "D-60325"));
  EXPECT_TRUE(accepts("DE", "DE-60325"));
  EXPECT_FALSE(accepts("DE", "A-60325")) << "A is the prefix of Austria";
  EXPECT_FALSE(accepts("DE", "DD-60325"));
  EXPECT_TRUE(accepts("KY", "KY1-1001"));
}

TEST(PostalCode, RejectsLettersNotUsedByCountry) {
  EXPECT_FALSE(accepts("CA", "D3Z 2Y7"));
  EXPECT_FALSE(accepts("CA", "W3Z 2Y7"));
  EXPECT_FALSE(accepts("CA", "H3Z 2O7"));
  EXPECT_FALSE(accepts("IE", "A65 B4E2")) << "B is in no Eircode";
  EXPECT_TRUE(accepts("IE", "D6W XY00"));
  EXPECT_FALSE(accepts("GB", "EC1Y")) << "half a postcode";
  EXPECT_FALSE(accepts("GB", "QQ1 1AA")) << "no such area";
  EXPECT_FALSE(accepts("DE", "2613A"));
  EXPECT_TRUE(accepts("LT", "LT-04340"));
  EXPECT_TRUE(accepts("GB", "ec1y8sy"));
}

}  // namespace
}  // namespace bookstore::validation
