#include "validation/card.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>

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

constexpr base::DurationMs kHourMs = 3'600'000;

base::WallMs utc(int year, int month, int day, int hour = 0) {
  return base::wall_from_civil({year, month, day, hour, 0, 0});
}

constexpr std::string_view kGoodVisa = "4242424242424242";
const base::WallMs kNow = utc(2026, 11, 22, 14);

Card good_card() {
  return {.number = kGoodVisa,
          .expiry_month = 12,
          .expiry_year = 2030,
          .cvc_length = 3,
          .holder_name = "Ada Lovelace"};
}

std::vector<std::string> failures(const Card& card, base::WallMs now_ms = kNow) {
  std::vector<std::string> texts;
  for (const FieldError& error : check_card(card, now_ms).errors) {
    texts.push_back(std::string(error.pointer) + " " + std::string(error.code));
  }
  return texts;
}

using Texts = std::vector<std::string>;

std::string with_check_digit(std::string digits) {
  digits.push_back('0');
  while (!luhn_valid(digits)) ++digits.back();
  return digits;
}

TEST(Luhn, DetectsEverySingleDigitError) {
  rc::check([] {
    const auto length = *rc::gen::inRange<size_t>(11, 19);
    const auto body =
        *rc::gen::container<std::string>(length, rc::gen::inRange('0', char('9' + 1)));
    const std::string number = with_check_digit(body);
    for (size_t at = 0; at < number.size(); ++at) {
      for (char digit = '0'; digit <= '9'; ++digit) {
        std::string mistyped = number;
        mistyped[at] = digit;
        RC_ASSERT(luhn_valid(mistyped) == (digit == number[at]));
      }
    }
  });
}

TEST(Luhn, Detects88Of90AdjacentTranspositionsAtEveryPosition) {
  for (size_t at = 0; at + 1 < 15; ++at) {
    int caught = 0;
    for (char left = '0'; left <= '9'; ++left) {
      for (char right = '0'; right <= '9'; ++right) {
        if (left == right) continue;
        std::string body(15, '7');
        body[at] = left;
        body[at + 1] = right;
        std::string number = with_check_digit(body);
        std::swap(number[at], number[at + 1]);
        const bool nine_and_zero = left + right == '0' + '9' && (left == '0' || left == '9');
        EXPECT_EQ(luhn_valid(number), nine_and_zero) << left << right << " at " << at;
        caught += luhn_valid(number) ? 0 : 1;
      }
    }
    EXPECT_EQ(caught, 88);
  }
}

TEST(Luhn, RejectsEmptyNumber) {
  EXPECT_FALSE(luhn_valid(""));
}

TEST(Card, ValidCardHasBrandAndNoErrors) {
  const CardVerdict verdict = check_card(good_card(), kNow);
  EXPECT_TRUE(verdict.errors.empty());
  EXPECT_EQ(verdict.brand, "visa");
}

TEST(Card, CardHeldByProviderNeedsOnlyAnUnexpiredDate) {
  EXPECT_EQ(failures({.expiry_month = 12, .expiry_year = 2070, .held_by_provider = true}), Texts());
  EXPECT_EQ(failures({.expiry_month = 10, .expiry_year = 2026, .held_by_provider = true}),
            Texts{"/payment/method expired"});
}

// Test card numbers published by payment providers.
TEST(Card, AcceptsPublicTestNumbers) {
  const auto numbers = std::to_array<std::string_view>({
      "4242424242424242",
      "5555555555554444",
      "2223003122003222",
      "378282246310005",
      "6011111111111117",
      "30569309025904",
      "3566002020360505",
      "4111111111111111",
      "5500000000000004",
      "370000000000002",
      "6304000000000000",
      "36259600000004",
      "6243030000000001",
      "2223000048400011",
      "4000000000000002",
      "4000000000000127",
      "4222222222222",
      "6221558812340000",
  });
  for (const std::string_view number : numbers) {
    Card card = good_card();
    card.number = number;
    card.cvc_length = number.starts_with("37") ? 4 : 3;
    EXPECT_EQ(failures(card), Texts{}) << number;
  }
}

