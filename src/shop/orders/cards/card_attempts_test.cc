// Tests of the card budget against a real database. Time is an argument, so nothing waits.
#include "orders/cards/card_attempts.h"

#include <atomic>
#include <deque>
#include <thread>

#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orders {
namespace {

class CardBudget : public OrdersStore {
 protected:
  using Kind = CardDecision::Kind;
  static constexpr size_t kCardsMax = 15;
  static constexpr base::DurationMs kHourMs = 3'600'000;

  struct Try {
    LeasedOrder order;
    CardDecision decision;
  };
  LeasedOrder new_order() {
    LeasedOrder order = claim(new_claim("card key " + std::to_string(++orders_)));
    order.database_ms = now_ms_;
    return order;
  }
  static CardDecision reserve(const LeasedOrder& order, const CardAttemptKeys& keys) {
    const auto decision =
        reserve_card_attempt(database().pool(), order, keys, kCardsMax, deadline());
    EXPECT_OK(decision);
    return decision.value_or(CardDecision{Kind::kPending});
  }
  Try try_card(const std::string& card, const std::string& client = "client",
               const std::string& buyer = "a") {
    const LeasedOrder order = new_order();
    return {order, reserve(order, {client, card, buyer + card})};
  }
  static void end(const LeasedOrder& order, const std::string& state) {
    sql("UPDATE orders.orders SET state = '" + state +
        "', response_body = '', completed_transaction = " + (state == "completed" ? "1" : "NULL") +
        " WHERE order_id = '" + order.order_id.value + "'");
  }
  void fill_budget(const std::string& state) {
    for (size_t card = 0; card < kCardsMax; ++card) {
      const Try attempt = try_card("bad " + std::to_string(card));
      ASSERT_EQ(attempt.decision.kind, Kind::kAllowed) << card;
      end(attempt.order, state);
      now_ms_ += 1'000;
    }
  }
  // Tries 200 declined cards within an hour, at random intervals below `gap_max_ms`, and a good
  // card before every fourth. An outcome takes `outcome_ms`. Returns the declined cards that were
  // sent.
  size_t attack(base::Random& random, base::DurationMs gap_max_ms, base::DurationMs outcome_ms) {
    std::deque<std::pair<LeasedOrder, std::string>> running;
    const auto send = [&](const std::string& card, const std::string& state) {
      while (!running.empty() && running.front().first.database_ms + outcome_ms <= now_ms_) {
        end(running.front().first, running.front().second);
        running.pop_front();
      }
      const Try attempt = try_card(card);
      if (attempt.decision.allowed()) running.emplace_back(attempt.order, state);
      return attempt.decision.allowed();
    };
    const base::WallMs last_ms = now_ms_ + kHourMs;
    const std::string outcomes[] = {"failed", "rejected", "canceled"};
    size_t sent = 0;
    for (int card = 0; card < 200; ++card) {
      if (card % 4 == 0) send("ok " + std::to_string(card), "completed");
      sent += send("bad " + std::to_string(card), outcomes[random.below(3)]) ? 1 : 0;
      const auto gap_ms = random.below(static_cast<uint64_t>(gap_max_ms));
      now_ms_ = std::min(now_ms_ + static_cast<base::DurationMs>(gap_ms), last_ms);
    }
    return sent;
  }

