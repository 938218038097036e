#include "catalogue/files/import_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <thread>

#include "base/clock.h"
#include "base/random.h"
#include "ids/ids.h"
#include "inventory/store.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

using namespace std::string_literals;

std::string zip_starting_with(const std::string& name) {
  return "PK\x03\x04"s + std::string(26, '\0') + name;
}

TEST(FileKind, RecognisesTablesAndXmlInAnyEncoding) {
  for (const std::string& start :
       {""s, "id,title\na,<b>x</b>"s, "\xFF\xFEi\0d\0"s, zip_starting_with("[Content_Types].xml")})
    EXPECT_EQ(detect_file_kind(start).value(), FileKind::kTable) << start;
  for (const std::string& start : {"\xEF\xBB\xBF\n <?xml"s, "\xFF\xFE<\0?\0"s, "\0<\0?"s,
                                   "<ONIXMessage><Text><![CDATA[<html>"s})
    EXPECT_EQ(detect_file_kind(start).value(), FileKind::kOnix) << start;
}

TEST(FileKind, NamesUnsupportedFormats) {
  const std::pair<std::string, const char*> cases[] = {
      {"\x1F\x8B\x08", "gzip"},
      {"\xD0\xCF\x11\xE0", "Excel"},
      {"%PDF-1.7", "PDF"},
      {zip_starting_with("feed.xml"), "unpack"},
      {zip_starting_with("mimetype"), "OpenDocument"},
      {"PK\x03\x04", "ZIP"},
      {"<!DOCTYPE html><HTML>", "web page"},
      {"<Workbook xmlns='urn:schemas-microsoft-com:office:spreadsheet'>", "XML spreadsheet"}};
  for (const auto& [start, name] : cases)
    EXPECT_THAT(detect_file_kind(start).status().ToString(), testing::HasSubstr(name));
}

using postgres::TestDatabase;

constexpr char kHeader[] =
    "id,isbn13,title,authors,year,language,subjects,description,price_minor,currency,stock\n";

std::string row(const std::string& id, int price_minor, int stock) {
  return id + ",,Dune,Frank Herbert,1965,en,science fiction;ecology,\"A desert, a duke.\"," +
         std::to_string(price_minor) + ",EUR," + std::to_string(stock) + "\n";
}

class ImportTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    database_ = std::make_unique<TestDatabase>();
  }
  ImportReport load(const std::string& text, const ImportOptions& rule = {}) {
    auto report = import_text(text, database_->pool(), database_->clock(), rule);
    EXPECT_OK(report);
    return report.value_or(ImportReport{});
  }
  int64_t query_int(const std::string& sql) {
    sql_ = sql;
    const auto result = database_->pool().query({sql_}, {}, database_->deadline());
    EXPECT_OK(result);
    return result.ok() && !result->empty() ? result->row_or_die().int64("n") : -1;
  }
  int64_t free() { return query_int("SELECT free AS n FROM inventory.stock WHERE book_id = 'a'"); }
  int64_t audit_violations() {
    return query_int("SELECT count(*) AS n FROM inventory.published_audit");
  }

  int64_t shortfalls() {
    return query_int("SELECT count(*) AS n FROM inventory.published_shortfalls");
  }
  // Returns true if inventory holds a copy of book "a" for a new order.
  bool try_reserve() {
    return call_inventory(inventory::Phase::kPrepare,
                          ids::make_order_id(database_->clock(), random_).value,
                          1) == inventory::ResultCode::kPrepared;
  }

  // Sells and ships `quantity` copies of book "a".
  void ship(int64_t quantity) {
    const std::string order_id = reserve(quantity), change = std::to_string(-quantity);
    sell(order_id);
    query_int("SELECT 0 AS n FROM inventory.adjust_stock('shipment', '" + order_id +
              "', '{a}', '{" + change + "}', '{" + change + "}')");
  }

  // Reserves `quantity` copies of book "a", as the executor's prepare does. Returns the order id.
  std::string reserve(int64_t quantity) {
    const std::string order = ids::make_order_id(database_->clock(), random_).value;
    EXPECT_EQ(call_inventory(inventory::Phase::kPrepare, order, quantity),
              inventory::ResultCode::kPrepared);
    return order;
  }
  void sell(const std::string& order) {
    EXPECT_EQ(call_inventory(inventory::Phase::kCommit, order, 0),
              inventory::ResultCode::kCommitted);
  }
  inventory::ResultCode call_inventory(inventory::Phase operation, const std::string& order,
                                       int64_t quantity) {
    inventory::Store store(database_->pool(), "inventory");
    const auto results =
        store.call(operation, 1, {{order, {{"a", quantity}}, {}}}, database_->deadline());
    EXPECT_OK(results);
    return results.ok() ? results->front().code : inventory::ResultCode::kProtocolViolation;
  }
  // Returns a timestamp strictly between all earlier and all later events.
  base::WallMs now() {
    const base::WallMs moment = database_->clock().wall_ms() + 1;
    while (database_->clock().wall_ms() <= moment) std::this_thread::yield();
    return moment;
  }

  std::unique_ptr<TestDatabase> database_;
  base::SeededRandom random_{20261219};
  std::string sql_;
};

