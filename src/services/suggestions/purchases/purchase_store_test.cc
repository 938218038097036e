// Tests purchase counting and the resulting recommendations against a real database.
#include "suggestions/purchases/purchase_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <optional>
#include <thread>

#include "base/random.h"
#include "catalogue/import/import.h"
#include "postgres/decode.h"
#include "suggestions/purchases/purchase_follower.h"
#include "suggestions/ranking/demand.h"
#include "suggestions/recommender.h"
#include "suggestions/vectors/book_text.h"
#include "tests/fakes/suggestions/test_catalogue.h"
#include "tests/fakes/suggestions/test_orders.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

using postgres::TestDatabase;
using testing::ElementsAre;
using testing::IsEmpty;

class Purchases : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    catalogue_.emplace(TestDatabase::shared());
    orders_.emplace(TestDatabase::shared());
    vectors_.emplace(TestDatabase::shared().pool(), "model.1");
    purchases_.emplace(TestDatabase::shared().pool());
    recommender_.emplace(TestDatabase::shared().pool(), *vectors_);
  }

  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  static postgres::Result sql(const char* text, std::vector<postgres::Param> params = {}) {
    auto rows = TestDatabase::shared().pool().query({text}, std::move(params), deadline());
    EXPECT_TRUE(rows.ok()) << rows.status() << " in " << text;
    return rows.ok() ? std::move(*rows) : postgres::Result();
  }
  void put(const Book& book, int64_t stock = 5) {
    catalogue_->put(book, stock);
    books_[book.id] = book;
  }
  void index(const std::string& id, std::vector<float> vector) {
    const auto pending = vectors_->pending("", 100, deadline());
    ASSERT_OK(pending);
    for (const auto& next : *pending) {
      if (next.book.id != id) continue;
      const Store::Embedded row{id, next.book_revision, text_hash(book_text(next.book)),
                                std::move(vector)};
      ASSERT_OK(vectors_->save({&row, 1}, deadline()));
      return;
    }
  }
  void count_all(size_t batch = 256) {
    while (true) {
      const auto progress = purchases_->count_next(batch, deadline());
      ASSERT_OK(progress);
      // Another test's transaction on the same server can briefly hold back an order.
      if (!progress->batch_full && !progress->held_back) return;
      std::this_thread::yield();
    }
  }
  // Returns when all write transactions that are open on the server have ended. Reads no table.
  static void wait_for_older_transactions() {
    const std::string newest = sql("SELECT pg_current_xact_id() AS id").row_or_die().text("id");
    while (sql("SELECT 1 WHERE pg_snapshot_xmin(pg_current_snapshot()) > $1::text::xid8", {newest})
               .empty())
      std::this_thread::yield();
  }
  std::vector<Suggestion> recommend(const Recommender::Query& query) {
    auto found = recommender_->suggest(query, deadline());
    EXPECT_OK(found);
    return found.ok() ? *std::move(found) : std::vector<Suggestion>();
  }
  static std::vector<std::string> reasons(const std::vector<Suggestion>& suggestions) {
    std::vector<std::string> all;
    all.reserve(suggestions.size());
    for (const auto& one : suggestions)
      all.push_back(one.book.id + ": " + format_reason(one.reason));
    return all;
  }
  static std::string email(int n) { return "shopper" + std::to_string(n) + "@example.org"; }

  std::map<std::string, Book> books_;
  std::optional<TestCatalogue> catalogue_;
  std::optional<TestOrders> orders_;
  std::optional<Store> vectors_;
  std::optional<PurchaseStore> purchases_;
  std::optional<Recommender> recommender_;
};

