#include <gtest/gtest.h>

#include "catalogue/tables/test_tables.h"
#include "spreadsheet/test_workbook.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

std::string header_error(const std::string& names) {
  return read_table(names + "\n", {}).error;
}

Fields fields_of(const SourceSummary& summary) {
  Fields fields;
  for (const SourceColumn& column : summary.columns) fields.push_back(column.field);
  return fields;
}

TEST(TableColumns, AliasesAreRecognisedInAnyCaseAndOrder) {
  EXPECT_EQ(fields_of(read_table("Qty,Shelf, Author,PRICE,WÄHRUNG,SKU,Book-Title\n").summary),
            (Fields{"stock", "shelf_location", "authors", "price", "currency", "id", "title"}));
}

TEST(TableColumns, CanonicalNameWinsAndTwoStockAliasesAreAnError) {
  EXPECT_EQ(fields_of(read_table("sku,id,rrp,price,qty,stock\n").summary),
            (Fields{"", "id", "", "price", "", "stock"}));
  EXPECT_TRUE(header_error("id,title,qty,on hand")
                  .starts_with("the columns 'qty' and 'on hand' both mean stock"));
  EXPECT_NE(header_error("id,title,Title,price"), "");
}

TEST(TableColumns, ConflictingPriceColumnsBothKeepTheirField) {
  EXPECT_EQ(fields_of(describe_table("id,Price,Price\na,4,5\n", {}).value()),
            (Fields{"id", "price", "price"}));
}

TEST(TableColumns, ErrorNamesMissingColumns) {
  EXPECT_EQ(header_error("EAN,Bestand"), "") << "a stock-only file is valid";
  EXPECT_NE(header_error("name,price").find("isbn13 (or else title, authors and price);"),
            std::string::npos);
  EXPECT_EQ(header_error("notes,price").find("book data"), std::string::npos);
  EXPECT_NE(header_error("id,price_minor").find("needs currency;"), std::string::npos);
  EXPECT_NE(header_error("id,notes").find("a column with book data"), std::string::npos);
  EXPECT_NE(header_error("").find("the file is empty"), std::string::npos);
}

