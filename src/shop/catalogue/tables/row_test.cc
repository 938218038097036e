#include <gtest/gtest.h>

#include <set>

#include "catalogue/tables/test_tables.h"
#include "ids/ids.h"

namespace bookstore::catalogue {
namespace {

TEST(TableRow, ValidRowYieldsEveryField) {
  const SourceRecord record = read_one(
      "isbn,title,author,translator,year,pub date,language,genres,description,price,qty,binding,"
      "condition,publisher,original title,image",
      "0-261-10357-1,\"Salt &amp; Ash (Tides, #2)\",Ada Reed,Tom Hale,c1954,31.01.2020,English,"
      "\"Sea, History > War\",<p>One</p><p>Two</p>,\"€ 12,50\",\"7,00\",Trade Paperback,"
      "Used - Very Good,Quay,Sool,\"https://c.example/1.jpg, https://c.example/2.jpg\"");
  EXPECT_EQ(warnings_of(record), "");
  EXPECT_EQ(export_record(row_of(record).book, row_of(record).stock, row_of(record).cover_url),
            "a,9780261103573,\"Salt & Ash (Tides, #2)\",,Ada Reed,Tom Hale (translator),Quay,"
            "paperback,Tides,2,Sool,1954,2020-01-31,en,\"Sea; History; War\",\"One\n\nTwo\",12.50,"
            "EUR,7,,very_good,,,https://c.example/1.jpg,,,,,,,on_sale,,7\r\n");
}

TEST(TableRow, EmptyCellsAndPlaceholdersStateNothing) {
  const SourceRecord record = read_one("isbn,author,year,language,price,stock", "n/a,-,0, ,,");
  EXPECT_EQ(row_of(record).book, (Book{.id = "a", .language = "und", .price = {"EUR", 0}}));
  EXPECT_EQ(row_of(record).stock, std::nullopt);
  EXPECT_EQ(warnings_of(record), "");
}

TEST(TableRow, BadOptionalFieldIsWarning) {
  const std::pair<std::string, Fields> cases[] = {
      {"year", {"19x4", "99999", "1954.5", "1999/2001", "54", "undated"}},
      {"publication_date", {"soon"}},
      {"language", {"Elvish"}},
      {"binding", {"Scroll"}},
      {"isbn13", {"no number"}},
      {"stock", {"many", "1.5", "1.000", "1000000001"}}};
  for (const auto& [name, values] : cases) {
    for (const std::string& value : values) {
      const SourceRecord record = read_one("title," + name, "Odes," + value);
      EXPECT_TRUE(warnings_of(record).starts_with(name + ": ")) << value;
      EXPECT_EQ(row_of(record).book, book_of("title", "Odes")) << value;
      EXPECT_EQ(row_of(record).stock, std::nullopt);
    }
  }
}

TEST(TableRow, BadPriceCurrencyIsbnOrStatusRefusesRow) {
  const std::pair<std::string, Fields> cases[] = {
      {"isbn13", {"9780261103574", "978026110357", "1234567890123", "9.78E+12", "9780260000000"}},
      {"price", {"0", "-1", "free", "12.500", "$ 5"}},
      {"price_minor", {"0", "-1", "12.99", "99999999999999999999"}},
      {"currency", {"EURO", "QQQ", "$"}},
      {"status", {"review"}}};
  for (const auto& [name, values] : cases) {
    for (const std::string& value : values)
      EXPECT_TRUE(refusal_of(read_one(name, value)).starts_with(name + ": ")) << value;
  }
}

TEST(TableRow, IsbnIsReadFromAnyIntactCell) {
  for (const char* cells :
       {"=\"9780261103573\",", "'9780261103573,", "261103571,", "9780261103573.0,", "[0261103571],",
        "\"9,78026E+12\",0261103571", ",09780261103573", ",978026110357351299"})
    EXPECT_EQ(book_of("isbn,barcode", cells).isbn13, "9780261103573") << cells;
  EXPECT_EQ(book_of("isbn", "012345678905").barcodes, Fields{"012345678905"});
  EXPECT_EQ(book_of("barcode", "261103571").barcodes, Fields{"261103571"});
  EXPECT_NE(refusal_of(read_one("barcode", "9780261103574")), "");
}

TEST(TableRow, SalePriceAppliesOnlyWithinItsDates) {
  const std::string names = "price,sale price,sale start,sale end";
  const std::pair<const char*, int64_t> cases[] = {{"9,6,,", 600},
                                                   {"9,,,", 900},
                                                   {"9,0.00,,", 900},
                                                   {",6,,", 600},
                                                   {"9,6,2025-06-15,2025-06-15 23:59:59", 600},
                                                   {"9,6,2025-06-16,", 900},
                                                   {"9,6,,14.06.2025", 900},
                                                   {"9,6,,3/4/2025", 900}};
  for (const auto& [cells, minor] : cases)
    EXPECT_EQ(book_of(names, cells).price.minor, minor) << cells;
  for (const char* cells : {"9,6,,3/9/2025", "9,6,soon,", "9,12,,", "9,half,,"})
    EXPECT_NE(refusal_of(read_one(names, cells)), "") << cells;
}

TEST(TableRow, DraftIsWithdrawnEvenWithoutPrice) {
  for (const auto& [name, value] : {std::pair("status", "Entwurf"), std::pair("published", "FALSE"),
                                    std::pair("archived", "Y")}) {
    EXPECT_EQ(row_of(read_one(std::string("price,") + name, std::string("0,") + value)).action,
              RowAction::kWithdraw);
  }
  EXPECT_EQ(row_of(read_one("archived", "N")).action, RowAction::kUpsert);
  EXPECT_EQ(book_of("published", "2019-04").publication_date, "2019-04");
}

TEST(TableRow, OversoldStockIsZero) {
  EXPECT_EQ(row_of(read_one("stock", "-3")).stock, 0);
  EXPECT_EQ(row_of(read_one("stock,status", "4,Sold out")).stock, 0);
}

TEST(TableRow, TradeWordsYieldConditionAndUnknownOnesAreNeverNew) {
  const std::pair<const char*, Condition> cases[] = {{"Neu", Condition::kNew},
                                                     {"Near Fine", Condition::kLikeNew},
                                                     {"VG-/G", Condition::kVeryGood},
                                                     {"Gebraucht - gut", Condition::kGood},
                                                     {"Used: fair", Condition::kAcceptable},
                                                     {"not quite new", Condition::kUsed}};
  for (const auto& [text, condition] : cases)
    EXPECT_EQ(book_of("condition", text).condition, condition) << text;
  EXPECT_EQ(book_of("condition", "VG-/G").condition_note, "VG-/G");
  EXPECT_TRUE(is_skipped(read_one("format", "Kindle Edition")));
}

TEST(TableRow, DifferentSkusYieldDifferentValidIds) {
  std::string file = "sku,title\n";
  const Fields skus = {"A-1", "A/1", "A 1", "Ä1", "Ö1", std::string(70, 'x'), std::string(71, 'x')};
  for (const std::string& sku : skus) file += sku + ",Odes\n";
  std::set<std::string> ids;
  for (const SourceRecord& record : read_table(file).records) {
    EXPECT_TRUE(ids::valid_book_id(row_of(record).book.id));
    ids.insert(row_of(record).book.id);
  }
  EXPECT_EQ(ids.size(), skus.size());
  EXPECT_TRUE(ids.contains("A-1-fa771019a0b093b8")) << "stored ids depend on this value";
  EXPECT_NE(refusal_of(read_table("sku,title\n1.2E+11,Odes\n").records.at(0)), "");
}

TEST(TableRow, RowWithoutIdIsIdentifiedByIsbnOrElseByTitle) {
  const TableRead table = read_table("isbn,title,price\n0261103571,A,9\n,B,9\n,C,9\n,,9\n");
  EXPECT_EQ(row_of(table.records.at(0)).book.id, "9780261103573");
  EXPECT_TRUE(row_of(table.records.at(0)).by_isbn);
  EXPECT_NE(row_of(table.records.at(1)).book.id, row_of(table.records.at(2)).book.id);
  EXPECT_EQ(refusal_of(table.records.at(3)),
            "isbn13: is required because the file has no id column");
}

TEST(TableRow, NegatedOrContradictedGradeIsUsedWithWarning) {
  for (const char* text : {"not good", "Gebraucht - nicht gut", "Fine but hinge broken"}) {
    EXPECT_EQ(book_of("condition", text).condition, Condition::kUsed) << text;
    EXPECT_NE(warnings_of(read_one("condition", text)), "") << text;
  }
  EXPECT_EQ(book_of("condition", "Very good; not clipped").condition, Condition::kVeryGood);
}

TEST(TableRow, FirstOfSeveralSeriesIsStored) {
  const Book book = book_of("title", "\"Ebb (Tides, #4; Moons, #1)\"");
  EXPECT_EQ(book.series + "|" + book.volume, "Tides|4");
}

TEST(TableRow, SpreadsheetErrorIsNotPublished) {
  EXPECT_EQ(book_of("title,author,price", "#N/A,#REF!,5"), book_of("price", "5"));
}

TEST(TableRow, EmptyCellClearsItsFieldOnlyInAnExport) {
  const std::string names = "authors,condition,supplier_availability,other_titles";
  EXPECT_TRUE(row_of(read_one(names, ",,out_of_print,")).replaced.empty());
  EXPECT_TRUE(row_of(read_one(names + ",exported_stock", ",,out_of_print,,1"))
                  .replaced.contains(Field::kAuthors));
}

}  // namespace
}  // namespace bookstore::catalogue
