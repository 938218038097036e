#include "orders/customer_orders.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

constexpr char kAda[] = "cus_01J8ZQ4T5V6W7X8Y9ZABCDEFGH";
constexpr char kBob[] = "cus_01J8ZQ4T5V6W7X8Y9ZABCDEFGJ";

class CustomerOrders : public OrdersStore {
 protected:
  ids::OrderId order(const std::string& customer_id, State state) {
    Claim claim = new_claim("key" + std::to_string(++keys_));
    claim.customer_id = customer_id;
    const LeasedOrder leased = this->claim(claim);
    if (state == State::kReceived) return leased.order_id;
    Outcome written = outcome(leased, state, state == State::kRejected ? "card_declined" : "");
    if (state == State::kRejected) written.response = {422, "{}"};
    EXPECT_TRUE(write(written));
    return leased.order_id;
  }
  std::vector<std::string> page(const CustomerQuery& query) {
    const auto found = list_customer_orders(database().pool(), query, deadline());
    EXPECT_OK(found);
    std::vector<std::string> ids;
    if (found.ok()) {
      for (const CustomerOrder& order : *found) ids.push_back(order.id.value);
    }
    return ids;
  }
};

TEST_F(CustomerOrders, ListsOwnOrdersInPagesNewestFirst) {
  std::vector<std::string> own;
  for (int at = 0; at < 5; ++at) {
    own.push_back(order(kAda, at % 2 == 0 ? State::kInReview : State::kSubmitting).value);
    order(kBob, State::kInReview);
    order("", State::kInReview);
  }
  std::sort(own.rbegin(), own.rend());
  EXPECT_EQ(page({kAda, "", 100}), own);
  EXPECT_EQ(page({kAda, own[1], 2}), (std::vector<std::string>{own[2], own[3]}));
  EXPECT_TRUE(page({kAda, own.back(), 2}).empty());
}

TEST_F(CustomerOrders, OmitsUnfinishedAndRejectedCheckouts) {
  order(kAda, State::kReceived);
  order(kAda, State::kRejected);
  EXPECT_TRUE(page({kAda, "", 100}).empty());
}

TEST_F(CustomerOrders, IncludesLinesAndDestination) {
  order(kAda, State::kInReview);
  Claim gift = new_claim("gift");
  gift.customer_id = kAda;
  gift.shipping_address = {"Rosa Lind", {"Rua do Mar 3", "", "Faro", "", "8000-100", "PT"}};
  ASSERT_TRUE(write(outcome(claim(gift), State::kInReview)));
  auto found = list_customer_orders(database().pool(), {kAda, "", 2}, deadline());
  ASSERT_OK(found);
  ASSERT_EQ(found->size(), 2u);
  std::sort(found->begin(), found->end(), [](const CustomerOrder& a, const CustomerOrder& b) {
    return a.destination.name < b.destination.name;
  });
  EXPECT_EQ(found->at(0).destination.name, "Ada Lovelace");
  EXPECT_EQ(found->at(0).destination.address.city, "London");
  EXPECT_EQ(found->at(1).destination, *gift.shipping_address);
  for (const CustomerOrder& order : *found) {
    EXPECT_EQ(order.state, State::kInReview);
    EXPECT_EQ(order.lines, gift.lines);
    EXPECT_EQ(order.total, gift.total);
  }
}

TEST_F(CustomerOrders, ReadOrderHasCustomerId) {
  Store store(database().pool());
  EXPECT_EQ(store.read(order(kAda, State::kInReview), deadline()).value().customer_id, kAda);
  EXPECT_EQ(store.read(order("", State::kInReview), deadline()).value().customer_id, "");
}

}  // namespace
}  // namespace bookstore::orders