// One number with a valid check digit for each network and length.
TEST(Card, AcceptsEveryLengthOfEachNetwork) {
  struct Case {
    const char* prefix;
    size_t digits;
    const char* brand;
  };
  const auto cases = std::to_array<Case>({
      {"4", 13, "visa"},           {"4", 16, "visa"},          {"4", 19, "visa"},
      {"51", 16, "mastercard"},    {"2720", 16, "mastercard"}, {"34", 15, "amex"},
      {"38", 14, "diners"},        {"36", 19, "diners"},       {"6011", 16, "discover"},
      {"644", 19, "discover"},     {"3530", 16, "jcb"},        {"1800", 15, "jcb"},
      {"6759", 12, "maestro"},     {"5020", 13, "maestro"},    {"6763", 18, "maestro"},
      {"5893", 19, "maestro"},     {"62", 16, "unionpay"},     {"6250", 17, "unionpay"},
      {"2204", 16, "mir"},         {"2200", 19, "mir"},        {"508500", 16, "rupay"},
      {"652150", 16, "rupay"},     {"817200", 16, "rupay"},    {"636368", 16, "elo"},
      {"979200", 16, "troy"},      {"506099", 19, "verve"},    {"650002", 18, "verve"},
      {"606282", 16, "hipercard"},
  });
  for (const Case& c : cases) {
    std::string body = c.prefix;
    body.resize(c.digits - 1, '7');
    const std::string number = with_check_digit(body);
    Card card = good_card();
    card.number = number;
    card.cvc_length = std::string_view(c.brand) == "amex" ? 4 : 3;
    EXPECT_EQ(failures(card), Texts{}) << number;
    EXPECT_EQ(check_card(card, kNow).brand, c.brand) << number;
    EXPECT_EQ(last_four_digits(number), number.substr(c.digits - 4));
  }
}

// Card networks add IIN ranges every month, so the decision is left to the payment provider.
TEST(Card, AcceptsUnknownIinWithValidCheckDigit) {
  Card card = good_card();
  for (const char* prefix : {"1", "3590", "2205", "8600", "9860"}) {
    std::string body = prefix;
    body.resize(15, '1');
    const std::string number = with_check_digit(body);
    card.number = number;
    for (const uint32_t length : {3u, 4u}) {
      card.cvc_length = length;
      EXPECT_EQ(failures(card), Texts{}) << number;
    }
    EXPECT_EQ(check_card(card, kNow).brand, "");
    std::string mistyped = number;
    mistyped.back() = mistyped.back() == '9' ? '0' : static_cast<char>(mistyped.back() + 1);
    card.number = mistyped;
    EXPECT_EQ(failures(card), Texts{"/card/number luhn_failed"}) << mistyped;
  }
}

TEST(Card, LastFourDigitsIsEmptyForMalformedNumber) {
  for (const char* text : {"", "1234", "42424242424", "4242x24242424242", "42424242424242424242"}) {
    EXPECT_EQ(last_four_digits(text), "") << text;
  }
}

TEST(Card, InvalidNumberReturnsSpecificErrorCode) {
  const auto expect = [](std::string_view number, const std::string& code) {
    Card card = good_card();
    card.number = number;
    EXPECT_EQ(failures(card), Texts{"/card/number " + code}) << number;
  };
  expect("", "required");
  expect("4242x24242424242", "not_digits");
  expect("4242 4242 4242 4242", "not_digits");
  expect("0000000000000000", "unknown_brand");
  expect("424242424242424", "wrong_length");
  expect("42424242424242424242", "wrong_length");
  expect("4242424242424241", "luhn_failed");
  // validator.js accepts numbers like the first and third because of a misgrouped regex.
  expect("51003", "wrong_length");
  expect("99999999996", "wrong_length");
  expect("5500000000000000000000000", "wrong_length");
}

TEST(Card, CvcLengthMustMatchBrand) {
  for (uint32_t length = 0; length <= 6; ++length) {
    Card visa = good_card();
    visa.cvc_length = length;
    Card amex = good_card();
    amex.number = "378282246310005";
    amex.cvc_length = length;
    const Texts wrong{length == 0 ? "/card/cvc required" : "/card/cvc wrong_length"};
    EXPECT_EQ(failures(visa), length == 3 ? Texts{} : wrong) << length;
    EXPECT_EQ(failures(amex), length == 4 ? Texts{} : wrong) << length;
  }
}