TEST_F(Purchases, OrderThatIsAnonymisedWhileItsBatchIsCountedLeavesNoPurchase) {
  orders_->complete(TestOrders::customer(1), email(1), {"dune"});
  const auto lease = TestDatabase::shared().pool().acquire(deadline());
  ASSERT_OK(lease);
  // A transaction of another test on the same server can hold back the order for any time.
  ASSERT_OK(
      (*lease)->run("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; "
                    "UPDATE orders.orders SET anonymised_at = now(); "
                    "SELECT suggestions.forget_purchases('{}', '{}')",
                    deadline()));
  auto follower = std::async(std::launch::async, [this] {
    auto progress = purchases_->count_next(10, deadline());
    while (progress.ok() && progress->held_back) progress = purchases_->count_next(10, deadline());
    return progress.status();
  });
  while (follower.wait_for(std::chrono::milliseconds(1)) == std::future_status::timeout &&
         sql("SELECT 1 FROM pg_stat_activity WHERE datname = current_database() "
             "AND wait_event_type = 'Lock'")
             .empty())
    continue;
  EXPECT_OK((*lease)->run("COMMIT", deadline()));
  EXPECT_EQ(follower.get().code(), absl::StatusCode::kCancelled);
  count_all();
  EXPECT_TRUE(sql("SELECT buyer FROM suggestions.purchase "
                  "UNION SELECT buyer FROM suggestions.buyer_name")
                  .empty());
}

TEST_F(Purchases, RepeatedPurchaseKeepsItsFirstOrderAndEachOrderCanBeForgotten) {
  const std::string first = orders_->complete(TestOrders::customer(1), email(1), {"dune"});
  const std::string second = orders_->complete(TestOrders::customer(1), email(1), {"dune", "emma"});
  count_all();
  orders_->complete(TestOrders::customer(1), email(1), {"emma"});
  count_all();
  const auto owned_after_forgetting = [&](const std::string& order_id) {
    sql("SELECT suggestions.forget_purchases(ARRAY[$1::text], '{}')", {order_id});
    return purchases_->bought_by(TestOrders::customer(1), deadline()).value();
  };
  EXPECT_THAT(owned_after_forgetting(first), ElementsAre("emma"));
  EXPECT_THAT(owned_after_forgetting(second), IsEmpty());
}

