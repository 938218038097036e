#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <sstream>

#include "catalogue/book_edit.h"
#include "catalogue/book_names.h"
#include "catalogue/files/export.h"
#include "catalogue/files/import_file.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/import/samples.h"
#include "catalogue/tables/table_source.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

using postgres::TestDatabase;
using testing::ElementsAre;

const std::string kAtlas = "9780306406157", kAlmanac = "9783161484100";

std::string onix_product(const std::string& isbn, const std::string& type,
                         const std::string& rest) {
  return "<Product><RecordReference>r" + isbn + "</RecordReference><NotificationType>" + type +
         "</NotificationType><ProductIdentifier><ProductIDType>15</ProductIDType><IDValue>" + isbn +
         "</IDValue></ProductIdentifier>" + rest + "</Product>\n";
}

std::string onix_supply(const std::string& price) {
  return "<ProductSupply><SupplyDetail><ProductAvailability>21</ProductAvailability>"
         "<Stock><OnHand>500</OnHand></Stock><Price><PriceType>02</PriceType><PriceAmount>" +
         price +
         "</PriceAmount><CurrencyCode>EUR</CurrencyCode></Price></SupplyDetail></ProductSupply>";
}

std::string onix_book(const std::string& isbn, const std::string& form = "BC") {
  return onix_product(isbn, "03",
                      "<DescriptiveDetail><ProductForm>" + form +
                          "</ProductForm><TitleDetail><TitleType>01</TitleType><TitleElement>"
                          "<TitleElementLevel>01</TitleElementLevel><TitleText>Kites</TitleText>"
                          "</TitleElement></TitleDetail></DescriptiveDetail>" +
                          onix_supply("20.00"));
}

std::string onix_feed(const std::string& products) {
  return "<ONIXMessage release=\"3.0\"><Header/>\n" + products + "</ONIXMessage>";
}

class CatalogueFiles : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    clear();
  }
  static TestDatabase& database() { return TestDatabase::shared(); }
  static postgres::Result query(const char* sql) {
    return database().pool().query({sql}, {}, database().deadline()).value();
  }
  static void clear() {
    query(
        "WITH b AS (DELETE FROM catalogue.book), c AS (DELETE FROM catalogue.cover) "
        "DELETE FROM inventory.stock");
  }
  static ImportReport load(const std::string& text, const ImportOptions& options = {}) {
    std::istringstream input(text);
    return import_file(input, text.size(),
                       {.currency = "EUR", .now_ms = database().clock().wall_ms()},
                       database().pool(), database().clock(), options)
        .value();
  }
  // Returns "ID PRICE STOCK" for each book, and its status unless it is on sale.
  static std::vector<std::string> offers() {
    std::vector<std::string> lines;
    const auto rows = query(
        "SELECT concat_ws(' ', book_id, price_minor, free, nullif(status, 'on_sale')) AS line FROM "
        "catalogue.book "
        "JOIN inventory.stock USING (book_id) ORDER BY book_id");
    for (const postgres::Row& row : rows.rows_or_die()) lines.push_back(row.text("line"));
    return lines;
  }
  static std::string exported() {
    std::string file;
    const auto books =
        export_catalogue(database().pool(), database().deadline(), [&](std::string_view text) {
          file += text;
          return absl::OkStatus();
        });
    EXPECT_OK(books);
    return file;
  }
};

TEST_F(CatalogueFiles, UsedCopiesWithoutIdAreSeparateOffersAndRepeatIsRejected) {
  const std::string file = "isbn,title,condition,price,stock\n" + kAtlas + ",Kites,new,20,4\n" +
                           kAtlas + ",Kites,good,8,1\n" + kAtlas + ",Kites,good,7,1\n";
  const ImportReport report = load(file);
  ASSERT_EQ(report.bad_lines.count, 1u);
  EXPECT_EQ(report.bad_lines.items[0].line, 4u);
  EXPECT_EQ(load(file).unchanged, 2);
  EXPECT_THAT(offers(), ElementsAre(kAtlas + " 2000 4", kAtlas + "-good 800 1"));
}