TEST_F(ImportTest, ImportsBooksWithStockAndIsIdempotent) {
  const std::string file = kHeader + row("a", 940, 7) + row("b", 1100, 0);
  const ImportReport first = load(file);
  EXPECT_EQ(first.inserted, 2);
  EXPECT_TRUE(first.recounts.items.empty()) << "new books are not recounts";
  EXPECT_EQ(query_int("SELECT free AS n FROM inventory.published_stock WHERE book_id = 'a'"), 7);
  const int64_t revision = query_int("SELECT max(revision) AS n FROM catalogue.published_books");

  const ImportReport second = load(file);
  EXPECT_EQ(second.inserted + second.changed, 0);
  EXPECT_TRUE(second.recounts.items.empty());
  EXPECT_EQ(second.unchanged, 2);
  EXPECT_EQ(query_int("SELECT max(revision) AS n FROM catalogue.published_books"), revision);
}

TEST_F(ImportTest, AppliesNewCountsAndIgnoresRepeatedOrOutdatedOnes) {
  load(kHeader + row("a", 940, 7));
  const base::WallMs before_the_sale = now();
  ship(2);
  const base::WallMs after_the_sale = now();
  EXPECT_EQ(free(), 5);

  const ImportReport same = load(kHeader + row("a", 940, 7), {.counted_at_ms = after_the_sale});
  EXPECT_EQ(free(), 5) << "a repeated count must not restore sold copies";
  EXPECT_EQ(same.repeated_counts, 1u) << "the repeated count is reported";
  const ImportReport counted = load(kHeader + row("a", 940, 12), {.counted_at_ms = after_the_sale});
  EXPECT_EQ(free(), 12) << "a new count replaces the stock";
  ASSERT_EQ(counted.recounts.count, 1u);
  EXPECT_EQ(counted.recounts.items[0].available_before, 5);
  EXPECT_EQ(counted.recounts.items[0].available_after, 12);
  const ImportReport old = load(kHeader + row("a", 940, 9), {.counted_at_ms = before_the_sale});
  EXPECT_EQ(free(), 12) << "the more recent count wins";
  EXPECT_EQ(old.outdated_counts, 1u);
  load(kHeader + row("a", 940, 9), {.counted_at_ms = before_the_sale, .recount = true});
  EXPECT_EQ(free(), 7) << "two of the nine were sold since";
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, MatchesBooksByIsbnWithoutIdColumn) {
  load("id,isbn,title,author,price,currency,stock\na,9780306406157,Atlas,Mara Lind,9.45,EUR,7\n");
  const ImportReport counted = load("ISBN;Qty\n0-306-40615-2;3\n9783161484100;2\n");
  EXPECT_EQ(counted.inserted, 0);
  ASSERT_EQ(counted.bad_lines.count, 1u) << "a new book needs more than a count";
  EXPECT_EQ(counted.bad_lines.items[0].line, 3u);
  EXPECT_EQ(counted.bad_lines.items[0].reason, "is a new book and lacks title, price");
  EXPECT_EQ(free(), 3);
  EXPECT_EQ(query_int("SELECT count(*) AS n FROM catalogue.published_books"), 1);
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, RejectsRowWithAmbiguousIsbn) {
  load(
      "id,isbn,title,price,currency,stock\na,9780306406157,Atlas,9.45,EUR,7\n"
      "b,9780306406157,Atlas in leather,94.50,EUR,1\n");
  const ImportReport counted = load("ISBN;Qty\n9780306406157;3\n");
  ASSERT_EQ(counted.bad_lines.count, 1u);
  EXPECT_EQ(counted.bad_lines.items[0].reason,
            "has an ISBN shared by a and b; add an id column to choose one");
  EXPECT_EQ(free(), 7);
}