TEST_F(Purchases, CountingAndForgettingDoNotScanOldOrders) {
  TestDatabase database;
  TestOrders orders(database);
  postgres::Pool pool({database.conninfo(), 1}, database.clock());
  PurchaseStore store(pool);
  const auto count_and_forget = [&](int shopper) {
    const std::string id = orders.complete(TestOrders::customer(shopper), email(shopper), {"dune"});
    wait_for_older_transactions();  // Polling count_next() would add to the rows read.
    EXPECT_FALSE(store.count_next(256, deadline()).value().held_back);
    EXPECT_THAT(store.bought_by(TestOrders::customer(shopper), deadline()).value(),
                ElementsAre("dune"));
    const auto forgotten = pool.query(
        {"SELECT suggestions.forget_purchases(ARRAY[$1::text], '{}')"}, {id}, deadline());
    EXPECT_OK(forgotten);
  };
  count_and_forget(1);  // Caches the plans while the tables are small.
  const auto added =
      pool.query({"WITH old AS (SELECT 'ord_1' || lpad(i::text, 25, '0') AS id "
                  " FROM generate_series(1, 2000) i), "
                  "names AS (INSERT INTO suggestions.buyer_name SELECT id, id FROM old), "
                  "purchases AS (INSERT INTO suggestions.purchase SELECT 'b', id, '', id FROM old) "
                  "INSERT INTO orders.orders SELECT c.* FROM orders.orders o, old, "
                  "jsonb_populate_record(o, jsonb_build_object("
                  "'order_id', id, 'completed_transaction', 1)) c"},
                 {}, deadline());
  ASSERT_OK(added);
  const int64_t before = postgres::rows_read(pool);
  count_and_forget(2);
  EXPECT_LT(postgres::rows_read(pool) - before, 1'000);
}

TEST_F(Purchases, PairIsRecommendedFromFiveBuyers) {
  put({"dune", "Dune", {"Frank Herbert"}, {"sand"}, ""});
  put({"emma", "Emma", {"Jane Austen"}, {"romance"}, ""});
  index("dune", TestCatalogue::direction(0));
  for (int n = 1; n <= 4; ++n) {
    orders_->complete(TestOrders::customer(n), email(n), {"dune", "emma"});
  }
  count_all();
  EXPECT_THAT(recommend({.books = {"dune"}, .limit = 3}), IsEmpty())
      << "four buyers are below the threshold";
  // The fifth customer buys the books in separate orders.
  orders_->complete(TestOrders::customer(5), email(5), {"emma"});
  orders_->complete(TestOrders::customer(5), email(5), {"dune"});
  count_all();
  EXPECT_THAT(reasons(recommend({.books = {"dune"}, .limit = 3})),
              ElementsAre("emma: often bought with Dune (5 customers)"));
  catalogue_->set_stock("emma", 0);
  EXPECT_THAT(recommend({.books = {"dune"}, .limit = 3}), IsEmpty());
}

// Compares with a shop that has never received the canceled orders.
TEST_F(Purchases, CanceledOrdersLeaveNoTraceInTheCounts) {
  const std::vector<std::vector<std::string>> carts = {{"dune", "emma"}, {"ubik"}};
  const auto counts_after = [&](bool with_canceled) {
    orders_->clear();
    std::vector<std::string> canceled;
    for (int n = 1; n <= 7; ++n) {
      for (size_t i = 0; i < carts.size(); ++i) {
        const bool cancels = i == 0 ? n == 7 : n > 4;
        if (cancels && !with_canceled) continue;
        const std::string id = orders_->complete(TestOrders::customer(n), email(n), carts[i]);
        sql("UPDATE orders.orders SET created_at = to_timestamp(1.7e9 + $2::int * 4e5) "
            "WHERE order_id = $1",
            {id, int64_t{n}});
        if (cancels) canceled.push_back(id);
      }
      if (n == 6) count_all();  // The last orders are canceled before they are counted.
    }
    sql("UPDATE orders.orders SET fulfilment = 'canceled' WHERE order_id = ANY($1)", {canceled});
    while (purchases_->subtract_canceled(1, deadline()).value()) continue;
    count_all();
    while (purchases_->subtract_canceled(1, deadline()).value()) continue;
    return postgres::all<std::string>(sql(R"(
      SELECT concat_ws(' ', book_id, buyers, short_demand::numeric(9, 4), demand::numeric(9, 4),
                       long_demand::numeric(9, 4)) FROM suggestions.book_buyers
      UNION ALL SELECT 'pair' || p::text FROM suggestions.pair_buyers p
      UNION ALL SELECT concat_ws(' ', book_id, neighbour_id, buyers) FROM suggestions.neighbour
      UNION ALL SELECT 'owned ' || customer_id || book_id FROM suggestions.purchase
      UNION ALL SELECT 'queued ' || order_id FROM suggestions.cancellation ORDER BY 1)"))
        .value();
  };
  EXPECT_EQ(counts_after(true), counts_after(false));
  EXPECT_THAT(
      postgres::all<std::string>(sql("SELECT book_id FROM suggestions.published_demand ORDER BY 1"))
          .value(),
      ElementsAre("dune", "emma"))
      << "four buyers do not make a bestseller";
}

TEST_F(Purchases, PageOffersOnlyBooksInItsLanguageOrAnUnknownOne) {
  for (const std::string language : {"en", "pl", ""}) {
    put({.id = "author" + language,
         .title = "A" + language,
         .authors = {"Lem"},
         .language = language});
    put({.id = "subject" + language,
         .title = "S" + language,
         .subjects = {"robots"},
         .language = language});
  }
  put({.id = "eden",
       .title = "Eden",
       .authors = {"Lem"},
       .subjects = {"robots"},
       .language = "en"});
  std::vector<std::string> ids;
  for (const Suggestion& one : recommend({.books = {"eden"}, .limit = 10}))
    ids.push_back(one.book.id);
  EXPECT_THAT(ids, testing::UnorderedElementsAre("author", "authoren", "subject", "subjecten"));
}

TEST_F(Purchases, RecommendsOtherBooksByCartAuthors) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  put({"santaroga", "The Santaroga Barrier", {"Frank Herbert", "Somebody"}, {}, ""});
  put({"whipping", "Whipping Star", {"Frank Herbert"}, {}, ""});
  put({"emma", "Emma", {"Jane Austen"}, {}, ""});
  put({"gone", "Gone", {"Frank Herbert"}, {}, ""}, /*stock=*/0);
  for (int n = 1; n <= 5; ++n) orders_->complete(TestOrders::customer(n), email(n), {"whipping"});
  count_all();
  EXPECT_THAT(reasons(recommend({.books = {"dune"}, .limit = 10})),
              ElementsAre("whipping: by Frank Herbert, like Dune",
                          "santaroga: by Frank Herbert, like Dune"));
}

TEST_F(Purchases, RecentSalesOutrankOldSales) {
  for (const char* id : {"old", "new", "rare", "mine"})
    put({id, id, {"by " + std::string(id)}, {}, ""});
  index("mine", TestCatalogue::direction(0));
  for (int n = 1; n <= 9; ++n) orders_->complete(TestOrders::customer(n), email(n), {"old"});
  sql("UPDATE orders.orders SET created_at = now() - interval '1 year'");
  for (int n = 1; n <= 5; ++n) orders_->complete(TestOrders::customer(n), email(n), {"new"});
  for (int n = 1; n <= 4; ++n) orders_->complete(TestOrders::customer(n), email(n), {"rare"});
  orders_->complete(TestOrders::customer(20), email(20), {"mine"});
  count_all(2);
  EXPECT_THAT(reasons(recommend(
                  {.customer_id = TestOrders::customer(20), .use_history = true, .limit = 5})),
              ElementsAre("new: bought by 5 customers", "old: bought by 9 customers"));
  EXPECT_THAT(reasons(recommend({.use_history = true, .limit = 5})),
              ElementsAre("new: bought by 5 customers", "old: bought by 9 customers"))
      << "a shopper without purchases";
  // The stored demand agrees with the C++ formula.
  const auto rows =
      sql("SELECT *, extract(epoch FROM now())::float8 / 604800 AS week "
          "FROM suggestions.book_buyers WHERE book_id = 'new'");
  const Demand demand = {rows.row_or_die().real("short_demand"), rows.row_or_die().real("demand"),
                         rows.row_or_die().real("long_demand")};
  EXPECT_THAT(sales_at(100, demand, rows.row_or_die().real("week")).decayed,
              testing::Each(testing::DoubleNear(5, 0.01)));
  EXPECT_THAT(recommend({.books = {"mine"}, .limit = 5}), IsEmpty())
      << "trending books must not appear on a book's page";
}

TEST_F(Purchases, PurchasesDecadesApartAreCounted) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  orders_->complete(TestOrders::customer(1), email(1), {"dune"});
  sql("UPDATE orders.orders SET created_at = '1971-01-01'");
  orders_->complete(TestOrders::customer(2), email(2), {"dune"});
  count_all(1);
  EXPECT_EQ(sql("SELECT buyers FROM suggestions.book_buyers").row_or_die().int64("buyers"), 2);
}