TEST_F(CatalogueFiles, AddedOfferTakesOnlyMissingBibliographicFieldsFromItsIsbn) {
  load("id,isbn,title,series,volume,description,condition,condition_note,barcodes,price\nn," +
       kAtlas + ",Kites,Skies,2,On kites.,new,,L-1,20\no," + kAlmanac +
       ",Knots,Ropes,5,Torn cover.,poor,Damp,L-2,3\n");
  const ImportReport report =
      load("id,isbn,title,condition,price\nu," + kAtlas + ",Old Kites,good,8\nv," + kAlmanac +
           ",,,9\nunpriced," + kAtlas + ",Kites,poor,\n");
  EXPECT_EQ(report.bad_lines.count, 1u);
  const auto rows = query(
      "SELECT concat_ws('|', title, series, volume, description, condition, condition_note, "
      "barcodes, price_minor) AS line FROM catalogue.book WHERE book_id > 'o' ORDER BY book_id");
  ASSERT_EQ(rows.rows(), 2u);
  EXPECT_EQ(rows.row_or_die().text("line"), "Old Kites|Skies|2|On kites.|good||{}|800");
  EXPECT_EQ(rows.row_or_die(1).text("line"), "Knots|Ropes|5||new||{}|900");
}

TEST_F(CatalogueFiles, FeedAppliesRepeatsInOrderAndKeepsStockAndUsedCopies) {
  load("id,isbn,title,condition,price,stock\nn," + kAtlas + ",Kites,new,10,3\nu," + kAtlas +
       ",Kites,good,4,1\n");
  const std::string feed = onix_feed(onix_book(kAtlas) + onix_book(kAlmanac) +
                                     onix_product(kAlmanac, "04", onix_supply("22.00")));
  EXPECT_TRUE(load(feed, {.remove_missing = true}).complete());
  EXPECT_THAT(offers(), ElementsAre(kAlmanac + " 2200 0", "n 2000 3", "u 400 1"));

  const ImportReport deleted =
      load(onix_feed(onix_product(kAtlas, "05", "") + onix_product(kAlmanac, "05", "")));
  EXPECT_EQ(deleted.withdrawn, 2);
  EXPECT_EQ(deleted.deleted, 1);
  EXPECT_THAT(deleted.warnings.items.at(0).reason, testing::HasSubstr("your copies are off sale"));
  EXPECT_THAT(offers(), ElementsAre("n 2000 3 delisted", "u 400 1"));
  load(onix_feed(onix_book(kAtlas)));
  EXPECT_THAT(offers(), ElementsAre("n 2000 3", "u 400 1"));
}

TEST_F(CatalogueFiles, ReservedCopyReturnsWithAllItsData) {
  load(
      "id,title,price,stock,condition,condition_note,description,shelf\n"
      "u,Kites,80,1,good,Signed.,First printing.,A1\n");
  query("INSERT INTO catalogue.cover (book_id, url, name, bytes) VALUES ('u', '', md5(''), 'x')");
  const std::string before = exported();
  const std::string row = "id,title,price,stock,status\nu,Kites,80,1,";
  EXPECT_THAT(load(row + "reserved\n", {.dry_run = true}).changes.items,
              ElementsAre("u: taken off sale"));
  EXPECT_EQ(load(row + "reserved\n").withdrawn, 1);
  EXPECT_EQ(load(row + "reserved\n").withdrawn, 0);
  EXPECT_THAT(offers(), ElementsAre("u 8000 1 off_sale"));
  EXPECT_EQ(load(row + "active\n").changed, 1);
  EXPECT_EQ(exported(), before);
  EXPECT_EQ(query("SELECT 1 FROM catalogue.cover WHERE bytes = 'x'").rows(), 1u);
}

TEST_F(CatalogueFiles, FileWithoutStatusLeavesBookOffSale) {
  load(onix_feed(onix_book(kAtlas)));
  load("isbn,status\n" + kAtlas + ",draft\n");
  load(onix_feed(onix_book(kAtlas) + onix_product(kAtlas, "04", onix_supply("22.00"))));
  const ImportReport counted = load("isbn,stock\n" + kAtlas + ",2\n");
  EXPECT_THAT(counted.warnings.items.at(0).reason, testing::HasSubstr("stays off sale"));
  load(onix_feed(onix_product(kAtlas, "05", "")));
  load(onix_feed(onix_product(kAtlas, "04", onix_supply("23.00"))));
  EXPECT_THAT(offers(), ElementsAre(kAtlas + " 2300 2 off_sale"));
}

