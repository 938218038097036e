// Storage, filters and facet counts of the fields by which the trade describes a book.
#include <gtest/gtest.h>

#include "catalogue/lists.h"
#include "catalogue/search/facet_counts.h"
#include "catalogue/store.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

class TradeFields : public testing::Test {
 protected:
  using Ids = std::vector<std::string>;

  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    ASSERT_OK(pool().query({"TRUNCATE catalogue.book, inventory.stock"}, {}, deadline()));
  }
  static postgres::Pool& pool() { return postgres::TestDatabase::shared().pool(); }
  static base::Deadline deadline() { return postgres::TestDatabase::shared().deadline(); }
  // Completes the required fields and stores the books.
  static void put(std::vector<Book> books) {
    for (Book& each : books) {
      each.title = "Title " + each.id;
      each.language = "en";
      each.price = {"EUR", 700};
    }
    const auto report = Store(pool()).upsert(books, deadline());
    ASSERT_OK(report);
  }
  // Follows the cursors through all pages.
  static Ids listed(const Filters& filters) {
    Ids ids;
    BrowseRequest request{.filters = filters, .limit = 2};
    do {
      const auto page = list_books(pool(), request, deadline());
      EXPECT_OK(page);
      if (!page.ok()) break;
      for (const ListedBook& each : page->books) ids.push_back(each.book.id);
      request.cursor = page->next_cursor;
    } while (!request.cursor.empty());
    return ids;
  }
};

TEST_F(TradeFields, EveryFieldIsStoredAndCompared) {
  Book full{.id = "a",
            .title = "Tides",
            .authors = {"Lind; Mara", "NULL"},
            .language = "en",
            .price = {"EUR", 700},
            .subtitle = "A Log",
            .contributors = {{"Ivo \"I\" Brandt", Role::kTranslator}, {"{Studio}", Role::kOther}},
            .publisher = "Kestrel",
            .binding = Binding::kSpiral,
            .series = "Charts",
            .volume = "2",
            .other_titles = {"Gezeiten, Ebbe"},
            .publication_date = "2020-05",
            .availability = Availability::kOutOfPrint,
            .condition = Condition::kPoor,
            .condition_note = "Torn.\nFaded.",
            .barcodes = {"0042"}};
  Store store(pool());
  EXPECT_EQ(store.upsert({&full, 1}, deadline()).value().inserted, 1);
  EXPECT_EQ(store.upsert({&full, 1}, deadline()).value().unchanged, 1);
  full.contributors[0].role = Role::kEditor;
  EXPECT_EQ(store.upsert({&full, 1}, deadline()).value().changed, 1);
  EXPECT_EQ(store.get("a", deadline()).value().book, full);
}

TEST_F(TradeFields, SaleStartsOnTheShopsDayOfTheEmbargoOrPublication) {
  Store store(pool());
  const auto start = [&](const char* id) {
    return store.get(id, deadline()).value().book.on_sale_date;
  };
  constexpr int64_t kHourMs = 3'600'000;
  ASSERT_OK(store.set_utc_offset(14 * kHourMs, deadline()));
  const std::string today =
      pool().query({"SELECT catalogue.today()"}, {}, deadline())->row_or_die().text("today");
  put({{.id = "a",
        .publication_date = "2150",
        .availability = Availability::kForthcoming,
        .embargo_date = today},
       {.id = "b", .publication_date = "2150-03", .availability = Availability::kForthcoming},
       {.id = "c", .publication_date = "2150-03"}});
  EXPECT_EQ((Ids{start("a"), start("b"), start("c")}), (Ids{"", "2150-03-01", ""}));
  EXPECT_OK(store.set_utc_offset(-12 * kHourMs, deadline()));
  EXPECT_EQ(start("a"), today);
  EXPECT_OK(store.set_utc_offset(0, deadline()));
}

TEST_F(TradeFields, SeriesIsListedByVolume) {
  std::vector<Book> books;
  for (const char* volume : {"", "1-3", "10", "IV", "2,5", "Band 2", "1"})
    books.push_back({.id = std::to_string(books.size()), .series = "Météores", .volume = volume});
  books.push_back({.id = "other", .series = "Météores II"});
  put(books);
  EXPECT_EQ(listed({.series = "meteores"}), (Ids{"6", "5", "4", "3", "2", "1", "0"}));
}

TEST_F(TradeFields, AuthorFilterMatchesWordsOfOnePerson) {
  put({{.id = "a", .authors = {"Mara Lind"}},
       {.id = "b", .authors = {"Ivo Brandt"}, .contributors = {{"Mara Lind", Role::kEditor}}},
       {.id = "c", .authors = {"Mara Brandt", "P. D. Lind"}},
       {.id = "d", .authors = {"Ivo Brandt"}, .publisher = "Mara Lind"}});
  EXPECT_EQ(listed({.author = "Lind, Mara"}), (Ids{"a", "b"}));
  EXPECT_EQ(listed({.author = "PD Lind"}), Ids{"c"});
}

TEST_F(TradeFields, FiltersAndCountsDistinguishOffers) {
  put({{.id = "a", .publisher = "Éditions Nord", .binding = Binding::kHardcover},
       {.id = "b", .binding = Binding::kHardcover, .condition = Condition::kGood},
       {.id = "c", .binding = Binding::kPaperback, .condition = Condition::kUsed},
       {.id = "d", .availability = Availability::kForthcoming}});
  EXPECT_EQ(listed({.publisher = "editions nord"}), Ids{"a"});
  EXPECT_EQ(listed({.condition = Condition::kNew}), (Ids{"a", "d"}));
  EXPECT_EQ(listed({.condition = Condition::kUsed}), (Ids{"b", "c"}));
  EXPECT_EQ(listed({.condition = Condition::kGood}), Ids{"b"});
  EXPECT_EQ(listed({.availability = Availability::kForthcoming}), Ids{"d"});
  base::WorkerPool threads("refresh", 1, 8);
  const auto counts =
      std::make_shared<FacetCounter>(pool(), threads)
          ->count_among({"a", "b", "c", "d"},
                        {.binding = Binding::kPaperback, .condition = Condition::kUsed},
                        deadline());
  ASSERT_OK(counts);
  using Counts = FacetCounts::CountsByValue<std::string>;
  EXPECT_EQ(counts->total, 1);
  EXPECT_EQ(counts->bindings, (Counts{{"hardcover", 1}, {"paperback", 1}}));
  EXPECT_EQ(counts->conditions, (Counts{{"used", 1}}));
}

// Clients choose the filters and the sort order, and so the number of distinct statements.
TEST_F(TradeFields, ConnectionRunsMoreStatementsThanItPrepares) {
  const auto lease = pool().acquire(deadline());
  ASSERT_OK(lease);
  std::vector<std::string> texts;
  texts.reserve(postgres::kStatementsMax + 2);
  for (size_t i = 0; i < postgres::kStatementsMax + 2; ++i)
    texts.push_back("SELECT $1::bigint + " + std::to_string(i) + " AS sum");
  postgres::Batch batch(**lease);
  for (const std::string& text : texts) batch.add({text}, {1});
  const auto results = batch.run(deadline());
  ASSERT_OK(results);
  for (size_t i = 0; i < texts.size(); ++i)
    EXPECT_EQ((*results)[i].row_or_die().int64("sum"), static_cast<int64_t>(i + 1));
}

}  // namespace
}  // namespace bookstore::catalogue
