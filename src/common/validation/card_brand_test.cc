#include "validation/card_brand.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>

namespace bookstore::validation {
namespace {

std::string_view brand_of(std::string_view number) {
  const IinRange* range = find_iin_range(number);
  return range == nullptr ? std::string_view() : range->brand->name;
}

// Reference lookup by linear scan. Returns the brands of the longest ranges that match the prefix.
std::set<std::string_view> brands_of(uint32_t prefix, int digits) {
  int longest = 0;
  std::set<std::string_view> brands;
  for (const IinRange& range : iin_ranges()) {
    uint32_t shortened = prefix;
    for (int left = digits; left > range.digits; --left) shortened /= 10;
    if (range.digits > digits || shortened < range.from || range.to < shortened) continue;
    if (range.digits < longest) continue;
    if (range.digits > longest) brands.clear();
    longest = range.digits;
    brands.insert(range.brand->name);
  }
  return brands;
}

std::string padded(uint32_t prefix, size_t digits) {
  std::string text = std::to_string(prefix);
  return std::string(digits - text.size(), '0') + text;
}

// Returns true if eight-digit ranges subdivide this six-digit prefix.
bool is_subdivided(uint32_t six_digits) {
  return std::any_of(iin_ranges().begin(), iin_ranges().end(), [&](const IinRange& range) {
    return range.digits == 8 && range.from / 100 <= six_digits && six_digits <= range.to / 100;
  });
}

TEST(CardBrand, SearchMatchesLinearScanForAllSixDigitPrefixes) {
  size_t branded = 0;
  for (uint32_t prefix = 0; prefix < 1'000'000; ++prefix) {
    const std::set<std::string_view> brands = brands_of(prefix, 6);
    ASSERT_LE(brands.size(), 1u) << prefix;
    branded += brands.size();
    if (is_subdivided(prefix)) continue;
    ASSERT_EQ(brand_of(padded(prefix, 6)), brands.empty() ? "" : *brands.begin()) << prefix;
    ASSERT_EQ(brand_of(padded(prefix, 6) + "99"), brands.empty() ? "" : *brands.begin()) << prefix;
  }
  EXPECT_GT(branded, 300'000u);
}

TEST(CardBrand, SearchMatchesLinearScanForEightDigitRanges) {
  int prefixes = 0;
  for (uint32_t prefix = 0; prefix < 1'000'000; ++prefix) {
    if (!is_subdivided(prefix)) continue;
    ++prefixes;
    for (uint32_t last = 0; last < 100; ++last) {
      const std::set<std::string_view> brands = brands_of(prefix * 100 + last, 8);
      ASSERT_EQ(brands.size(), 1u) << prefix << " " << last;
      ASSERT_EQ(brand_of(padded(prefix * 100 + last, 8)), *brands.begin()) << prefix << last;
    }
  }
  EXPECT_GT(prefixes, 20);
}

TEST(CardBrand, LongestPrefixWins) {
  EXPECT_EQ(brand_of("4011770000000000"), "visa");
  EXPECT_EQ(brand_of("4011780000000000"), "elo");
  EXPECT_EQ(brand_of("4011790000000000"), "elo");
  EXPECT_EQ(brand_of("4011800000000000"), "visa");
  EXPECT_EQ(brand_of("6500520000000000"), "troy");
  EXPECT_EQ(brand_of("6500530000000000"), "discover");
  EXPECT_EQ(brand_of("6373742300000000"), "hiper");
  EXPECT_EQ(brand_of("6373742400000000"), "maestro");
  EXPECT_EQ(brand_of("6218300000000000"), "unionpay") << "between its listed ranges";
  EXPECT_EQ(brand_of("5084990000000000"), "maestro");
  EXPECT_EQ(brand_of("5085000000000000"), "rupay");
  EXPECT_EQ(brand_of("6509220000000000"), "elo");
  EXPECT_EQ(brand_of("6509230000000000"), "troy") << "inside Elo's 650901-650978";
  EXPECT_EQ(brand_of("6509240000000000"), "elo");
  EXPECT_EQ(brand_of("6583000000000000"), "discover");
  EXPECT_EQ(brand_of("6587511000000000"), "discover");
  EXPECT_EQ(brand_of("6587510100000000"), "troy") << "an eight-digit range";
  EXPECT_EQ(brand_of("4029180000000000"), "naranja");
  EXPECT_EQ(brand_of("5275720000000000"), "naranja");
}

TEST(CardBrand, RangeBoundsAreInclusive) {
  EXPECT_EQ(brand_of("2220990000000000"), "");
  EXPECT_EQ(brand_of("2221000000000000"), "mastercard");
  EXPECT_EQ(brand_of("2720990000000000"), "mastercard");
  EXPECT_EQ(brand_of("2721000000000000"), "");
  EXPECT_EQ(brand_of("3527000000000000"), "");
  EXPECT_EQ(brand_of("3528000000000000"), "jcb");
  EXPECT_EQ(brand_of("3589990000000000"), "jcb");
  EXPECT_EQ(brand_of("3590000000000000"), "");
  EXPECT_EQ(brand_of("3060000000000000"), "");
  EXPECT_EQ(brand_of("2205000000000000"), "");
}

TEST(CardBrand, AllowedLengthsMatchBrand) {
  struct Case {
    const char* number;
    std::set<size_t> lengths;
  };
  const auto cases = std::to_array<Case>({
      {"41", {13, 16, 18, 19}},
      {"51", {16}},
      {"34", {15}},
      {"6011", {16, 17, 18, 19}},
      {"36", {14, 15, 16, 17, 18, 19}},
      {"3530", {16, 17, 18, 19}},
      {"1800", {15, 16, 17, 18, 19}},
      {"620", {14, 15, 16, 17, 18, 19}},
      {"63", {12, 13, 14, 15, 16, 17, 18, 19}},
      {"506099", {16, 18, 19}},
  });
  for (const Case& c : cases) {
    for (size_t length = 0; length < 64; ++length) {
      EXPECT_EQ(find_iin_range(c.number)->allows_length(length), c.lengths.contains(length))
          << c.number << " with " << length << " digits";
    }
  }
}

}  // namespace
}  // namespace bookstore::validation