TEST_F(CatalogueFiles, OnlyDeletesBooksWithoutCopiesOrEditsAndHidesTheOthers) {
  load(
      "id,title,price,stock,condition\ncopies,A,1,1,new\nempty,B,1,0,new\npriced,C,1,0,new\n"
      "sold,D,1,1,new\ntyped,E,1,0,good\ndraft,F,1,0,new\n");
  load("id,price\npriced,2\n");
  query("UPDATE inventory.stock SET sold = 1 WHERE book_id = 'sold'");
  load("id,stock\nsold,0\n");
  BookRow typed{
      read_editable_book("typed", database().pool(), database().deadline()).value()->listed.book};
  typed.book.condition_note = "Signed.";
  ASSERT_OK(replace_book(typed, std::nullopt, database().pool(), database().deadline()));

  const std::string file = "id,title,price,stock,status\nlisted,G,1,0,\ndraft,F,1,0,draft\n";
  for (const bool dry_run : {true, false}) {
    const ImportReport report = load(file, {.dry_run = dry_run, .remove_missing = true});
    EXPECT_EQ(report.withdrawn, 1);
    EXPECT_EQ(report.removed, 5);
    EXPECT_EQ(report.deleted, 1);
  }
  EXPECT_THAT(offers(),
              ElementsAre("copies 100 1 delisted", "draft 100 0 off_sale", "listed 100 0",
                          "priced 200 0 delisted", "sold 100 -1 delisted", "typed 100 0 delisted"));
  EXPECT_EQ(load(file, {.remove_missing = true}).removed, 0);
}

TEST_F(CatalogueFiles, CountByIsbnPrefersTheCopyThatIsOnSale) {
  load("id,isbn,title,condition,price,stock\na," + kAtlas + ",Kites,good,8,1\nb," + kAtlas +
       ",Kites,poor,3,1\n");
  load("id,status\na,sold\n");
  EXPECT_TRUE(load("isbn,stock\n" + kAtlas + ",2\n").complete());
  EXPECT_THAT(offers(), ElementsAre("a 800 0 off_sale", "b 300 2"));
}

TEST_F(CatalogueFiles, RowWithoutSkuIsIdentifiedByItsTitle) {
  const std::string file =
      "name,sku,price,series,volume,condition_note\nKites,,9,,,\nKnots,,8,K,1,\nKnots,,8,K,2,"
      "\nKnots,,8,K,2,Torn\n";
  EXPECT_EQ(load(file).inserted, 4);
  EXPECT_EQ(load(file).unchanged, 4);
}

TEST_F(CatalogueFiles, SoldRowWithOnlyAnIsbnFindsTheOnlyUsedCopy) {
  load("id,isbn,title,condition,price,stock\na," + kAtlas + ",Kites,good,8,1\n");
  load("isbn,title,status\n" + kAtlas + ",Kites,draft\n");
  EXPECT_THAT(offers(), ElementsAre("a 800 1"));
  load("isbn,status\n" + kAtlas + ",sold\n");
  EXPECT_THAT(offers(), ElementsAre("a 800 0 off_sale"));
}

TEST_F(CatalogueFiles, FeedReturnsTheBookThatItDelistedBesideOneThatIsOffSale) {
  load("id,isbn,title,price,stock\na," + kAtlas + ",Kites,8,1\nb," + kAtlas + ",Kites,9,1\n");
  load("id,status\nb,draft\n");
  load(onix_feed(onix_product(kAtlas, "05", "")));
  EXPECT_TRUE(load(onix_feed(onix_book(kAtlas))).complete());
  EXPECT_THAT(offers(), ElementsAre("a 2000 1", "b 900 1 off_sale"));
}

