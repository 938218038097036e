#include "documents/templates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "documents/documents.h"
#include "documents/example.h"
#include "documents/variables.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::documents {
namespace {

using ::testing::HasSubstr;

Mail confirmation_with(const std::map<std::string, std::string>& overrides,
                       const std::string& language = "") {
  const auto templates = Templates::create(overrides);
  EXPECT_OK(templates);
  if (!templates.ok()) return {};
  fulfilment::Record record = example_record();
  record.language = language;
  return *render_mail(example_shop(*templates), MailKind::kConfirmation, record);
}

TEST(Templates, InvalidFileIsRejectedWithItsNameAndCause) {
  struct Case {
    const char *file, *content, *message;
  };
  for (const Case& invalid : std::initializer_list<Case>{
           {"mail.txt", "{{order.id", "mail.txt: Unclosed tag"},
           {"mail.txt", "{{#order.lines}}", "mail.txt: Unclosed section"},
           {"mail.txt", "{{order.nr}}", "mail.txt: unknown variable 'order.nr'"},
           {"mail.txt", "{{^order.id}}{{#a}}{{/a}}{{/order.id}}", "unknown variable 'a'"},
           {"mail.txt", "{{#refund}}{{carrier}}{{/refund}}", "unknown variable 'carrier'"},
           {"mail.txt", "{{^refund}}{{amount}}{{/refund}}", "unknown variable 'amount'"},
           {"mail.txt", "{{order.lines}}", "'order.lines' is not text"},
           {"mail.txt", "{{>mail.greting}}", "no file or English text 'mail.greting'"},
           {"mail.txt", "{{>mail.txt}}{{>mail.txt}}", "included recursively"},
           {"mail.txt", "{{=< >=}}", "delimiters"},
           {"mail.txt",
            "Gr\xFC\xDF"
            "e",
            "mail.txt: the file is not valid UTF-8"},
           {"mail.html", "{{{customer.name}}}", "'customer.name' must be escaped"},
           {"mail.html", "{{&customer.name}}", "'customer.name' must be escaped"},
           {"seller.html", "{{order.total}}", "seller.html: unknown variable 'order.total'"},
           {"subject.txt", " \n", "subject.txt: the e-mail 'confirmation' has an empty subject"},
           {"subject.txt", "{{order.id}}", "the e-mail 'order_link' has an empty subject"},
           {"strings.en.json", R"({"refund.subject": ""})", "'refund.subject' of strings.en.json"},
           {"mails.txt", "", "mails.txt: there is no template"},
           {"strings.de.json", "{", "strings.de.json: "},
           {"strings.de.json", "[]", "must be a JSON object"},
           {"strings.de.json", R"({"mail.closing": 1})", "must be a string"},
           {"strings.de.json", R"({"mail.closeing": ""})", "'mail.closeing': no template uses"},
           {"strings.de.json", R"({"format.money": "{{sum}}"})", "unknown variable 'sum'"},
           {"strings.fr.json", R"({"refund.text": "{{sum}}"})",
            "strings.fr.json, text 'refund.text': unknown variable 'sum'"}}) {
    const absl::Status status = Templates::create({{invalid.file, invalid.content}}).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << invalid.content;
    EXPECT_THAT(std::string(status.message()), HasSubstr(invalid.message));
  }
}

TEST(Templates, DefaultLanguagesHaveTheSameKeys) {
  const auto keys = [](const char* file) {
    std::vector<std::string> names;
    const json::Value texts = *json::parse(default_template_files().at(file));
    for (const auto& member : texts.as_object()) names.emplace_back(member.key());
    return names;
  };
  EXPECT_EQ(keys("strings.de.json"), keys("strings.en.json"));
}

TEST(Templates, OverrideReplacesOnlyItsFileOrText) {
  const Mail mail = confirmation_with(
      {{"mail.txt", "\xEF\xBB\xBF{{>mail.closing}}\r\n{{>own}}\r\n"},
       {"strings.en.json", R"({"mail.closing": "Yours & <ours>", "own": "{{order.total}}"})"}});
  EXPECT_EQ(mail.text, "Yours & <ours>\nEUR\u00a043.46\n");
  EXPECT_THAT(mail.html, HasSubstr("Yours &amp; &lt;ours&gt;"));
  EXPECT_EQ(mail.subject, "Your order at Example Books is confirmed");
}

TEST(Templates, AddedLanguageUsesEnglishForMissingTexts) {
  const Mail mail = confirmation_with(
      {{"strings.fr.json", R"({"confirmation.subject": "Merci, {{customer.name}}"})"}}, "fr");
  EXPECT_EQ(mail.subject, "Merci, Ada Lovelace");
  EXPECT_THAT(mail.text, HasSubstr("Kind regards"));
  EXPECT_THAT(mail.html, HasSubstr("<html lang=\"fr\">"));
}

TEST(Templates, LineOfSkippedSectionOrCommentIsDropped) {
  EXPECT_EQ(confirmation_with({{"mail.txt", "a\n{{#refund}}\nb\n{{/refund}}\n{{! c }}\nd"}}).text,
            "a\nd\n");
}

TEST(Templates, LoadSkipsHiddenFilesAndNamesThePathOfAnError) {
  const std::filesystem::path folder =
      std::filesystem::path(::testing::TempDir()) / ("templates-" + std::to_string(getpid()));
  EXPECT_FALSE(Templates::load(folder).ok());
  std::filesystem::create_directories(folder / "..data");
  ASSERT_OK(base::write_file(folder / "strings.et.json", "{}"));
  const auto templates = Templates::load(folder);
  ASSERT_OK(templates);
  EXPECT_THAT((*templates)->languages(), ::testing::ElementsAre("de", "en", "et"));
  ASSERT_OK(base::write_file(folder / "page.html", "{{x}}"));
  EXPECT_EQ(Templates::load(folder).status().message(),
            (folder / "page.html").string() + ": unknown variable 'x'");
  std::filesystem::remove_all(folder);
}

TEST(Formats, NumbersAndDatesFollowTheLanguage) {
  const Shop shop = example_shop(Templates::built_in());
  const Formats english(shop, "en"), german(shop, "de");
  EXPECT_EQ(english.money({"EUR", 123'456'705}), "EUR\u00a01,234,567.05");
  EXPECT_EQ(german.money({"EUR", 123'456'705}), "1.234.567,05\u00a0EUR");
  EXPECT_EQ(english.money({"JPY", 435'400}), "JPY\u00a0435,400");
  EXPECT_EQ(german.money({"KWD", 50}), "0,050\u00a0KWD");
  EXPECT_EQ(english.percent(8'875), "8.875%");
  EXPECT_EQ(german.percent(5'500), "5,5\u00a0%");
  const base::WallMs last_second_ms = base::wall_from_civil({2026, 3, 31, 23, 59, 59});
  EXPECT_EQ(english.date(last_second_ms), "31 March 2026");
  EXPECT_EQ(german.date(last_second_ms), "31. März 2026");
}

TEST(Formats, OwnersMonthNamesAreOptional) {
  const auto templates = Templates::create(
      {{"strings.de.json", R"({"format.months": "Jänner,Feber"})"}, {"strings.fr.json", "{}"}});
  ASSERT_OK(templates);
  const Shop shop = example_shop(*templates);
  const base::WallMs time_ms = base::wall_from_civil({2026, 2, 3, 0, 0, 0});
  EXPECT_EQ(Formats(shop, "de").date(time_ms), "3. Feber 2026");
  EXPECT_EQ(Formats(shop, "fr").date(time_ms), "3 février 2026");
}

TEST(Formats, UnknownLanguageSelectsTheDefaultOfTheLegalPages) {
  Shop shop = example_shop(Templates::built_in());
  for (const auto& [legal, expected] : {std::pair{"de", "de"}, {"et", "en"}}) {
    shop.settings = std::make_shared<const selling::Settings>(
        selling::Settings{.legal_pages = {{"terms", {{legal, ""}, {"en", ""}}}}});
    EXPECT_EQ(Formats(shop, "xx").language(), expected);
    EXPECT_EQ(Formats(shop, "en").language(), "en");
  }
}

}  // namespace
}  // namespace bookstore::documents
