// Compares the replay with the service, and tests the stored weights, against a real database.
#include "suggestions/training/replay.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <thread>

#include "absl/strings/str_format.h"
#include "base/random.h"
#include "suggestions/recommender.h"
#include "suggestions/vectors/book_text.h"
#include "suggestions/weight_store.h"
#include "tests/fakes/suggestions/test_catalogue.h"
#include "tests/fakes/suggestions/test_orders.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

using postgres::TestDatabase;

// A random shop that is large enough to reach the limits on anchors, neighbours and bestsellers.
class ReplayedShop : public testing::Test {
 protected:
  static constexpr int kBooks = 110, kCustomers = 30, kOrders = 90;

  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  }
  static postgres::Pool& pool() { return TestDatabase::shared().pool(); }
  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  int number(int bound) { return static_cast<int>(random_.below(static_cast<uint64_t>(bound))); }
  static std::string book_id(int n) { return absl::StrFormat("b%03d", n); }

  std::vector<float> random_vector() {
    std::vector<float> vector(Store::kDimension);
    float squares = 0;
    for (size_t i = 0; i < 6; ++i) {
      vector[i] = static_cast<float>(number(20'001) - 10'000);
      squares += vector[i] * vector[i];
    }
    for (float& value : vector) value /= std::sqrt(squares);
    return vector;
  }
  void add_books(Store& store, HistoryBuilder& builder) {
    TestCatalogue catalogue(TestDatabase::shared());
    std::vector<Store::Embedded> embedded;
    for (int i = 0; i < kBooks; ++i) {
      const std::string author(6, static_cast<char>('a' + i % 22));
      const Book book{
          book_id(i), absl::StrFormat("%s, Book %d", author, i / 22 + 1), {author}, {}, ""};
      catalogue.put(book);
      const std::vector<float> vector = i % 9 == 0 ? std::vector<float>() : random_vector();
      if (!vector.empty()) embedded.push_back({book.id, 1, text_hash(book.title), vector});
      builder.add_book(book, vector);
    }
    ASSERT_OK(store.save(embedded, deadline()));
  }
  void add_orders(double now_week, HistoryBuilder& builder) {
    TestOrders orders(TestDatabase::shared());
    for (int i = 0; i < kOrders; ++i) {
      // Customer 0 buys more books than can be anchors.
      const std::string customer = TestOrders::customer(i % 10 == 0 ? 0 : number(kCustomers));
      std::set<std::string> books;
      for (int n = 1 + number(30); n > 0; --n) books.insert(book_id(number(kBooks)));
      const double week = now_week - 0.4 * (kOrders - i);
      const std::string order = orders.complete(customer, customer, {books.begin(), books.end()});
      const postgres::Statement set_time{
          "UPDATE orders.orders SET created_at = to_timestamp($2::float8 * 604800) "
          "WHERE order_id = $1"};
      ASSERT_OK(pool().query(set_time, {order, week}, deadline()));
      builder.add_order(customer, week, {books.begin(), books.end()});
      if (std::ranges::count(customers_, customer) == 0) customers_.push_back(customer);
    }
  }
  static void count_orders() {
    PurchaseStore purchases(pool());
    while (purchases.count_next(kOrders + 1, deadline()).value().held_back)
      std::this_thread::yield();
    // If the orders took several batches, some scores are outdated. Zero forces their refresh.
    ASSERT_OK(pool().query({"UPDATE suggestions.neighbour SET score = 0"}, {}, deadline()));
    ASSERT_OK(purchases.refresh_scores(deadline()));
  }

  base::SeededRandom random_{7};
  std::vector<std::string> customers_;  // In the order of History's customer numbers.
};

std::vector<std::string> books_and_reasons(const std::vector<Suggestion>& suggestions) {
  std::vector<std::string> lines;
  lines.reserve(suggestions.size());
  for (const Suggestion& one : suggestions)
    lines.push_back(one.book.id + ": " + format_reason(one.reason));
  return lines;
}

TEST_F(ReplayedShop, ServiceAndReplayReturnSameListsWithStoredWeights) {
  Store store(pool(), "model.1");
  HistoryBuilder builder;
  const double now_week = week_of(pool().clock().wall_ms());
  add_books(store, builder);
  add_orders(now_week, builder);
  count_orders();
  const History history = std::move(builder).build();
  NearestBooks nearest(history);
  Replay replay(history, nearest, history.orders.size(), history.orders.size(), now_week);
  Recommender recommender(pool(), store);
  const auto expect_same_lists = [&](const Weights& weights, size_t customers) {
    for (uint32_t customer = 0; customer < customers; ++customer) {
      const auto served = recommender.suggest(
          {.customer_id = customers_[customer], .use_history = true, .limit = 20}, deadline());
      ASSERT_OK(served);
      ASSERT_GE(served->size(), 10U);
      const Replay::Retrieved retrieved = replay.retrieve(customer);
      EXPECT_EQ(books_and_reasons(*served),
                books_and_reasons(rank(retrieved.anchors, {}, retrieved.candidates, 20, weights)))
          << "customer " << customer;
    }
  };
  expect_same_lists(default_weights(), 2);

  Weights stored;
  stored.fill(0.5);
  ASSERT_OK(store_weights(pool(), stored, "fit", deadline()));
  expect_same_lists(stored, customers_.size());

  // An invalid document leaves the previous weights in use.
  ASSERT_OK(
      pool().query({"UPDATE suggestions.ranking_weights SET document = '{'"}, {}, deadline()));
  EXPECT_TRUE(absl::IsInvalidArgument(load_weights(pool(), deadline()).status()));
  expect_same_lists(stored, 2);

  ASSERT_OK(reset_weights(pool(), deadline()));
  expect_same_lists(default_weights(), 2);
}

}  // namespace
}  // namespace bookstore::suggestions