TEST_F(ImportTest, RejectsNewBookWithoutPrice) {
  const ImportReport report = load("id,title,price,currency\na,Atlas,,EUR\n");
  ASSERT_EQ(report.bad_lines.count, 1u);
  EXPECT_EQ(report.bad_lines.items[0].reason, "is a new book and lacks price");
}

TEST_F(ImportTest, RemovesMissingBooksOnlyIfNoLineWasRejected) {
  load(kHeader + row("a", 940, 7) + row("b", 940, 7));
  const auto books = [this] {
    return query_int("SELECT count(*) AS n FROM catalogue.published_books");
  };
  EXPECT_EQ(load(kHeader + row("c", 940, 7) + "b,\n", {.remove_missing = true}).removed, 0);
  EXPECT_EQ(books(), 3) << "a rejected line prevents removal";
  EXPECT_EQ(load(kHeader + row("c", 940, 7), {.dry_run = true, .remove_missing = true}).removed, 2);
  EXPECT_EQ(books(), 3);
  EXPECT_EQ(load(kHeader + row("c", 940, 7), {.remove_missing = true}).removed, 2);
  EXPECT_EQ(books(), 1);
  load(kHeader + row("a", 940, 7));
  EXPECT_EQ(free(), 7) << "a later import restores the book";
}

TEST_F(ImportTest, DoesNotQueuePendingCoverTwice) {
  const std::string file = "id,title,price,cover_url\na,Atlas,9 EUR,https://example.org/a.jpg\n";
  EXPECT_EQ(load(file).covers_queued, 1u);
  EXPECT_EQ(load(file).covers_queued, 0u) << "the download is already queued";
}

TEST_F(ImportTest, DryRunReportsChangesAndEmptyCellKeepsStoredValue) {
  load("id,title,author,price,currency\na,Atlas,Mara Lind,9.45,EUR\n");
  const std::string mistyped = "id,title,author,price,currency\na,Atlas,,945,EUR\n";
  const ImportReport dry_run = load(mistyped, {.dry_run = true});
  EXPECT_EQ(dry_run.changes.items, (std::vector<std::string>{"a: price EUR 9.45 → EUR 945.00"}));
  EXPECT_EQ(query_int("SELECT price_minor AS n FROM catalogue.published_books"), 945);
  load(mistyped);
  EXPECT_EQ(query_int("SELECT cardinality(authors) AS n FROM catalogue.published_books"), 1);
}