TEST_F(Purchases, CustomerWithOnlyDeletedBooksGetsTrendingBooks) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  put({"gone", "Gone", {"Somebody"}, {}, ""});
  orders_->complete(TestOrders::customer(20), email(20), {"gone"});
  count_all();
  ASSERT_TRUE(
      catalogue::remove_book("gone", TestDatabase::shared().pool(), deadline()).value_or(false));
  const Recommender::Query history_query{
      .customer_id = TestOrders::customer(20), .use_history = true, .limit = 5};
  EXPECT_THAT(recommend(history_query), IsEmpty());
  for (int n = 1; n <= 5; ++n) orders_->complete(TestOrders::customer(n), email(n), {"dune"});
  count_all();
  EXPECT_THAT(reasons(recommend(history_query)), ElementsAre("dune: bought by 5 customers"));
}

TEST_F(Purchases, RepeatPurchasesByOneShopperCountOnce) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  put({"emma", "Emma", {"Jane Austen"}, {}, ""});
  for (int n = 1; n <= 10; ++n) {
    orders_->complete(TestOrders::customer(1), email(n), {"dune", "emma"});
    orders_->complete(TestOrders::customer(n), email(1), {"dune", "emma"});
    orders_->complete("", email(1), {"dune", "emma"});
  }
  count_all();
  EXPECT_EQ(sql("SELECT buyers FROM suggestions.pair_buyers").row_or_die().int64("buyers"), 1);
  EXPECT_EQ(sql("SELECT FROM suggestions.neighbour").rows(), 0u);
}

