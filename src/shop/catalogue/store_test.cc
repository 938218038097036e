#include "catalogue/store.h"

#include <algorithm>
#include <string>
#include <vector>

#include "catalogue/import/import.h"
#include "catalogue/lists.h"
#include "gtest/gtest.h"
#include "postgres/listener.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

using postgres::TestDatabase;

Book book(const std::string& id, const std::string& title) {
  return {id,
          std::nullopt,
          title,
          {"An Author", "Another One"},
          1999,
          "en",
          {"fiction"},
          "It happens.",
          {"EUR", 1000},
          5};
}

class CatalogueStore : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    ASSERT_OK(
        database().pool().query({"TRUNCATE catalogue.book, inventory.stock"}, {}, deadline()));
  }
  static TestDatabase& database() { return TestDatabase::shared(); }
  static base::Deadline deadline() { return database().deadline(); }
  UpsertReport upsert(const std::vector<Book>& books) {
    auto report = store().upsert(books, deadline());
    EXPECT_OK(report);
    return report.value_or(UpsertReport{});
  }
  static Store store() { return Store(database().pool()); }
};

TEST_F(CatalogueStore, GetReturnsUpsertedBook) {
  Book written = book("bk_1", "Émile, ou De l'éducation \"quoted\", {braced}");
  written.authors = {"Jean-Jacques Rousseau", "N\\N"};
  written.isbn13 = "9780261103573";
  upsert({written});
  const auto read = store().get("bk_1", deadline());
  ASSERT_OK(read);
  EXPECT_EQ(read->book, written);
  EXPECT_EQ(store().get("bk_2", deadline()).status().code(), absl::StatusCode::kNotFound);
}

TEST_F(CatalogueStore, RepeatedUpsertChangesNothing) {
  std::vector<Book> books = {book("a", "A"), book("b", "B"), book("c", "C")};
  for (Book& each : books) each.authors = {"One"};
  EXPECT_EQ(upsert(books).inserted, 3);
  const auto before = store().get("b", deadline());
  const UpsertReport again = upsert(books);
  EXPECT_EQ(again.inserted + again.changed, 0);
  EXPECT_EQ(again.unchanged, 3);
  EXPECT_EQ(store().get("b", deadline())->revision, before->revision);

  books[1].price.minor = 1234;
  const UpsertReport third = upsert(books);
  EXPECT_EQ(third.changed, 1);
  EXPECT_EQ(third.unchanged, 2);
  EXPECT_GT(store().get("b", deadline())->revision, before->revision);
}

TEST_F(CatalogueStore, PaginationVisitsEveryBookOnceInEachSortOrder) {
  std::vector<Book> books;
  for (int at = 0; at < 23; ++at) {
    // Titles, prices and years repeat so that the title and then the id must break ties.
    books.push_back(book("bk_" + std::to_string(100 + at), "Title " + std::to_string(at % 4)));
    books.back().price.minor = 1'000 + at % 3;
    books.back().year = 1'950 + at % 5;
    if (at % 7 == 0) books.back().year.reset();  // Sorts last in both directions.
  }
  upsert(books);
  using SortKey = std::tuple<int64_t, std::string, std::string>;
  const std::map<Sort, std::function<SortKey(const Book&)>> orders = {
      {Sort::kDefault,
       [](const Book& b) {
         return SortKey{0, b.title, b.id};
       }},
      {Sort::kPrice,
       [](const Book& b) {
         return SortKey{b.price.minor, b.title, b.id};
       }},
      {Sort::kPriceDescending,
       [](const Book& b) {
         return SortKey{-b.price.minor, b.title, b.id};
       }},
      {Sort::kYear,
       [](const Book& b) {
         return SortKey{b.year.value_or(9999), b.title, b.id};
       }},
      {Sort::kYearDescending, [](const Book& b) {
         return SortKey{-b.year.value_or(-9999), b.title, b.id};
       }}};
  for (const auto& [sort, sort_key] : orders) {
    for (const size_t limit : {1, 5, 23, 100}) {
      std::vector<SortKey> seen, by_number;
      BrowseRequest request{.sort = sort, .limit = limit};
      do {
        const auto page = list_books(database().pool(), request, deadline());
        ASSERT_OK(page);
        ASSERT_LE(page->books.size(), limit);
        for (const ListedBook& listed : page->books) seen.push_back(sort_key(listed.book));
        request.cursor = page->next_cursor;
      } while (!request.cursor.empty());
      for (request.page = 1; by_number.size() < books.size(); ++request.page) {
        const auto page = list_books(database().pool(), request, deadline());
        ASSERT_TRUE(page.ok() && !page->books.empty()) << page.status();
        for (const ListedBook& listed : page->books) by_number.push_back(sort_key(listed.book));
      }
      EXPECT_EQ(seen.size(), books.size()) << "limit " << limit;
      EXPECT_TRUE(std::is_sorted(seen.begin(), seen.end())) << "limit " << limit;
      EXPECT_EQ(std::adjacent_find(seen.begin(), seen.end()), seen.end()) << "limit " << limit;
      EXPECT_EQ(by_number, seen) << "offset and cursor pagination must agree";
    }
  }
}

TEST_F(CatalogueStore, ListsTitlesInDescendingOrder) {
  upsert({book("a", "A"), book("b", "B"), book("c", "C")});
  const auto first =
      list_books(database().pool(), {.sort = Sort::kTitleDescending, .limit = 2}, deadline());
  ASSERT_OK(first);
  EXPECT_EQ(first->books.front().book.id, "c");
  const auto last =
      list_books(database().pool(), {.sort = Sort::kTitleDescending, .cursor = first->next_cursor},
                 deadline());
  ASSERT_TRUE(last.ok() && last->books.size() == 1) << last.status();
  EXPECT_EQ(last->books.front().book.id, "a");
}

