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

}  // namespace
}  // namespace bookstore::i18n