TEST_F(Purchases, HistoryIsKeyedByCustomerIdNotEmail) {
  put({"dune", "Dune", {"Frank Herbert"}, {"sand"}, ""});
  put({"emma", "Emma", {"Jane Austen"}, {"romance"}, ""});
  index("dune", TestCatalogue::direction(0));
  for (int n = 1; n <= 6; ++n) {
    orders_->complete(TestOrders::customer(n), email(n), {"dune", "emma"});
  }
  // Without a token, the same e-mail address gets a new customer id.
  orders_->complete(TestOrders::customer(7), "seven@example.org", {"dune"});
  orders_->complete(TestOrders::customer(8), "seven@example.org", {"emma"});
  count_all();
  EXPECT_THAT(
      reasons(recommend({.customer_id = TestOrders::customer(7), .use_history = true, .limit = 3})),
      ElementsAre("emma: because you bought Dune: 7 customers bought both"));
  EXPECT_THAT(recommend({.customer_id = TestOrders::customer(1), .use_history = true, .limit = 3}),
              IsEmpty())
      << "books that the customer owns must be excluded";
  EXPECT_THAT(reasons(recommend(
                  {.customer_id = TestOrders::customer(99), .use_history = true, .limit = 3})),
              ElementsAre("emma: bought by 7 customers", "dune: bought by 7 customers"));
}

TEST_F(Purchases, BestsellersForNewCustomerOmitMatureBooks) {
  put({"red", "Red", {"Ann"}, {"erotica"}, ""});
  put({"emma", "Emma", {"Jane Austen"}, {"romance"}, ""});
  for (int n = 1; n <= 11; ++n)
    orders_->complete(TestOrders::customer(n), email(n), {n <= 5 ? "emma" : "red"});
  count_all();
  EXPECT_THAT(reasons(recommend(
                  {.customer_id = TestOrders::customer(99), .use_history = true, .limit = 1})),
              ElementsAre("emma: bought by 5 customers"));
}

TEST_F(Purchases, BestsellersForNewCustomerHaveOneOfferPerIsbn) {
  for (const char* id : {"dune", "dune-used", "emma"}) put({id, id, {id}, {}, ""});
  sql("UPDATE catalogue.book SET work_id = 'dune' WHERE book_id <> 'emma'");
  for (int n = 1; n <= 18; ++n) {
    orders_->complete(TestOrders::customer(n), email(n),
                      {n <= 5 ? "emma" : (n <= 11 ? "dune-used" : "dune")});
  }
  count_all();
  EXPECT_THAT(reasons(recommend(
                  {.customer_id = TestOrders::customer(99), .use_history = true, .limit = 2})),
              ElementsAre("dune: bought by 7 customers", "emma: bought by 5 customers"));
}

