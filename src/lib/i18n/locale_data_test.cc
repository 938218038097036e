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

}  // namespace
}  // namespace bookstore::i18n