TEST_F(ImportTest, ImportRestoresRemovedBook) {
  load(kHeader + row("a", 940, 7) + row("b", 940, 1));
  const auto deadline = base::Deadline::after(database_->clock(), 5'000);
  EXPECT_TRUE(*remove_book("a", database_->pool(), deadline));
  EXPECT_FALSE(*remove_book("a", database_->pool(), deadline));
  EXPECT_EQ(query_int("SELECT count(*) AS n FROM catalogue.published_books"), 1);
  load(kHeader + row("a", 940, 7));
  EXPECT_EQ(free(), 7);
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, RemovedBookCannotBeHeldUntilItIsAddedAgain) {
  const std::function<void()> removals[] = {
      [&] { EXPECT_TRUE(*remove_book("a", database_->pool(), database_->deadline())); },
      [&] { load("id,status\na,draft\n"); },
      [&] { load(kHeader + row("b", 940, 1), {.remove_missing = true}); }};
  for (const auto& remove : removals) {
    load(kHeader + row("a", 940, 7));
    load("id,status\na,active\n");
    const std::string sold = reserve(1), released = reserve(1);
    remove();
    sell(sold);
    call_inventory(inventory::Phase::kAbort, released, 0);
    EXPECT_FALSE(try_reserve());
    EXPECT_EQ(shortfalls(), 0) << "the sold copies are still on hand";
  }
  EXPECT_EQ(free(), 4);
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, RowThatRemovesABookAlsoCountsIt) {
  load(kHeader + row("a", 940, 2));
  sell(reserve(1));
  for (const char* file :
       {"id,status,stock\na,sold,0\n", "id,status,stock\na,verkauft,2\n", "id,status\na,sold\n",
        "id,is_sold\na,yes\n", "id,status,stock\na,archived,0\n",
        "id,status,stock,exported_stock\na,sold,0,0\n"}) {
    load("id,status,stock\na,active,2\n");
    EXPECT_EQ(load(file, {.dry_run = true}).recounts.count, 1u) << file;
    EXPECT_EQ(free(), 1) << file;
    EXPECT_EQ(load(file).withdrawn, 1) << file;
    EXPECT_EQ(free(), -1) << file;
    EXPECT_EQ(shortfalls(), 1) << file;
  }
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, SoldRowCountsABookThatWasRemovedBeforeAndOutdatesOlderFiles) {
  load(kHeader + row("a", 940, 1));
  load("id,status\na,reserved\n");
  const base::WallMs before_the_sale = now();
  load("id,status\na,sold\n");
  load(kHeader + row("a", 940, 1), {.counted_at_ms = before_the_sale});
  EXPECT_EQ(free(), 0);
}

TEST_F(ImportTest, DraftDoesNotCountABookThatALaterBatchOffers) {
  load(kHeader + row("a", 940, 7));
  ship(2);
  std::string file = "id,title,price,status,stock\na,Dune,9 EUR,draft,0\n";
  for (int i = 0; i < 100; ++i) file += "b" + std::to_string(i) + ",Emma,9 EUR,draft,0\n";
  load(file + "a,Dune,9 EUR,active,7\n");
  EXPECT_EQ(free(), 5);
  EXPECT_TRUE(try_reserve());
}

TEST_F(ImportTest, RepeatedCountOutdatesEarlierOnes) {
  load(kHeader + row("a", 940, 1));
  for (const int shipped : {0, 1}) {
    if (shipped > 0) ship(shipped);
    const base::WallMs second = now(), third = now();
    load(kHeader + row("a", 940, 1), {.counted_at_ms = third});
    EXPECT_EQ(load(kHeader + row("a", 940, 5), {.counted_at_ms = second}).outdated_counts, 1u);
    EXPECT_EQ(free(), 1 - shipped);
  }
}

TEST_F(ImportTest, UnsentParcelIsAddedUnlessARepeatedCountHasIncludedIt) {
  const auto adjust = [&](const std::string& arguments) {
    query_int("SELECT 0 AS n FROM inventory.adjust_stock(" + arguments + ")");
  };
  load(kHeader + row("a", 940, 3));
  sell(reserve(1));
  adjust("'shipment', 'shp_1', '{a}', '{-1}', '{-1}'");
  EXPECT_EQ(load(kHeader + row("a", 940, 3)).repeated_counts, 1u);
  adjust("'never_sent', 'shp_1', '{a}', '{1}', '{1}'");
  EXPECT_EQ(free(), 2);

  adjust("'shipment', 'shp_2', '{a}', '{-1}', '{-1}'");
  adjust("'refund', 'ref_1', '{a}', '{1}', '{0}'");
  load(kHeader + row("a", 940, 3));
  adjust("'never_sent', 'shp_2', '{a}', '{1}', '{1}'");
  EXPECT_EQ(free(), 2) << "the till has sold the returned copy";
}

TEST_F(ImportTest, RecountOptionAppliesRepeatedCount) {
  load(kHeader + row("a", 940, 7));
  ship(3);
  EXPECT_EQ(
      load(kHeader + row("a", 940, 7), {.counted_at_ms = now(), .recount = true}).recounts.count,
      1u);
  EXPECT_EQ(free(), 7);
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, RepeatedCountRemovesAReturnedCopyOnlyIfItIsLaterThanTheReturn) {
  const std::string file = kHeader + row("a", 940, 7);
  const base::WallMs counted_at_ms = now();
  load(file, {.counted_at_ms = counted_at_ms});
  query_int("SELECT 0 AS n FROM inventory.adjust_stock('refund', 'ref_1', '{a}', '{1}', '{0}')");
  load(file, {.counted_at_ms = counted_at_ms});
  EXPECT_EQ(free(), 8);
  load(file, {.counted_at_ms = now()});
  EXPECT_EQ(free(), 7) << "the till has sold the returned copy";
}

TEST_F(ImportTest, SameFileAfterATypedCountRestoresNoCopy) {
  load(kHeader + row("a", 940, 1));
  ship(1);
  load(kHeader + row("a", 940, 0), {.recount = true, .typed = true});
  EXPECT_EQ(load(kHeader + row("a", 940, 1)).repeated_counts, 1u);
  EXPECT_EQ(free(), 0);
}

TEST_F(ImportTest, CountIncludesReservedCopies) {
  load(kHeader + row("a", 940, 7));
  const std::string sold = reserve(3), released = reserve(2);
  const base::WallMs counted_at = now();
  sell(sold);
  // The count finds four copies while five are reserved, so free stock becomes negative.
  load(kHeader + row("a", 940, 4), {.counted_at_ms = counted_at});
  EXPECT_EQ(free(), 4 - 3 - 2);
  EXPECT_EQ(audit_violations(), 0);
  const std::string late = ids::make_order_id(database_->clock(), random_).value;
  EXPECT_EQ(call_inventory(inventory::Phase::kPrepare, late, 1), inventory::ResultCode::kVotedNo);
  EXPECT_EQ(call_inventory(inventory::Phase::kAbort, released, 0), inventory::ResultCode::kAborted);
  EXPECT_EQ(free(), 1);
  sell(reserve(1));
  EXPECT_EQ(free(), 0);
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, CountsConcurrentWithOrdersKeepStockConsistent) {
  load(kHeader + row("a", 940, 1'000));
  std::thread buyers([&] {
    for (int i = 0; i < 60; ++i) sell(reserve(1));
  });
  int64_t counts = 0;
  for (int i = 0; i < 40; ++i) {
    // The import runs slightly after the time of the count, so sales can occur in between.
    const base::WallMs counted_at = now();
    const int64_t on_the_shelf = 1'000 + i;
    counts += static_cast<int64_t>(
        load(kHeader + row("a", 940, static_cast<int>(on_the_shelf)), {.counted_at_ms = counted_at})
            .recounts.count);
  }
  buyers.join();
  EXPECT_EQ(counts, 39) << "the first count repeats the initial import";
  EXPECT_EQ(audit_violations(), 0);
  EXPECT_LE(free(), 1'039);
  EXPECT_GE(free(), 1'039 - 60);
}

TEST_F(ImportTest, DryRunReportsEverythingAndChangesNothing) {
  load(kHeader + row("a", 940, 7));
  const ImportReport dry_run =
      load(kHeader + row("a", 950, 9) + row("b", 940, 1) + row("c", -1, 1), {.dry_run = true});
  EXPECT_EQ(dry_run.inserted, 1);
  EXPECT_EQ(dry_run.changed, 1);
  EXPECT_EQ(dry_run.bad_lines.count, 1u);
  ASSERT_EQ(dry_run.recounts.count, 1u);
  EXPECT_EQ(dry_run.recounts.items[0].available_after, 9);
  EXPECT_EQ(free(), 7);
  EXPECT_EQ(query_int("SELECT sum(price_minor)::bigint AS n FROM catalogue.published_books"), 940);
}

TEST_F(ImportTest, AbsentColumnsKeepStoredValues) {
  load(kHeader + row("a", 940, 7));
  const ImportReport report =
      load("SKU;Title;Price;Aisle\na;Dune;9,90 EUR;4\nb;An Atlas;30 EUR;4\n");
  EXPECT_EQ(report.source.columns.back().name, "Aisle");
  EXPECT_EQ(report.source.columns.back().field, "");
  EXPECT_EQ(report.inserted, 1);
  EXPECT_EQ(report.changed, 1);
  EXPECT_EQ(free(), 7) << "the file has no stock column";
  EXPECT_EQ(query_int("SELECT count(*) AS n FROM catalogue.published_books WHERE book_id = 'a' AND "
                      "price_minor = 990 AND year = 1965 AND authors = '{Frank Herbert}'"),
            1);
  EXPECT_EQ(query_int("SELECT count(*) AS n FROM catalogue.published_books WHERE book_id = 'b' AND "
                      "year IS NULL AND authors = '{}' AND language = 'und'"),
            1);
  EXPECT_EQ(query_int("SELECT free AS n FROM inventory.published_stock WHERE book_id = 'b'"), 0);
}

TEST_F(ImportTest, ConcurrentImportsAreSerialized) {
  std::string up = kHeader, down = kHeader;
  for (int i = 0; i < 300; ++i) {
    up += row("b" + std::to_string(i), 900, 5);
    down += row("b" + std::to_string(299 - i), 901, 6);
  }
  std::thread other([&] { load(up); });
  load(down);
  other.join();
  EXPECT_EQ(query_int("SELECT count(*) AS n FROM inventory.stock WHERE free IN (5, 6)"), 300);
  EXPECT_EQ(audit_violations(), 0);
}

TEST_F(ImportTest, ReportsBadRowsByLineAndImportsTheRest) {
  const ImportReport report = load(kHeader + row("a", 940, 1) + row("b", -5, 1) + "c,too,short\n" +
                                   row("a", 940, 2) + "d\"e,x\n" + row("f", 940, 1));
  EXPECT_EQ(report.inserted, 2);
  ASSERT_EQ(report.bad_lines.count, 4u);
  EXPECT_EQ(report.bad_lines.items[0].line, 3u);
  EXPECT_EQ(report.bad_lines.items[0].reason.substr(0, 12), "price_minor:");
  EXPECT_EQ(report.bad_lines.items[1].line, 4u);
  EXPECT_EQ(report.bad_lines.items[2].line, 5u);
  EXPECT_EQ(report.bad_lines.items[2].reason,
            "id: already used in line 2; give each book its own id");
  EXPECT_EQ(report.bad_lines.items[3].line, 6u);
}

TEST_F(ImportTest, MissingRequiredColumnImportsNothing) {
  const auto report =
      import_text("title,price,currency\nDune,9.40,EUR\n", database_->pool(), database_->clock());
  ASSERT_FALSE(report.ok());
  EXPECT_NE(report.status().message().find("id or isbn13"), absl::string_view::npos);
  EXPECT_EQ(query_int("SELECT count(*) AS n FROM catalogue.published_books"), 0);
}

TEST_F(ImportTest, ProgressIncreasesAndEndsAtTotal) {
  std::string file = kHeader;
  for (int i = 0; i < 350; ++i) file += row("b" + std::to_string(i), 940, 1);
  std::vector<base::Progress> updates;
  std::istringstream input(file);
  ASSERT_OK(import_file(input, file.size(), {}, database_->pool(), database_->clock(), {},
                        [&](const base::Progress& progress) { updates.push_back(progress); }));
  ASSERT_GE(updates.size(), 3u);
  for (size_t i = 1; i < updates.size(); ++i) EXPECT_GT(updates[i].done, updates[i - 1].done);
  EXPECT_EQ(updates.back().done, 350u);
  EXPECT_EQ(updates.back().total, 350u);
}

TEST_F(ImportTest, BookThatIsAddedAgainWithoutACountReportsItsOldOne) {
  load("id,title,price,currency,stock\na,Odes,5,EUR,4\n");
  ASSERT_OK(remove_book("a", database_->pool(), database_->deadline()));
  EXPECT_EQ(load("id,title,price,currency\na,Odes,5,EUR\n").warnings.items.at(0).reason,
            "stock: is missing, so the book keeps its count from before its deletion: 4");
}

TEST_F(ImportTest, PossiblyIncompleteFileNeitherRemovesNorMixesBooks) {
  const std::string header = "id,isbn,title,price,currency,stock\n";
  const ImportReport first = load(header + "a,0261103571,Odes,5,EUR,\nb,,Maps,5,EUR,1\n");
  ASSERT_EQ(first.warnings.count, 1u);
  EXPECT_EQ(first.warnings.items[0].reason, "stock: is missing, so the new book has no copies");
  const ImportReport cut = load(header + "a,0261103571,Odes,6,EUR,1", {.remove_missing = true});
  EXPECT_EQ(cut.changed, 1);
  EXPECT_EQ(cut.removed, 0);
  EXPECT_EQ(load(header + "a,0306406152,Tides,6,EUR,1\n").bad_lines.count, 1u);
  EXPECT_EQ(load(header + "a,0306406152,Odes,6,EUR,1\n").changed, 1);
}

}  // namespace
}  // namespace bookstore::catalogue
