#include "catalogue/import/book_validation.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <functional>

#include "catalogue/import/text_encoding.h"

namespace bookstore::catalogue {
namespace {

BookRow valid_row() {
  return {.book = {.id = "b-1", .title = "Tides", .language = "en", .price = {"EUR", 900}}};
}

using RowChanges = std::vector<std::pair<std::string, std::function<void(BookRow&)>>>;

TEST(BookValidation, NormalisesWithoutWarnings) {
  BookRow row = valid_row();
  row.book.isbn13 = "0-306-40615-2";
  row.book.title = " Tides\n of <b> ";
  row.book.language = "Deutsch";
  row.book.subjects = {"sea; coast", " ", "sea;  coast"};
  row.book.description = "One.\r\n\r\n\r\nTwo. \nThree.\n";
  const Validation result = validate(row);
  EXPECT_FALSE(result.refusal);
  EXPECT_TRUE(result.warnings.empty());
  EXPECT_EQ(row.book.isbn13, "9780306406157");
  EXPECT_EQ(row.book.title, "Tides of <b>");
  EXPECT_EQ(row.book.language, "de");
  EXPECT_EQ(row.book.subjects, std::vector<std::string>{"sea; coast"});
  EXPECT_EQ(row.book.description, "One.\n\nTwo.\nThree.");
}

TEST(BookValidation, VolumeNumberIsStoredAsDigits) {
  const auto stored = [](const char* volume) {
    BookRow row = valid_row();
    row.book.volume = volume;
    EXPECT_TRUE(validate(row).warnings.empty()) << volume;
    return row.book.volume;
  };
  for (const char* volume : {"VI", "Bd. 6", "Book Six", "006", "#6", "No. 6", "6. Band"})
    EXPECT_EQ(stored(volume), "6") << volume;
  EXPECT_EQ(stored("Vols. I-III"), "1-3");
  for (const char* volume : {"1.10", "2019-20", "Spring 2024", "Volume C", "Vol. 2 Part 1", "Book"})
    EXPECT_EQ(stored(volume), volume);
}

TEST(BookValidation, BadOptionalFieldIsDroppedWithWarning) {
  for (const auto& [field, change] : RowChanges{
           {"year", [](BookRow& row) { row.book.year = 20'011; }},
           {"publication_date", [](BookRow& row) { row.book.publication_date = "2023-02-29"; }},
           {"publication_date", [](BookRow& row) { row.book.publication_date = "2023-2"; }},
           {"volume", [](BookRow& row) { row.book.volume = std::string(41, '1'); }},
           {"barcodes", [](BookRow& row) { row.book.barcodes = {std::string(65, '1')}; }},
           {"cover", [](BookRow& row) { row.cover_url = "file:///cover.png"; }}}) {
    BookRow row = valid_row();
    change(row);
    const Validation result = validate(row);
    EXPECT_FALSE(result.refusal) << field;
    ASSERT_EQ(result.warnings.size(), 1u) << field;
    EXPECT_EQ(result.warnings[0].field, field);
    EXPECT_EQ(row.book, valid_row().book) << field;
    EXPECT_EQ(row.cover_url, "");
  }
}

TEST(BookValidation, DroppedFieldDoesNotClearStoredValue) {
  BookRow row = valid_row();
  row.book.language = "not a language";
  row.replaced = {Field::kLanguage, Field::kSubtitle};
  validate(row);
  EXPECT_EQ(row.book.language, "und");
  EXPECT_EQ(row.replaced, std::set{Field::kSubtitle});
}

TEST(BookValidation, BadIdentityPriceOrStockRefusesRow) {
  for (const auto& [field, change] :
       RowChanges{{"id", [](BookRow& row) { row.book.id = "a b"; }},
                  {"id", [](BookRow& row) { row.book.id = "."; }},
                  {"id", [](BookRow& row) { row.book.id = ".."; }},
                  {"isbn13", [](BookRow& row) { row.book.isbn13 = "9780306406158"; }},
                  {"title", [](BookRow& row) { row.book.title = "Caf\xE9"; }},
                  {"currency", [](BookRow& row) { row.book.price.currency = ""; }},
                  {"price", [](BookRow& row) { row.book.price.minor = -1; }},
                  {"stock", [](BookRow& row) { row.stock = -1; }}}) {
    BookRow row = valid_row();
    change(row);
    EXPECT_EQ(validate(row).refusal.value_or(RowProblem{}).field, field);
  }
}

TEST(BookValidation, LongTextAndListAreShortened) {
  BookRow row = valid_row();
  for (int i = 0; i < 200; ++i) {
    row.book.subtitle += "words ";
    row.book.publisher += "海";
    row.book.authors.push_back("Author " + std::to_string(i));
  }
  EXPECT_EQ(validate(row).warnings.size(), 3u);
  EXPECT_TRUE(row.book.subtitle.ends_with(" words…")) << row.book.subtitle;
  EXPECT_EQ(count_characters(row.book.publisher), 66u);
  EXPECT_EQ(row.book.authors.size(), kListItemsMax);
}

RC_GTEST_PROP(BookValidation, ResultIsValidAndUnchangedBySecondPass,
              (const std::string& part, uint8_t repeats)) {
  std::string text;
  for (int i = 0; i <= repeats % 16; ++i) text += part;
  BookRow row = valid_row();
  Book& book = row.book;
  book.publisher = book.description = book.volume = book.publication_date = book.language = text;
  book.authors = book.barcodes = {text, part};
  book.contributors = {{text, Role::kEditor}};
  row.cover_url = text;
  RC_ASSERT(!validate(row).refusal);
  RC_ASSERT(printable(book.publisher) && book.publisher.size() <= kNameBytesMax);
  BookRow again = row;
  RC_ASSERT(validate_strictly(again).empty());
  RC_ASSERT(again.book == book);
}

}  // namespace
}  // namespace bookstore::catalogue