TEST_F(Purchases, CountsOnceDespiteCursorResetOrConcurrentCounters) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  put({"emma", "Emma", {"Jane Austen"}, {}, ""});
  for (int n = 1; n <= 20; ++n) {
    orders_->complete(TestOrders::customer(n), email(n), {"dune", "emma"});
  }
  std::vector<std::thread> counters;
  counters.reserve(4);
  for (int i = 0; i < 4; ++i) {
    counters.emplace_back([&] {
      PurchaseStore store(TestDatabase::shared().pool());
      for (int round = 0; round < 30; ++round) {
        const auto progress = store.count_next(3, deadline());
        EXPECT_TRUE(progress.ok() || absl::IsCancelled(progress.status())) << progress.status();
      }
    });
  }
  for (std::thread& counter : counters) counter.join();
  count_all();
  sql("UPDATE suggestions.purchase_cursor SET transaction = -1, order_id = ''");
  count_all();
  EXPECT_EQ(sql("SELECT buyers FROM suggestions.pair_buyers").row_or_die().int64("buyers"), 20);
}

TEST_F(Purchases, HoldsBackOrderWhileOlderTransactionIsOpen) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  auto early = TestDatabase::shared().pool().acquire(deadline());
  ASSERT_OK(early);
  ASSERT_OK(
      (*early)->run("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0; "
                    "SELECT pg_current_xact_id()",
                    deadline()));
  orders_->complete(TestOrders::customer(1), email(1), {"dune"});
  const auto progress = purchases_->count_next(10, deadline());
  ASSERT_OK(progress);
  EXPECT_EQ(progress->orders, 0u) << "the older transaction could still complete an order";
  EXPECT_TRUE(progress->held_back);
  ASSERT_OK((*early)->run("COMMIT", deadline()));
  count_all();
  EXPECT_EQ(sql("SELECT buyers FROM suggestions.book_buyers").row_or_die().int64("buyers"), 1);
}

