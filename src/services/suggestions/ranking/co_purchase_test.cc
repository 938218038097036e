#include "suggestions/ranking/co_purchase.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cmath>

#include "suggestions/ranking/demand.h"

namespace bookstore::suggestions {
namespace {

// Draws from few aliases and books, so that buyers and pairs repeat often.
Purchase any_purchase(int number) {
  const auto one_of = [](const char* kind, int bound) {
    return kind + std::to_string(*rc::gen::inRange(0, bound));
  };
  Purchase purchase{"order" + std::to_string(number), one_of("customer", 5), one_of("key", 5), {}};
  if (*rc::gen::inRange(0, 4) == 0) purchase.customer_id.clear();
  for (int i = *rc::gen::inRange(1, 4); i > 0; --i) {
    const std::string book = one_of("b", 6);
    const auto& books = purchase.book_ids;
    if (std::find(books.begin(), books.end(), book) == books.end()) {
      purchase.book_ids.push_back(book);
    }
  }
  return purchase;
}

TEST(Demand, DecaysExponentiallyWithPurchaseAge) {
  const double now = 3'000, week_before = 2'999;
  for (size_t horizon = 0; horizon < kHorizons; ++horizon) {
    const double decay_weeks = kDecayWeeks[horizon], long_ago = now - 10 * decay_weeks;
    const auto decayed = [&](const Demand& demand) {
      return sales_at(2, demand, now).decayed[horizon];
    };
    EXPECT_NEAR(decayed(demand_of(now)), 1, 1e-9);
    EXPECT_NEAR(decayed(demand_of(now - decay_weeks)), std::exp(-1), 1e-9);
    const Demand two = combine_demands(demand_of(now), demand_of(week_before));
    EXPECT_NEAR(decayed(two), 1 + std::exp(-1 / decay_weeks), 1e-9);
    EXPECT_EQ(two, combine_demands(demand_of(week_before), demand_of(now)));
    // Two old purchases rank below one recent purchase, whenever they are compared.
    EXPECT_LT(combine_demands(demand_of(long_ago), demand_of(long_ago))[horizon],
              demand_of(now)[horizon]);
    EXPECT_EQ(decayed(demand_of(10 * now)), 2) << "a purchase in the future";
  }
}

std::vector<Purchase> any_purchases() {
  std::vector<Purchase> purchases;
  const int orders = *rc::gen::inRange(0, 25);
  purchases.reserve(orders);
  for (int i = 0; i < orders; ++i) purchases.push_back(any_purchase(i));
  return purchases;
}

// Returns the number of buyers of each pair, computed directly from each buyer's books.
std::map<Pair, int64_t> pairs_of(const BooksByBuyer& books_by_buyer) {
  std::map<Pair, int64_t> pairs;
  for (const auto& [buyer, owned_books] : books_by_buyer) {
    for (auto a = owned_books.begin(); a != owned_books.end(); ++a) {
      for (auto b = std::next(a); b != owned_books.end(); ++b) ++pairs[{*a, *b}];
    }
  }
  return pairs;
}

RC_GTEST_PROP(CoPurchase, CountsDistinctBuyersRegardlessOfBatching, ()) {
  const auto purchases = any_purchases();
  BuyerAliases aliases;
  BooksByBuyer books_by_buyer;
  std::map<Pair, int64_t> pairs;
  std::map<std::string, int64_t> buyers;
  for (size_t at = 0; at < purchases.size();) {
    const auto batch = *rc::gen::inRange<size_t>(1, 5);
    const size_t end = std::min(purchases.size(), at + batch);
    const CountDeltas deltas = count({purchases.begin() + static_cast<ptrdiff_t>(at),
                                      purchases.begin() + static_cast<ptrdiff_t>(end)},
                                     aliases, books_by_buyer, {});
    for (const auto& [pair, increment] : deltas.pairs) pairs[pair] += increment;
    for (const auto& [book, increment] : deltas.buyers) buyers[book] += increment;
    at = end;
  }
  RC_ASSERT(pairs == pairs_of(books_by_buyer));
  for (const auto& [book, number] : buyers) {
    const auto has = [&](const auto& owned_books) { return owned_books.second.contains(book); };
    RC_ASSERT(number == std::count_if(books_by_buyer.begin(), books_by_buyer.end(), has));
  }
}

RC_GTEST_PROP(CoPurchase, CountingIsIdempotent, ()) {
  const auto purchases = any_purchases();
  BuyerAliases aliases;
  BooksByBuyer books_by_buyer;
  count(purchases, aliases, books_by_buyer, {});
  const CountDeltas again = count(purchases, aliases, books_by_buyer, {});
  RC_ASSERT(again.buyers.empty());
  RC_ASSERT(again.pairs.empty());
}

RC_GTEST_PROP(CoPurchase, BuyerCountNeverExceedsDistinctAliases, ()) {
  const auto purchases = any_purchases();
  BuyerAliases aliases;
  BooksByBuyer books_by_buyer;
  count(purchases, aliases, books_by_buyer, {});
  std::set<std::string> customers, keys;
  size_t without_id = 0;
  for (const Purchase& purchase : purchases) {
    keys.insert(purchase.customer_key);
    if (purchase.customer_id.empty()) {
      ++without_id;
    } else {
      customers.insert(purchase.customer_id);
    }
  }
  RC_ASSERT(books_by_buyer.size() <= keys.size());
  if (without_id == 0) RC_ASSERT(books_by_buyer.size() <= customers.size());
}

TEST(CoPurchase, LinksOrdersByCustomerIdOrEmail) {
  BuyerAliases aliases;
  EXPECT_EQ(buyer_of({"o1", "token", "mail", {}}, aliases), "o1");
  EXPECT_EQ(buyer_of({"o2", "", "mail", {}}, aliases), "o1");
  EXPECT_EQ(buyer_of({"o3", "new token", "mail", {}}, aliases), "o1");
  EXPECT_EQ(buyer_of({"o4", "token", "new mail", {}}, aliases), "o1");
  EXPECT_EQ(buyer_of({"o5", "", "new mail", {}}, aliases), "o1");
  EXPECT_EQ(buyer_of({"o6", "stranger", "other mail", {}}, aliases), "o6");
}

TEST(CoPurchase, BulkBuyerAddsNoPairsBeyondLimit) {
  CoPurchaseConfig config;
  config.books_paired_max = 2;
  BuyerAliases aliases;
  BooksByBuyer books_by_buyer;
  const CountDeltas deltas =
      count({{"o", "c", "k", {"a", "b", "c", "d"}}}, aliases, books_by_buyer, config);
  EXPECT_EQ(deltas.pairs, (std::map<Pair, int64_t>{{{"a", "b"}, 1}}));
  EXPECT_EQ(deltas.buyers.size(), 4u);
}

TEST(CoPurchase, ScoreIsCosineWithShrinkageAndDamping) {
  CoPurchaseConfig plain;
  plain.shrinkage = 0;
  plain.damping = 0;
  EXPECT_DOUBLE_EQ(co_purchase_score(6, 9, 16, plain), 0.5);
  CoPurchaseConfig shrunk = plain;
  shrunk.shrinkage = 6;
  EXPECT_DOUBLE_EQ(co_purchase_score(6, 9, 16, shrunk), 0.25);
  CoPurchaseConfig damped = plain;
  damped.damping = 0.5;
  EXPECT_DOUBLE_EQ(co_purchase_score(6, 9, 16, damped), 0.125);
}

}  // namespace
}  // namespace bookstore::suggestions