TEST_F(CatalogueFiles, OldExportReportsThatItPutsABookBackOnSale) {
  load("id,title,price\na,Kites,9\n");
  std::string old = exported();
  load("id,status\na,reserved\n");
  EXPECT_EQ(load(old, {.dry_run = true}).warnings.items.at(0).reason,
            "status: puts the book back on sale");
  load(old.erase(old.find("on_sale"), 7));
  EXPECT_THAT(offers(), ElementsAre("a 900 0 off_sale"));
}

TEST_F(CatalogueFiles, TruncatedFeedAndSkippedRecordRemoveNothing) {
  load("id,isbn,title,price\nkept," + kAlmanac + ",Kites,10\n");
  const std::string feed = onix_feed(onix_book(kAtlas) + onix_book(kAlmanac, "ED"));
  const ImportReport cut = load(feed.substr(0, feed.size() - 60), {.remove_missing = true});
  EXPECT_NE(cut.read_error, "");
  EXPECT_EQ(cut.inserted, 1);
  EXPECT_EQ(load(feed, {.remove_missing = true}).skipped.count, 1u);
  EXPECT_THAT(offers(), ElementsAre(kAtlas + " 2000 0", "kept 1000 0"));
}

TEST_F(CatalogueFiles, CurrencyChangeIsAWarningAndAFeedNeedsTheShopsCurrencyForIt) {
  const std::string table = "isbn,title,price,currency\n" + kAtlas + ",Kites,10,GBP\n";
  const std::string feed = onix_feed(onix_book(kAtlas));
  EXPECT_THAT(load(table).source.warnings, testing::IsEmpty());
  const auto refused = import_text(feed, database().pool(), database().clock(), {});
  EXPECT_THAT(refused.value().bad_lines.items.at(0).reason, testing::HasSubstr("--currency"));
  EXPECT_THAT(load(feed).source.warnings,
              ElementsAre(testing::HasSubstr("GBP 10.00 to EUR 20.00")));
  EXPECT_THAT(load(table).source.warnings,
              ElementsAre(testing::HasSubstr("EUR 20.00 to GBP 10.00")));
}

TEST_F(CatalogueFiles, FeedReportNamesListedBookOfSkippedRecordAndPriceOfZero) {
  load("id,isbn,title,price\nkept," + kAlmanac + ",Kites,10\n");
  const ImportReport report = load(onix_feed(onix_book(kAlmanac, "ED") + onix_book(kAtlas, "ED") +
                                             onix_product(kAtlas, "03", onix_supply("0.00"))));
  ASSERT_EQ(report.warnings.count, 1u);
  EXPECT_THAT(report.warnings.items[0].reason, testing::StartsWith("kept is still listed"));
  EXPECT_THAT(report.bad_lines.items.at(0).reason, testing::HasSubstr("a price of 0"));
}

TEST_F(CatalogueFiles, EditSurvivesFeedsUntilItIsReleased) {
  const std::string feed = onix_feed(onix_book(kAtlas));
  load(feed);
  const std::string edit = "isbn,title,subtitle,price\n" + kAtlas + ",Kites,Our own,5\n";
  load(edit);
  EXPECT_EQ(load(edit).unchanged, 1);
  const ImportReport report = load(feed);
  EXPECT_EQ(report.unchanged, 1);
  EXPECT_EQ(report.withheld_prices.items.at(0).reason,
            "your price EUR 5.00 stays; the feed has EUR 20.00");
  load("isbn,release_fields\n" + kAtlas + ",price\n");
  EXPECT_EQ(load(onix_feed(onix_book(kAtlas, "BB"))).withheld_prices.count, 0u);
  EXPECT_THAT(exported(), testing::ContainsRegex("Our own,.*hardcover,.*20.00,.*,subtitle,0"));
}

TEST_F(CatalogueFiles, OldExportDoesNotLiftEmbargo) {
  load("id,title,price\na,Kites,9\n");
  const std::string old = exported();
  load("id,Street date\na,2150-04-03\n");
  EXPECT_EQ(load(old).warnings.count, 1u);
  EXPECT_THAT(exported(), testing::HasSubstr("2150-04-03"));
}

TEST_F(CatalogueFiles, FurtherOfferOfForthcomingBookIsForthcoming) {
  load("id,isbn,title,price,supplier_availability\na," + kAtlas + ",Kites,9,forthcoming\nb," +
       kAtlas + ",,8,\n");
  EXPECT_THAT(exported(), testing::ContainsRegex("8.00,EUR,0,forthcoming"));
}

