#include "orders/operator_view.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class OperatorViews : public OrdersStore {
 protected:
  // Returns the order ids of one page.
  std::vector<std::string> page(const ListQuery& query) {
    const auto listed = list_orders(database().pool(), query, deadline());
    EXPECT_OK(listed);
    std::vector<std::string> ids;
    if (listed.ok()) {
      for (const ListedOrder& order : listed->orders) ids.push_back(order.id.value);
    }
    return ids;
  }
  ids::OrderId order(State state) {
    const LeasedOrder leased = claim(new_claim("key" + std::to_string(++keys_)));
    if (state == State::kReceived) return leased.order_id;
    Outcome written = outcome(leased, state, state == State::kRejected ? "order_declined" : "");
    written.fraud_verdict = "review";
    written.fraud_score = 0.75;
    written.fraud_reasons = {"velocity_card"};
    written.policies = {"a_policy"};
    written.policy_reason = "score: UNAVAILABLE";
    EXPECT_TRUE(write(written));
    return leased.order_id;
  }
};

TEST_F(OperatorViews, ShowsAllNonSecretFields) {
  const ids::OrderId id = order(State::kInReview);
  const auto view = read_operator_view(database().pool(), id, deadline());
  ASSERT_OK(view);
  EXPECT_EQ(view->order.state, State::kInReview);
  EXPECT_EQ(view->customer.email, "ada@example.org");
  EXPECT_EQ(view->billing_address.country, "GB");
  EXPECT_FALSE(view->shipping_address);
  EXPECT_EQ(view->attempt, 1);
  EXPECT_EQ(view->checked_attempt, 1);
  EXPECT_GT(view->lease_left_ms, 0);
  EXPECT_EQ(view->fraud_score, 0.75);
  EXPECT_EQ(view->fraud_reasons, (std::vector<std::string>{"velocity_card"}));
  EXPECT_EQ(view->policies, (std::vector<std::string>{"a_policy"}));
  EXPECT_EQ(view->policy_reason, "score: UNAVAILABLE");
  EXPECT_TRUE(view->acknowledged);
  constexpr int64_t kDayMs = 86'400'000;
  ASSERT_TRUE(view->review_until_ms);
  EXPECT_NEAR(static_cast<double>(*view->review_until_ms - view->order.updated_at_ms),
              static_cast<double>(4 * kDayMs), 5'000);
  EXPECT_EQ(view->key_rejections, 0);
  EXPECT_EQ(view->response_status, 202);
  EXPECT_FALSE(view->reviewed_at_ms || view->accept_before_ms);

  const auto young = read_operator_view(database().pool(), order(State::kReceived), deadline());
  ASSERT_OK(young);
  EXPECT_FALSE(young->fraud_score || young->response_status || young->checked_attempt);
  EXPECT_TRUE(absl::IsNotFound(
      read_operator_view(database().pool(), {"ord_00000000000000000000000000"}, deadline())
          .status()));
}

TEST_F(OperatorViews, CountsWaitingOrdersByState) {
  auto waiting = count_waiting_orders(database().pool(), deadline());
  ASSERT_OK(waiting);
  EXPECT_FALSE(waiting->has_orders);
  EXPECT_EQ(waiting->accepted.size(), 3u) << "empty classes are listed too";
  const ids::OrderId first = order(State::kInReview);
  order(State::kInReview);
  order(State::kRejected);
  waiting = count_waiting_orders(database().pool(), deadline());
  ASSERT_OK(waiting);
  EXPECT_TRUE(waiting->has_orders);
  EXPECT_EQ(waiting->in_review.orders, 2);
  EXPECT_EQ(waiting->in_review.oldest_ms,
            read_operator_view(database().pool(), first, deadline())->order.updated_at_ms);
  EXPECT_EQ(waiting->needs_attention.orders, 0);
  EXPECT_FALSE(waiting->needs_attention.oldest_ms);
}

TEST_F(OperatorViews, CountsOrdersThatAwaitPaymentSeparately) {
  submitting();
  sql("UPDATE orders.orders SET state = 'awaiting_payment', acknowledged = true, "
      "pay_until = now(), payment_due_at = now()");
  const auto waiting = count_waiting_orders(database().pool(), deadline());
  ASSERT_OK(waiting);
  EXPECT_EQ(waiting->awaiting_payment.orders, 1);
  EXPECT_EQ(waiting->in_review.orders, 0);
}

TEST_F(OperatorViews, ShowsShippingAddress) {
  Claim gift = new_claim("a gift");
  gift.shipping_address = {"Rosa Lind", {"Rua do Mar 3", "2.º", "Faro", "", "8000-100", "PT"}};
  const auto view = read_operator_view(database().pool(), claim(gift).order_id, deadline());
  ASSERT_OK(view);
  EXPECT_EQ(view->shipping_address, gift.shipping_address);
}

// Uses the details that a customer would give over the phone.
TEST_F(OperatorViews, SearchMatchesNameEmailAndOrderId) {
  const ids::OrderId hers = order(State::kInReview);
  Claim other = new_claim("another");
  other.customer = {"Gräce O’Hopper", "grace@example.org"};
  const ids::OrderId his = claim(other).order_id;
  const auto search = [this](const std::string& text, std::optional<State> state = {}) {
    return page({.state = state, .search = text});
  };
  using Ids = std::vector<std::string>;
  for (const char* name : {"hopper", "ohopper grace", "O'Hopper, Grace", "GRACE"}) {
    EXPECT_EQ(search(name), Ids{his.value}) << name;
  }
  EXPECT_EQ(search("Grace@Example.org"), Ids{his.value});
  EXPECT_EQ(search("example.org"), Ids{}) << "an e-mail address must match in full";
  EXPECT_EQ(search(his.value), Ids{his.value});
  EXPECT_EQ(search(absl::AsciiStrToLower(his.value)), Ids{his.value});
  EXPECT_EQ(search(hers.value.substr(hers.value.size() - 6)), Ids{hers.value});
  EXPECT_EQ(search("ada", State::kInReview), Ids{hers.value});
  EXPECT_EQ(search("ada", State::kCompleted), Ids{});
  EXPECT_EQ(search("%"), Ids{});
}

TEST_F(OperatorViews, SearchMatchesRecipientPostalCodesAndTrackingNumber) {
  order(State::kInReview);
  Claim gift = new_claim("gift");
  gift.billing_address.postal_code = "EC1A 9ZZ";
  gift.shipping_address = {"Emmy Noether", {"Bunsenstraße 3", "", "Göttingen", "", "37073", "DE"}};
  const ids::OrderId id = claim(gift).order_id;
  ASSERT_OK(database().pool().query(
      {"INSERT INTO orders.shipment (shipment_id, order_id, carrier, tracking_number, "
       "tracking_url, book_ids, quantities) VALUES ('shp_1', $1, 'DHL', 'JD 0146-77', '', '{a}', "
       "'{1}')"},
      {id.value}, deadline()));
  for (const char* text :
       {"noether", "37073", "Emmy 37073", "ec1a 9zz", "EC1A9ZZ", "jd014677", "JD 0146 77"})
    EXPECT_EQ(page({.search = text}), std::vector{id.value}) << text;
  EXPECT_EQ(page({.search = "JD 0146 78"}), std::vector<std::string>{});
}

TEST_F(OperatorViews, SearchByNameStopsAtItsLimitAndContinuesFromThere) {
  std::vector<std::string> ids;
  ids.reserve(3);
  for (int i = 0; i < 3; ++i) ids.push_back(order(State::kInReview).value);
  std::ranges::sort(ids);
  const auto search = [&](const std::string& text, const std::string& after) {
    return list_orders(database().pool(), {.search = text, .after = after, .searched_max = 2},
                       deadline())
        .value();
  };
  const OrderList newest = search("ada", "");
  EXPECT_EQ(newest.orders.size(), 2u);
  EXPECT_EQ(newest.searched_until, ids[1]);
  const OrderList oldest = search("ada", newest.searched_until);
  ASSERT_EQ(oldest.orders.size(), 1u);
  EXPECT_EQ(oldest.orders[0].id.value, ids[0]);
  EXPECT_EQ(oldest.searched_until, "");
  EXPECT_EQ(search(new_claim("unused").customer.email, "").orders.size(), 3u);
  EXPECT_EQ(search(ids[0], "").orders.size(), 1u);
}

TEST_F(OperatorViews, SearchByNameOutOfTimeReturnsOneStepAndItsCursor) {
  for (int i = 0; i < 3; ++i) order(State::kInReview);
  const auto list = list_orders(
      database().pool(), {.search = "ada", .search_step = 2, .search_time_ms = 0}, deadline());
  ASSERT_OK(list);
  ASSERT_EQ(list->orders.size(), 2u);
  EXPECT_EQ(list->searched_until, list->orders.back().id.value);
}

TEST_F(OperatorViews, SearchByNameReturnsNewestMatchesForAnyStepAndLimit) {
  std::vector<std::string> ids(5);
  for (std::string& id : ids) id = order(State::kInReview).value;
  std::ranges::sort(ids, std::greater());
  ListQuery query{.search = "ada", .search_time_ms = 3'600'000};
  for (query.search_step = 1; query.search_step <= 6; ++query.search_step) {
    for (query.limit = 1; query.limit <= 6; ++query.limit) {
      const OrderList list = list_orders(database().pool(), query, deadline()).value();
      std::vector<std::string> found, expected = ids;
      for (const ListedOrder& each : list.orders) found.push_back(each.id.value);
      expected.resize(std::min(query.limit, ids.size()));
      EXPECT_EQ(found, expected) << "step " << query.search_step;
    }
  }
}

TEST_F(OperatorViews, PagesWaitingOrdersOldestFirstAndTerminalNewestFirst) {
  std::vector<std::string> waiting, decided;
  for (int at = 0; at < 5; ++at) {
    waiting.push_back(order(State::kInReview).value);
    decided.push_back(order(State::kRejected).value);
  }
  std::sort(waiting.begin(), waiting.end());
  std::sort(decided.rbegin(), decided.rend());
  std::vector<std::string> seen;
  for (std::string after;;) {
    const auto ids = page({.state = State::kInReview, .after = after, .limit = 2});
    if (ids.empty()) break;
    EXPECT_LE(ids.size(), 2u);
    seen.insert(seen.end(), ids.begin(), ids.end());
    after = ids.back();
  }
  EXPECT_EQ(seen, waiting);
  EXPECT_EQ(page({.state = State::kRejected, .limit = 100}), decided)
      << "terminal orders are listed newest first";
  EXPECT_EQ(page({.state = State::kRejected, .after = decided[1], .limit = 2}),
            (std::vector<std::string>{decided[2], decided[3]}));
  EXPECT_TRUE(page({.state = State::kCompleted, .limit = 100}).empty());
  EXPECT_EQ(page({.limit = 100}).size(), 10u);
}

}  // namespace
}  // namespace bookstore::orders
