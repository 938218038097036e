#include "catalogue/search/facet_counts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "catalogue/store.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue {
namespace {

using postgres::TestDatabase;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

class FacetCountsTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    sql("TRUNCATE catalogue.book, inventory.stock");
    const auto book = [](const std::string& id, const std::string& language,
                         const std::vector<std::string>& subjects, int64_t price_minor) {
      return Book{id,       std::nullopt, "Title of " + id, {"Its Author"},       1965,
                  language, subjects,     "It happens.",    {"EUR", price_minor}, 5};
    };
    const std::vector<Book> books = {book("a", "en", {"war", "sea"}, 900),
                                     book("b", "en", {"sea"}, 1'200),
                                     book("c", "de", {"sea"}, 2'600)};
    ASSERT_OK(Store(database().pool()).upsert(books, deadline()));
    sql("INSERT INTO inventory.stock (book_id, listed, initial) VALUES ('a', 5, 5), ('b', 0, 0)");
  }
  static TestDatabase& database() { return TestDatabase::shared(); }
  static base::Deadline deadline() { return database().deadline(); }
  static void sql(const std::string& text) {
    const auto rows = database().pool().query({text}, {}, deadline());
    ASSERT_OK(rows);
  }
  FacetCounts count(const Filters& filters) {
    const auto counts = counter().count(filters, deadline());
    EXPECT_OK(counts);
    return counts.value_or(FacetCounts());
  }
  FacetCounter& counter() {
    if (!counter_) counter_ = std::make_shared<FacetCounter>(database().pool(), threads_);
    return *counter_;
  }
  base::WorkerPool threads_{"refresh", 1, 8};
  std::shared_ptr<FacetCounter> counter_;
};

TEST_F(FacetCountsTest, CountsAllBooksWithoutFilters) {
  const FacetCounts counts = count({});
  EXPECT_EQ(counts.total, 3);
  EXPECT_THAT(counts.languages, ElementsAre(Pair("en", 2), Pair("de", 1)));
  EXPECT_THAT(counts.subjects, ElementsAre(Pair("sea", 3), Pair("war", 1)));
  EXPECT_THAT(counts.prices, ElementsAre(Pair(1'000, 1), Pair(1'500, 2), Pair(2'500, 2)));
  EXPECT_EQ(counts.in_stock, 1);
}

TEST_F(FacetCountsTest, FacetIgnoresItsOwnFilter) {
  const FacetCounts english = count({.language = "en"});
  EXPECT_EQ(english.total, 2);
  EXPECT_THAT(english.languages, ElementsAre(Pair("en", 2), Pair("de", 1)));
  EXPECT_THAT(english.subjects, ElementsAre(Pair("sea", 2), Pair("war", 1)));
  const FacetCounts cheap = count({.subject = "sea", .price_minor_max = 1'000, .in_stock = true});
  EXPECT_EQ(cheap.total, 1);
  EXPECT_THAT(cheap.subjects, ElementsAre(Pair("sea", 1), Pair("war", 1)));
  EXPECT_THAT(cheap.prices, ElementsAre(Pair(1'000, 1), Pair(1'500, 1), Pair(2'500, 1)));
}

TEST_F(FacetCountsTest, CountAmongIsRestrictedToGivenBooks) {
  const auto counts = counter().count_among({"b", "c"}, {.language = "de"}, deadline());
  ASSERT_OK(counts);
  EXPECT_EQ(counts->total, 1);
  EXPECT_THAT(counts->languages, ElementsAre(Pair("de", 1), Pair("en", 1)));
  EXPECT_THAT(counts->subjects, ElementsAre(Pair("sea", 1)));
  EXPECT_EQ(counts->in_stock, 0);
  EXPECT_THAT(counter().count_among({}, {}, deadline())->languages, IsEmpty());
}

TEST_F(FacetCountsTest, CachesCountsPerFilterCombination) {
  EXPECT_EQ(count({}).total, 3);
  sql("DELETE FROM catalogue.book WHERE book_id = 'c'");
  EXPECT_EQ(count({}).total, 3);
  EXPECT_EQ(count({.language = "en"}).total, 2) << "different filters use another cache entry";
}

TEST_F(FacetCountsTest, TimedOutCountCompletesInBackground) {
  {
    auto lease = database().pool().acquire(deadline());
    ASSERT_OK(lease);
    ASSERT_OK(
        (*lease)->run("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; "
                      "LOCK TABLE catalogue.book",
                      deadline()));
    EXPECT_FALSE(counter().count({}, deadline()).ok());
    ASSERT_OK((*lease)->run("ROLLBACK", deadline()));
  }
  threads_.stop();  // Waits for the background refresh.
  const auto cached = counter().count({}, base::Deadline::at(0));
  ASSERT_OK(cached);
  EXPECT_EQ(cached->total, 3);
}

TEST_F(FacetCountsTest, LargeCatalogueEstimatesOnlyLargeCounts) {
  // The padding, which is not indexed, makes the table large.
  sql("INSERT INTO catalogue.book (book_id, title, authors, language, subjects, description, "
      "price_minor, currency, initial_stock, revision, shelf_location) "
      "SELECT n, 'T', '{}', 'fr', '{}', '', 1, 'EUR', 0, n, repeat('x', 1600) FROM "
      "generate_series(1, 9000) n");
  const FacetCounts estimate = count({});
  EXPECT_TRUE(estimate.approximate);
  EXPECT_NEAR(static_cast<double>(estimate.total), 9'003, 1'400);
  EXPECT_EQ(count({.language = "de"}).total, 1);  // Requests the unfiltered counts again.
  threads_.stop();
  EXPECT_FALSE(count({}).approximate);
  EXPECT_EQ(count({}).total, 9'003);
}

}  // namespace
}  // namespace bookstore::catalogue