  base::WallMs now_ms_ = 1'800'000'000'000;
  int orders_ = 0;
};

TEST_F(CardBudget, AllowsFifteenOfTwoHundredDeclinedCardsAtAnyPace) {
  base::SeededRandom random(1);
  // Everything at once, the rate limit, 15 cards a minute, and spread over the hour.
  const std::pair<base::DurationMs, base::DurationMs> paces[] = {
      {1, 30'000}, {2'000, 0}, {2'000, 5'000}, {8'000, 30'000}, {40'000, 0}};
  for (const auto& [gap_max_ms, outcome_ms] : paces) {
    sql("TRUNCATE orders.card_attempt");
    const size_t sent = attack(random, gap_max_ms, outcome_ms);
    EXPECT_LE(sent, kCardsMax) << gap_max_ms << " ms gaps, outcome after " << outcome_ms;
    EXPECT_GT(sent, 10u);
  }
}

TEST_F(CardBudget, ConcurrentReservationsDoNotExceedBudget) {
  std::vector<LeasedOrder> orders;
  orders.reserve(60);
  for (int card = 0; card < 60; ++card) orders.push_back(new_order());
  std::atomic<size_t> allowed = 0;
  {
    std::vector<std::jthread> threads;
    threads.reserve(orders.size());
    for (size_t card = 0; card < orders.size(); ++card) {
      threads.emplace_back([&, card] {
        const std::string key = std::to_string(card);
        if (reserve(orders[card], {"client", key, key}).allowed()) ++allowed;
      });
    }
  }
  EXPECT_EQ(allowed, kCardsMax);
}

TEST_F(CardBudget, PendingCardsDelayOtherCardsUntilOneCompletes) {
  const Try first = try_card("first");
  for (size_t card = 1; card < kCardsMax; ++card) try_card(std::to_string(card));
  EXPECT_EQ(try_card("next").decision.kind, Kind::kPending);
  end(first.order, "completed");
  EXPECT_EQ(try_card("next").decision.kind, Kind::kAllowed);
}

TEST_F(CardBudget, ExhaustedBudgetReopensAfterRetryDelay) {
  fill_budget("failed");
  const CardDecision refused = try_card("next").decision;
  ASSERT_EQ(refused.kind, Kind::kExhausted);
  EXPECT_EQ(try_card("next", "other").decision.kind, Kind::kAllowed);
  now_ms_ += refused.retry_after_ms - 1;
  EXPECT_EQ(try_card("next").decision.kind, Kind::kExhausted);
  now_ms_ += 1;
  EXPECT_EQ(try_card("next").decision.kind, Kind::kAllowed);
}

TEST_F(CardBudget, CorrectedCardIsAllowedAndFreesItsShare) {
  fill_budget("rejected");
  const Try corrected = try_card("bad 3");
  ASSERT_EQ(corrected.decision.kind, Kind::kAllowed);
  end(corrected.order, "completed");
  EXPECT_EQ(try_card("next").decision.kind, Kind::kAllowed);
}

TEST_F(CardBudget, ReleasedAttemptsDoNotCount) {
  for (size_t card = 0; card < 2 * kCardsMax; ++card) {
    const Try attempt = try_card(std::to_string(card));
    ASSERT_EQ(attempt.decision.kind, Kind::kAllowed) << card;
    ASSERT_OK(release_card_attempt(database().pool(), attempt.order, deadline()));
  }
}

TEST_F(CardBudget, CardsThatResembleKnownCardCannotSearchForItsCheck) {
  const LeasedOrder paid = new_order();
  reserve(paid, {"client", "mine", "holder", 100});
  end(paid, "completed");
  fill_budget("failed");
  for (int check = 0; check < 200; ++check) {
    const std::string card = std::to_string(check / 2);
    EXPECT_FALSE(reserve(new_order(), {"client", card, "holder", check}).allowed()) << check;
  }
  EXPECT_EQ(reserve(new_order(), {"home", "mine", "holder", 100}).kind, Kind::kKnown);
}

TEST_F(CardBudget, CardIsKnownOnlyForItsBuyerAndForThirtyDays) {
  end(try_card("mine", "home").order, "completed");
  now_ms_ += 29 * 24 * kHourMs;
  ASSERT_OK(delete_old_card_attempts(database().pool(), now_ms_, deadline()));
  fill_budget("failed");
  EXPECT_EQ(try_card("mine", "client", "b").decision.kind, Kind::kExhausted);
  EXPECT_EQ(try_card("mine").decision.kind, Kind::kKnown);
  now_ms_ += 2 * 24 * kHourMs;
  ASSERT_OK(delete_old_card_attempts(database().pool(), now_ms_, deadline()));
  EXPECT_EQ(try_card("mine").decision.kind, Kind::kAllowed);
}

}  // namespace
}  // namespace bookstore::orders