TEST(Card, ReportsAllInvalidFieldsInCheckOrder) {
  const Card card{.number = "4242424242424241",
                  .expiry_month = 13,
                  .expiry_year = 2020,
                  .cvc_length = 4,
                  .holder_name = "4242 4242 4242 4242"};
  EXPECT_EQ(failures(card),
            (Texts{"/card/number luhn_failed", "/card/expiry_month out_of_range",
                   "/card/expiry_year expired", "/card/cvc wrong_length", "/card/name invalid"}));
}

TEST(Card, ErrorsNeverContainInput) {
  const Card card{.number = "4242424242424241",
                  .expiry_month = 77,
                  .expiry_year = 1234,
                  .cvc_length = 9,
                  .holder_name = "5555555555554444"};
  for (const FieldError& error : check_card(card, kNow).errors) {
    for (const std::string_view value : {"4242", "77", "1234", "5555"}) {
      EXPECT_EQ(error.detail.find(value), std::string_view::npos) << error.detail;
    }
  }
}

TEST(Expiry, CardIsValidUntilMonthEndsInAllTimeZones) {
  for (int year = 2024; year <= 2032; ++year) {  // 2024, 2028 and 2032 are leap years.
    for (int month = 1; month <= 12; ++month) {
      Card card = good_card();
      card.expiry_year = static_cast<uint32_t>(year);
      card.expiry_month = static_cast<uint32_t>(month);
      const base::WallMs end_utc = month == 12 ? utc(year + 1, 1, 1) : utc(year, month + 1, 1);
      const base::WallMs end_ms = end_utc + 12 * kHourMs;
      EXPECT_EQ(failures(card, utc(year, month, 1)), Texts{});
      EXPECT_EQ(failures(card, end_utc), Texts{}) << "the month has not ended at UTC-12";
      EXPECT_EQ(failures(card, end_ms - 1), Texts{});
      const Texts expired{month == 12 ? "/card/expiry_year expired" : "/card/expiry_month expired"};
      EXPECT_EQ(failures(card, end_ms), expired) << year << "-" << month;
    }
  }
}

TEST(Expiry, FebruaryIncludesLeapDay) {
  Card card = good_card();
  card.expiry_month = 2;
  card.expiry_year = 2028;
  EXPECT_EQ(failures(card, utc(2028, 2, 29, 23)), Texts{});
  EXPECT_EQ(failures(card, utc(2028, 3, 1, 11)), Texts{});
  EXPECT_EQ(failures(card, utc(2028, 3, 1, 12)), Texts{"/card/expiry_month expired"});
}

TEST(Expiry, AllowsAtMostTwentyYearsAheadOfUtcPlus14) {
  Card card = good_card();
  card.expiry_year = 2046;
  card.expiry_month = 11;
  EXPECT_EQ(failures(card), Texts{});
  card.expiry_month = 12;
  EXPECT_EQ(failures(card), Texts{"/card/expiry_year too_far_ahead"});
  // On Kiritimati (UTC+14) December begins at 10:00 UTC of November 30th.
  EXPECT_EQ(failures(card, utc(2026, 11, 30, 9)), Texts{"/card/expiry_year too_far_ahead"});
  EXPECT_EQ(failures(card, utc(2026, 11, 30, 10)), Texts{});
}

TEST(Expiry, TwoDigitYearMeansThisCentury) {
  Card card = good_card();
  card.expiry_year = 30;
  EXPECT_EQ(failures(card), Texts{});
  card.expiry_year = 20;
  EXPECT_EQ(failures(card), Texts{"/card/expiry_year expired"});
  for (const uint32_t year : {100u, 1999u, 3000u, 4'294'967'295u}) {
    card.expiry_year = year;
    EXPECT_EQ(failures(card), Texts{"/card/expiry_year out_of_range"}) << year;
  }
}

TEST(HolderName, IsOptionalAndRejectsCardNumbers) {
  const auto errors_of = [](std::string_view name) {
    Card card = good_card();
    card.holder_name = name;
    return failures(card);
  };
  for (const std::string_view name :
       {"", "Ada Lovelace", "Søren K.", "山田太郎", "John Smith 3rd"}) {
    EXPECT_EQ(errors_of(name), Texts{}) << name;
  }
  for (const std::string_view name : {"   ", "a\nb", "4242 4242 4242 4242", "12345678"}) {
    EXPECT_EQ(errors_of(name), Texts{"/card/name invalid"}) << name;
  }
  EXPECT_EQ(errors_of(std::string(201, 'a')), Texts{"/card/name too_long"});
}

}  // namespace
}  // namespace bookstore::validation