TEST_F(CatalogueStore, PagePastEndIsEmpty) {
  upsert({book("a", "A")});
  for (const size_t number : {2, 1'000'000}) {
    const auto page = list_books(database().pool(), {.page = number}, deadline());
    ASSERT_OK(page);
    EXPECT_TRUE(page->books.empty() && page->next_cursor.empty());
  }
}

TEST_F(CatalogueStore, ListReturnsOnlyBooksMatchingAllFilters) {
  std::vector<Book> books;
  for (int at = 0; at < 24; ++at) {
    Book each = book("bk_" + std::to_string(100 + at), "Title");
    each.language = at % 2 == 0 ? "en" : "fr";
    each.subjects =
        at % 3 == 0 ? std::vector<std::string>{"sea", "war"} : std::vector<std::string>{"seaside"};
    each.price.minor = 1'000 + at;
    each.authors = {at % 4 == 0 ? "P. D. Müller-Årud" : "Ann Other"};
    books.push_back(each);
  }
  upsert(books);
  const auto count = [&](const Filters& filters) {
    size_t found = 0;
    std::string cursor;
    do {
      const auto page = list_books(database().pool(),
                                   {.filters = filters, .limit = 2, .cursor = cursor}, deadline());
      EXPECT_OK(page);
      if (!page.ok()) return found;
      found += page->books.size();
      cursor = page->next_cursor;
    } while (!cursor.empty());
    return found;
  };
  EXPECT_EQ(count({}), 24u);
  EXPECT_EQ(count({.language = "fr"}), 12u);
  EXPECT_EQ(count({.subject = "sea"}), 8u);
  EXPECT_EQ(count({.subject = "SÉA"}), 8u) << "the subject filter ignores case and accents";
  EXPECT_EQ(count({.price_minor_max = 1'005}), 6u);
  for (const char* name :
       {"P. D. Müller-Årud", "muller-arud", "Müller-Årud, P.D.", "PD MULLER ARUD"})
    EXPECT_EQ(count({.author = name}), 6u) << name;
  EXPECT_EQ(count({.author = "Ann Muller"}), 0u);
  EXPECT_EQ(count({.author = "..."}), 0u);
  EXPECT_EQ(count({.language = "en", .subject = "war", .price_minor_max = 1'010}), 2u);
  EXPECT_EQ(count({.in_stock = true}), 0u) << "no book has a stock row yet";
  ASSERT_OK(
      database().pool().query({"SELECT inventory.import_stock(ARRAY['bk_100', 'bk_101', 'bk_102'], "
                               "ARRAY[1, 1, 0])"},
                              {}, deadline()));
  EXPECT_EQ(count({.in_stock = true}), 2u);
  EXPECT_EQ(count({.language = "en", .in_stock = true}), 1u);
}

TEST_F(CatalogueStore, CursorAtLastBookReturnsEmptyPage) {
  upsert({book("a", "A"), book("b", "B")});
  const auto page = list_books(database().pool(), {.cursor = "b"}, deadline());
  ASSERT_OK(page);
  EXPECT_TRUE(page->books.empty());
}

TEST_F(CatalogueStore, RejectsUnknownCursor) {
  upsert({book("a", "A")});
  EXPECT_EQ(list_books(database().pool(), {.cursor = "made-up"}, deadline()).status().code(),
            absl::StatusCode::kInvalidArgument);
}

TEST_F(CatalogueStore, PriceLookupOmitsUnknownBooks) {
  upsert({book("a", "A"), book("b", "B")});
  auto lease = database().pool().acquire(deadline());
  ASSERT_OK(lease);
  postgres::Batch batch(**lease);
  const size_t at = Store::add_prices(batch, {"b", "nope", "a"});
  const auto results = batch.run(deadline());
  ASSERT_OK(results);
  const auto prices = Store::read_prices((*results)[at]).value();
  ASSERT_EQ(prices.size(), 2u);
  EXPECT_EQ(prices.at("a").book.title, "A");
  EXPECT_EQ(prices.at("b").book.price, (money::Money{"EUR", 1000}));
}

TEST_F(CatalogueStore, UpsertNotifiesListenersOnlyOnChange) {
  auto listener = postgres::Listener::open(database().conninfo(), {"catalogue_changed"},
                                           database().clock(), deadline());
  ASSERT_OK(listener);
  upsert({book("a", "A")});
  upsert({book("a", "A")});  // Unchanged, so there is no notification.
  upsert({book("a", "A changed")});
  const auto first = (*listener)->wait(deadline());
  const auto second = (*listener)->wait(deadline());
  ASSERT_TRUE(first.ok() && first->has_value());
  ASSERT_TRUE(second.ok() && second->has_value());
  EXPECT_EQ((*second)->payload, std::to_string(store().get("a", deadline())->revision));
  EXPECT_LT(std::stoll((*first)->payload), std::stoll((*second)->payload));
}

TEST_F(CatalogueStore, WritesJoinAndSplitWorks) {
  const auto work = [](const char* id) { return store().get(id, deadline())->work_id; };
  upsert({book("b", "Tides"), book("c", "Reefs")});
  EXPECT_EQ(work("b"), "");
  Book link = book("a", "Tides");
  link.other_titles = {"Reefs"};
  upsert({link});
  EXPECT_EQ(work("a") + work("b") + work("c"), "aaa");
  ASSERT_OK(remove_book("a", database().pool(), deadline()));
  EXPECT_EQ(work("b") + work("c"), "");
  upsert({link});
  upsert({book("a", "Charts")});
  EXPECT_EQ(work("a") + work("b") + work("c"), "");
}

}  // namespace
}  // namespace bookstore::catalogue