TEST_F(CatalogueFiles, UnclearEmbargoRefusesItsRow) {
  const ImportReport report = load(
      "id,title,price,embargo_date\na,Kites,9,03/04/2150\nb,Knots,9,soon\nc,Maps,9,2150-04-03\n");
  EXPECT_EQ(report.bad_lines.count, 2u);
  EXPECT_THAT(offers(), ElementsAre("c 900 0"));
}

TEST_F(CatalogueFiles, DraftWithdrawsBookUnlessTheFileAlsoOffersIt) {
  load("id,title,price\na,Kites,10\nb,Knots,10\n");
  EXPECT_TRUE(load("id,title,price,status\na,Kites,10,draft\nb,Knots,11,active\nb,Knots,12,draft\n")
                  .complete());
  EXPECT_THAT(offers(), ElementsAre("a 1000 0 off_sale", "b 1100 0"));
}

TEST_F(CatalogueFiles, ReportListsAreBoundedAndCountsAreExact) {
  std::string file = "id,title,price\n";
  for (int i = 0; i < 1'050; ++i) file += "a,Kites,unpriced\n";
  const ImportReport report = load(file);
  EXPECT_EQ(report.bad_lines.count, 1'050u);
  EXPECT_EQ(report.bad_lines.items.size(), report.bad_lines.kItemsMax);
}

TEST_F(CatalogueFiles, ImportOfOldExportRestoresNoSoldCopiesButAppliesEditedStock) {
  const auto sell_one = [] { query("UPDATE inventory.stock SET sold = sold + 1"); };
  load("id,title,price,stock\na,Kites,10,778\n");
  const auto ship_one = [] { query("UPDATE inventory.stock SET fulfilled = fulfilled + 1"); };
  sell_one();
  ship_one();
  sell_one();
  std::string file = exported();  // Has 777 on hand, of which 776 are available.
  ship_one();
  EXPECT_EQ(load(file).unchanged, 1);
  EXPECT_THAT(offers(), ElementsAre("a 1000 776"));
  load(file.replace(file.find("777"), 3, "12"));
  EXPECT_THAT(offers(), ElementsAre("a 1000 12"));
}

// Text from the pieces that CSV, spreadsheets and the importer's heuristics treat specially.
std::string awkward_text() {
  static const std::vector<std::string> pieces = {
      "=",  "+",   "-",     "@",        "007", ";",        ",",          "\"",    "'",
      "\\", "\\n", "|",     " ",        "\n",  "\n\n",     "<b>",        "&amp;", "Ünal",
      "書", "N/A", " and ", "(editor)", "1E5", "Lee, Ada", "(Kites, #2)"};
  std::string text;
  for (int left = *rc::gen::inRange(0, 5); left > 0; --left) text += *rc::gen::elementOf(pieces);
  return text;
}

template <class Enum>
Enum any_value() {
  return static_cast<Enum>(*rc::gen::inRange<size_t>(0, kNames<Enum>.size()));
}

BookRow any_row(const std::string& id) {
  const auto texts = [] { return std::vector{awkward_text(), awkward_text()}; };
  const auto one_of = [](std::vector<std::string> values) { return *rc::gen::elementOf(values); };
  Book book{.id = id,
            .title = awkward_text() + "x" + awkward_text(),
            .authors = texts(),
            .language = one_of({"und", "de"}),
            .subjects = texts(),
            .description = awkward_text(),
            .price = {one_of({"EUR", "JPY", "KWD"}), *rc::gen::inRange<int64_t>(1, 2'000'000)},
            .subtitle = awkward_text(),
            .contributors = {{awkward_text(), any_value<Role>()}},
            .publisher = awkward_text(),
            .binding = any_value<Binding>(),
            .series = awkward_text(),
            .volume = one_of({"", "3", "3.5", "1-3"}),
            .other_titles = texts(),
            .publication_date = one_of({"", "1999", "1999-02", "1999-02-28"}),
            .availability = any_value<Availability>(),
            .condition = any_value<Condition>(),
            .condition_note = awkward_text(),
            .barcodes = {one_of({"", "036000291452", "B00KITES00"})},
            .edition = awkward_text(),
            .page_count = 320,
            .shelf_location = awkward_text(),
            .sales_rank = 1'000,
            .staff_pick = *rc::gen::arbitrary<bool>(),
            .embargo_date = one_of({"", "1999-02-03"}),
            .status = any_value<SaleStatus>(),
            .protected_fields = {"cover_url", "price"}};
  if (*rc::gen::arbitrary<bool>()) book.isbn13 = kAtlas;
  if (*rc::gen::arbitrary<bool>()) book.year = *rc::gen::element(-400, 8, 2011);
  book.initial_stock = *rc::gen::inRange(0, 50);
  return {book, book.initial_stock, one_of({"", "https://covers.example/a,b;c.jpg?w=1&h=2"})};
}

TEST_F(CatalogueFiles, ExportImportedIntoEmptyCatalogueGivesEqualBooks) {
  // One case has many books, because a case costs several transactions.
  rc::detail::TestParams params = rc::detail::configuration().testParams;
  params.maxSuccess = 3;
  params.disableShrinking = true;
  const auto result = rc::detail::checkTestable(
      [] {
        clear();
        std::vector<BookRow> rows;
        for (int i = 100; i < 180; ++i) {
          BookRow row = *rc::gen::resize(
              100, rc::gen::exec([i] { return any_row("00" + std::to_string(i)); }));
          // Otherwise the offers of one ISBN would fill each other's empty fields.
          for (const auto name : kNames<Field>) row.replaced.insert(*from_name<Field>(name));
          if (!validate(row).refusal) rows.push_back(std::move(row));
        }
        RC_ASSERT(rows.size() > 20u);
        for_each_book_field([&](Field, std::string_view name, auto member) {
          const auto is_set = [&](const BookRow& row) {
            return row.book.*member != Book().*member;
          };
          if (std::ranges::none_of(rows, is_set))
            RC_FAIL("any_row() must set " + std::string(name));
        });
        RC_ASSERT(import_books(rows, {}, database().pool(), database().deadline())->complete());
        const std::string file = exported();
        clear();
        RC_ASSERT(load(file).complete());
        for (const BookRow& row : rows) {
          const auto stored =
              read_editable_book(row.book.id, database().pool(), database().deadline());
          RC_ASSERT(stored.value()->listed.book == row.book);
        }
        RC_ASSERT(exported() == file);
      },
      rc::detail::TestMetadata{}, params);
  std::ostringstream message;
  rc::detail::printResultMessage(result, message);
  EXPECT_TRUE(result.is<rc::detail::SuccessResult>()) << message.str();
}

TEST_F(CatalogueFiles, LiveModeLeavesOnlyStockThatTheOwnerCounted) {
  const auto withdraw = [] {
    return withdraw_samples(*open_sample_table(), database().pool()).value();
  };
  ASSERT_EQ(load_samples(*open_sample_table(), database().pool()).value(), 340);
  // bk_0001 becomes another book that happens to have the sample's id and stock.
  load(
      "id,title,description,price,stock\nbk_0001,Kites,Our own,5.00,193\nbk_0002,,,6.00,\n"
      "bk_0003,,,7.00,4\nown,Atlas,,8.00,2\n");
  EXPECT_THAT(withdraw(), testing::ContainsRegex("removed 337, .* of 1 .* kept 1 "));
  EXPECT_THAT(query("SELECT array_agg(book_id || ' ' || free ORDER BY book_id) AS books "
                    "FROM catalogue.book JOIN inventory.stock USING (book_id)")
                  .row_or_die()
                  .texts("books"),
              ElementsAre("bk_0001 193", "bk_0002 0", "bk_0003 4", "own 2"));
  EXPECT_EQ(
      query("SELECT count(*) FROM inventory.stock WHERE free > 0").row_or_die().int64("count"), 3);
  EXPECT_EQ(withdraw(), "");
  clear();
  EXPECT_EQ(load_samples(*open_sample_table(), database().pool()).value(), 0);
  query("DELETE FROM catalogue.live_mode");
}

}  // namespace
}  // namespace bookstore::catalogue
