#include "i18n/locale_data.h"

#include <gtest/gtest.h>

namespace bookstore::i18n {
namespace {

TEST(LocaleData, NamesFallBackToEnglish) {
  EXPECT_EQ(language_name("de", "fr"), "allemand");
  EXPECT_EQ(language_name("de", "xx"), "German");
  EXPECT_EQ(month_name(3, "de"), "März");
  EXPECT_EQ(month_name(3, "xx"), "March");
}

TEST(LocaleData, MonthNameHasTheFormOfADate) {
  EXPECT_EQ(month_name(3, "pl"), "marca");
  EXPECT_EQ(month_name(13, "pl"), "13");
}

TEST(LocaleData, FoldingKeepsInvalidUtf8Distinct) {
  EXPECT_EQ(fold_case_and_accents("ČEŠTINA"), "cestina");
  EXPECT_NE(fold_case_and_accents("en\xff"), "en");
}

TEST(LocaleData, OffsetOfAZoneIsItsSmallestAtTheGivenTimes) {
  const int64_t january_and_july_2026_ms[] = {1'767'225'600'000, 1'782'864'000'000};
  auto offsets = utc_offsets_minutes(january_and_july_2026_ms);
  EXPECT_EQ(offsets["DE"], std::set{60});
  EXPECT_EQ(offsets["PT"], (std::set{-60, 0}));
}

// The expected times are from Python's zoneinfo.
TEST(TimeZone, DayStartsWhenTheLocalDateChanges) {
  constexpr int64_t kDayMs = 86'400'000;
  const std::tuple<std::string, int64_t, int64_t> cases[] = {
      {"Europe/Berlin", 20544, 1774994400},     // Summer time.
      {"America/New_York", 20520, 1772946000},  // A day of 23 hours.
      {"America/New_York", 20521, 1773028800},  // Its end.
      {"America/Havana", 19064, 1647147600},    // Midnight is skipped.
      {"America/Havana", 19302, 1667707200},    // Midnight is repeated.
  };
  for (const auto& [zone, day, start_seconds] : cases) {
    const int64_t start_ms = from_local_ms(zone, day * kDayMs);
    EXPECT_EQ(start_ms, start_seconds * 1'000) << zone;
    EXPECT_EQ((start_ms + utc_offset_ms(zone, start_ms)) / kDayMs, day);
    EXPECT_EQ((start_ms - 1 + utc_offset_ms(zone, start_ms - 1)) / kDayMs, day - 1);
  }
}

TEST(TimeZone, OnlyIanaNamesAreAccepted) {
  for (const char* name : {"UTC", "Asia/Kolkata"}) EXPECT_TRUE(is_time_zone(name)) << name;
  for (const char* name : {"", "EST", "GMT+1", "Europe/Leipzig", "Etc/Unknown"})
    EXPECT_FALSE(is_time_zone(name)) << name;
}

TEST(Domain, ValidNameIsConvertedToAscii) {
  EXPECT_EQ(domain_to_ascii("bücher.example"), "xn--bcher-kva.example");
  EXPECT_EQ(domain_to_ascii("faß.example"), "xn--fa-hia.example");
  EXPECT_EQ(domain_to_ascii("a＞b.example"), "a＞b.example");
}

}  // namespace
}  // namespace bookstore::i18n