TEST_F(Purchases, SqlScoreMatchesCppScore) {
  base::SeededRandom random(1);
  for (int i = 0; i < 200; ++i) {
    const auto pair = static_cast<int64_t>(1 + random.below(50));
    const auto book = pair + static_cast<int64_t>(random.below(1'000));
    const auto neighbour = pair + static_cast<int64_t>(random.below(1'000));
    const CoPurchaseConfig config{.shrinkage = static_cast<double>(random.below(20)),
                                  .damping = static_cast<double>(random.below(10)) / 10};
    const auto rows = sql("SELECT suggestions.co_purchase_score($1, $2, $3, $4, $5) AS score",
                          {pair, book, neighbour, config.shrinkage, config.damping});
    EXPECT_NEAR(rows.row_or_die().real("score"), co_purchase_score(pair, book, neighbour, config),
                1e-12);
  }
}

// Counts one order per batch, to check that trimming does not depend on batch boundaries.
TEST_F(Purchases, TrimmingKeepsBestNeighbours) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  const CoPurchaseConfig config{.buyers_min = 1, .neighbours_max = 3};
  PurchaseStore store(TestDatabase::shared().pool(), config);
  int shopper = 0;
  for (int book = 1; book <= 6; ++book) {
    for (int i = 0; i < book; ++i) {
      ++shopper;
      orders_->complete(TestOrders::customer(shopper), email(shopper),
                        {"dune", "b" + std::to_string(book)});
    }
  }
  for (auto progress = store.count_next(1, deadline());;
       progress = store.count_next(1, deadline())) {
    ASSERT_OK(progress);
    if (!progress->batch_full && !progress->held_back) break;
  }
  std::vector<std::string> kept;
  for (const auto& row :
       sql("SELECT neighbour_id FROM suggestions.neighbour WHERE book_id = 'dune' "
           "ORDER BY neighbour_id")
           .rows_or_die()) {
    kept.push_back(row.text("neighbour_id"));
  }
  EXPECT_THAT(kept, ElementsAre("b4", "b5", "b6"));
}

TEST_F(Purchases, FollowerCountsOrderOnNotification) {
  put({"dune", "Dune", {"Frank Herbert"}, {}, ""});
  telemetry::Registry metrics;
  const base::SystemClock clock;
  PurchaseFollower follower({.conninfo = TestDatabase::shared().conninfo(), .debounce_ms = 1},
                            TestDatabase::shared().pool(), clock, metrics);
  follower.start();
  const base::Deadline within = base::Deadline::after(clock, 20'000);
  while (!follower.lag_reason().empty() && !within.passed(clock)) std::this_thread::yield();
  ASSERT_EQ(follower.lag_reason(), "");
  // The next poll is a minute away, so only the notification can wake the follower.
  orders_->complete(TestOrders::customer(1), email(1), {"dune"});
  while (sql("SELECT FROM suggestions.book_buyers").empty() && !within.passed(clock)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  EXPECT_EQ(sql("SELECT FROM suggestions.book_buyers").rows(), 1u);
}

// --- Correctness of reasons ----------------------------------------------------------------------

// A random order history. Recomputes buyer counts independently of the code under test.
struct OrderLog {
  struct Order {
    std::string id, customer_id, email;
    std::vector<std::string> books;
  };
  std::vector<Order> orders;

  // Returns each buyer's books. An order belongs to the buyer of an earlier order with the same
  // customer id, or else with the same e-mail address, or else to a new buyer.
  std::map<std::string, std::set<std::string>> books_by_buyer() const {
    std::map<std::string, std::string> known;
    std::map<std::string, std::set<std::string>> books_by_buyer;
    for (const Order& order : orders) {
      const auto by_id = known.find(order.customer_id);
      const auto by_email = known.find(order.email);
      const std::string buyer = by_id != known.end()      ? by_id->second
                                : by_email != known.end() ? by_email->second
                                                          : order.id;
      known.emplace(order.customer_id, buyer);
      known.emplace(order.email, buyer);
      books_by_buyer[buyer].insert(order.books.begin(), order.books.end());
    }
    return books_by_buyer;
  }
  int64_t buyers_of(const std::string& a, const std::string& b) const {
    int64_t buyers = 0;
    for (const auto& [buyer, owned_books] : books_by_buyer())
      buyers += owned_books.contains(a) && owned_books.contains(b);
    return buyers;
  }
  bool bought(const std::string& customer_id, const std::string& book) const {
    for (const Order& order : orders) {
      if (order.customer_id != customer_id) continue;
      for (const std::string& own : order.books) {
        if (own == book) return true;
      }
    }
    return false;
  }
};

bool has(const std::vector<std::string>& list, const std::string& item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

TEST_F(Purchases, ReasonsMatchOrdersAndCatalogueForRandomHistories) {
  size_t together = 0, because = 0, similar = 0, popular = 0, by_author = 0, next_volume = 0;
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::SeededRandom random(seed);
    const auto number = [&](uint64_t bound) { return static_cast<int>(random.below(bound)); };
    catalogue_->clear();
    orders_->clear();
    books_.clear();
    std::vector<std::string> ids;
    std::set<std::string> sold_out;
    for (int i = 0; i < 14; ++i) {
      Book book{"b" + std::to_string(i),
                "Title " + std::to_string(i),
                {"author" + std::to_string(number(9))},
                {},
                ""};
      for (int s = number(3); s > 0; --s) book.subjects.push_back("s" + std::to_string(number(6)));
      const bool out_of_stock = number(7) == 0;
      put(book, out_of_stock ? 0 : 3);
      if (out_of_stock) sold_out.insert(book.id);
      if (number(5) > 0) {
        index(book.id, TestCatalogue::direction(static_cast<size_t>(number(4)),
                                                static_cast<float>(number(10)) / 10));
      }
      ids.push_back(book.id);
    }
    OrderLog history;
    for (int i = 0; i < 45; ++i) {
      OrderLog::Order order{"", TestOrders::customer(number(18)), email(number(18)), {}};
      for (int b = 1 + number(3); b > 0; --b) {
        // Favours the first four books, so that some pairs reach five buyers.
        const std::string& book = ids[static_cast<size_t>(number(2) == 0 ? number(4) : number(14))];
        if (!has(order.books, book)) order.books.push_back(book);
      }
      order.id = orders_->complete(order.customer_id, order.email, order.books);
      history.orders.push_back(order);
      if (number(5) == 0) count_all(1 + static_cast<size_t>(number(4)));
    }
    count_all();

    for (int q = 0; q < 12; ++q) {
      Recommender::Query query{.limit = static_cast<size_t>(1 + number(8))};
      for (int b = number(3); b > 0; --b)
        query.books.push_back(ids[static_cast<size_t>(number(14))]);
      if (number(3) > 0) query.customer_id = TestOrders::customer(number(18));
      query.use_history = number(2) == 0;
      const auto found = recommender_->suggest(query, deadline());
      if (!found.ok()) {
        EXPECT_TRUE(absl::IsAborted(found.status())) << found.status();
        continue;
      }
      std::set<std::string> seen;
      for (const Suggestion& one : *found) {
        SCOPED_TRACE(one.book.id + " " + format_reason(one.reason));
        const Reason& reason = one.reason;
        EXPECT_TRUE(seen.insert(one.book.id).second);
        EXPECT_EQ(one.book, books_[one.book.id]);
        EXPECT_FALSE(sold_out.contains(one.book.id));
        EXPECT_FALSE(has(query.books, one.book.id)) << "in the cart";
        EXPECT_FALSE(history.bought(query.customer_id, one.book.id)) << "owned";
        EXPECT_TRUE(one.score >= 0 && one.score <= 1) << one.score;
        if (reason.kind == Reason::Kind::kPopular) {
          EXPECT_EQ(reason.buyers, history.buyers_of(one.book.id, one.book.id));
          EXPECT_GE(reason.buyers, 5);
          ++popular;
          continue;
        }
        EXPECT_EQ(reason.title, books_[reason.book_id].title);
        if (reason.buyers > 0) {
          EXPECT_EQ(reason.buyers, history.buyers_of(one.book.id, reason.book_id));
          EXPECT_GE(reason.buyers, 5);
        }
        for (const std::string& subject : reason.subjects) {
          EXPECT_TRUE(has(one.book.subjects, subject)) << subject;
          EXPECT_TRUE(has(books_[reason.book_id].subjects, subject)) << subject;
        }
        if (!reason.author.empty()) {
          EXPECT_TRUE(has(one.book.authors, reason.author));
          EXPECT_TRUE(has(books_[reason.book_id].authors, reason.author));
          ++by_author;
        }
        if (reason.next_volume) {
          // All titles here are "Title N".
          EXPECT_EQ(std::stoi(one.book.title.substr(6)), std::stoi(reason.title.substr(6)) + 1);
          ++next_volume;
        }
        if (reason.kind == Reason::Kind::kBecauseYouBought) {
          EXPECT_TRUE(query.use_history);
          EXPECT_TRUE(history.bought(query.customer_id, reason.book_id));
          ++because;
        } else {
          EXPECT_TRUE(has(query.books, reason.book_id));
          EXPECT_EQ(reason.kind == Reason::Kind::kBoughtTogether, reason.buyers > 0);
          ++(reason.buyers > 0 ? together : similar);
        }
      }
    }
  }
  // The histories must have exercised every kind of reason.
  EXPECT_GT(together, 10u);
  EXPECT_GT(because, 10u);
  EXPECT_GT(similar, 10u);
  EXPECT_GT(popular, 5u);
  EXPECT_GT(by_author, 10u);
  EXPECT_GT(next_volume, 5u);
}

}  // namespace
}  // namespace bookstore::suggestions