TEST(TableColumns, PriceColumnStatesItsCurrency) {
  for (const std::string name :
       {"Price (GBP)", "price GBP", "Preis in £", "Price [£]", "price_gbp"})
    EXPECT_EQ(book_of(name, "14.99").price, (money::Money{"GBP", 1'499})) << name;
  EXPECT_NE(header_error("id,price (EUR),price (USD)"), "");
  EXPECT_EQ(book_of("price (USD),price (EUR)", "9,8").price, (money::Money{"EUR", 800}));
}

TEST(TableColumns, IgnoredPriceStatusOrStockColumnIsWarning) {
  const std::string file = "id,title,Web price,Shop state,Qty back room,Shelf\n";
  const Fields warnings = read_table(file).summary.warnings;
  ASSERT_EQ(warnings.size(), 3u);
  EXPECT_NE(warnings[0].find("'Web price' is ignored, but looks like a price"), std::string::npos);
  EXPECT_EQ(read_table(file, {.mapping = {{"web price", "ignore"}}}).summary.warnings.size(), 2u);
}

TEST(TableColumns, MappingOverridesRecognisedNames) {
  const std::string file = "Laoseis mai\n\nKood;Nimi;Price;Müük\nk1;Kevade;4;9,50\n";
  const auto described = describe_table(file, {});
  ASSERT_OK(described);
  EXPECT_EQ(described->columns.at(1).examples, Fields{"Kevade"});
  EXPECT_NE(read_table(file).error.find("--map"), std::string::npos);
  SourceOptions options{.currency = "EUR",
                        .mapping = {{"Kood", "id"}, {"nimi", "title"}, {"Müük", "price"}}};
  EXPECT_EQ(row_of(read_table(file, options).records.at(0)).book.price.minor, 950);
  options.mapping[1] = {"Nim", "title"};
  EXPECT_NE(read_table(file, options).error.find("the column 'Nim'"), std::string::npos);
  options.mapping[1] = {"Nimi", "titl"};
  EXPECT_NE(read_table(file, options).error.find("unknown field 'titl'"), std::string::npos);
}

TEST(TableColumns, HeadingsAndSumsAreNotBooks) {
  const TableRead table = read_table(
      "sep=;\nAutumn list, by shelf;;\n;;\nISBN;Title;Price\nPoetry;;\n0306406152;Odes;7\n"
      "ISBN;Title;Price\nTotal;;7\n");
  ASSERT_EQ(table.records.size(), 4u) << table.error;
  EXPECT_EQ(table.records[1].line, 6u);
  EXPECT_EQ(row_of(table.records[1]).book.title, "Odes");
  for (const size_t i : {0, 2, 3}) EXPECT_TRUE(is_skipped(table.records[i])) << i;
}

TEST(TableColumns, RowMayLackOnlyInessentialColumns) {
  EXPECT_EQ(refusal_of(read_one("title,price,shelf", "Odes,7")), "");
  EXPECT_EQ(refusal_of(read_one("title,price", "Odes,7, ,")), "");
  EXPECT_EQ(refusal_of(read_one("title,price,stock", "7,3")),
            ": has 3 fields, but the first line has 4");
  EXPECT_EQ(refusal_of(read_one("title,price", "Odes,7,50")),
            ": has 4 fields, but the first line has 3");
}

TEST(TableColumns, WorkbookRowMayOmitCellsAndItsNumbersHaveDecimalPoints) {
  const TableRead table = read_table(spreadsheet::zip_parts(spreadsheet::workbook_parts(
      "<row r='2'><c t='s'><v>0</v></c><c t='s'><v>1</v></c><c t='s'><v>2</v></c></row>"
      "<row r='3'><c><v>261103571</v></c><c><v>8.5</v></c></row>"
      "<row r='5'><c><v>9780306406157</v></c><c><v>1.234</v></c><c><v>2</v></c></row>",
      "<si><t>ISBN</t></si><si><t>Price</t></si><si><t>Stock</t></si>")));
  ASSERT_EQ(table.records.size(), 2u) << table.error;
  EXPECT_EQ(row_of(table.records[0]).book.isbn13, "9780261103573");
  EXPECT_EQ(row_of(table.records[0]).book.price.minor, 850);
  EXPECT_EQ(table.records[1].line, 5u);
  EXPECT_EQ(refusal_of(table.records[1]), "price: has too many decimals; EUR allows 2");
}

TEST(TableColumns, TabSeparatedTitleMayStartWithQuote) {
  const TableRead table = read_table("id\ttitle\tprice\na\t\"Hush\" and More\t7\nb\tOdes\t8\n");
  EXPECT_EQ(row_of(table.records.at(0)).book.title, "\"Hush\" and More");
  EXPECT_EQ(table.records.at(1).line, 3u);
}

TEST(TableColumns, WorkbookCurrenciesFormulasAndUnreadSheetsAreChecked) {
  spreadsheet::Parts parts = spreadsheet::workbook_parts(
      "<row><c t='s'><v>0</v></c><c t='s'><v>1</v></c><c t='s'><v>2</v></c></row>"
      "<row><c><v>1</v></c><c s='1'><v>10.6893</v></c><c s='3'><v>4</v></c></row>"
      "<row><c><v>2</v></c><c s='2'><v>10</v></c></row>"
      "<row><c><v>3</v></c><c><v>10</v></c><c><f>C2+1</f></c></row>",
      "<si><t>SKU</t></si><si><t>Price</t></si><si><t>Stock</t></si>",
      "<numFmts><numFmt numFmtId='164' formatCode='0.00 \"€\"'/>"
      "<numFmt numFmtId='165' formatCode='\"$\"0.00'/>"
      "<numFmt numFmtId='166' formatCode='0 \"copies\"'/></numFmts><cellXfs><xf/>"
      "<xf numFmtId='164'/><xf numFmtId='165'/><xf numFmtId='166'/></cellXfs>");
  const TableRead table = read_table(spreadsheet::zip_parts(parts));
  EXPECT_EQ(row_of(table.records.at(0)).book.price.minor, 1'069);
  EXPECT_EQ(row_of(table.records.at(0)).stock, 4);
  EXPECT_EQ(refusal_of(table.records.at(1)), "price: is in '$', but the currency is EUR");
  EXPECT_NE(refusal_of(table.records.at(2)).find("stock: the formula has no result"),
            std::string::npos);
  EXPECT_FALSE(table.summary.may_lack_books);
  parts["xl/workbook.xml"] =
      "<workbook><sheet name='New' r:id='one'/><sheet name='Used' r:id='one'/></workbook>";
  EXPECT_TRUE(read_table(spreadsheet::zip_parts(parts)).summary.may_lack_books);
}

TEST(TableColumns, SoldColumnCausesWarningAndMayBeMappedToHidden) {
  const std::string file = "id,title,Date Sold\na,Odes,2024-03-09\n";
  EXPECT_NE(read_table(file).summary.warnings.at(0).find("'Date Sold'"), std::string::npos);
  EXPECT_EQ(row_of(read_table(file, {.mapping = {{"Date Sold", "hidden"}}}).records.at(0)).action,
            RowAction::kWithdraw);
}

}  // namespace
}  // namespace bookstore::catalogue
