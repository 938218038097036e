#include "order_executor/member/log_comparison.h"

#include <gtest/gtest.h>

#include "order_executor/member/first_state.h"

namespace bookstore::order_executor {
namespace {

using cluster_record::OrderRow;

TEST(LogComparison, EachCombinationOfRowAndLogHasTheExpectedVerdict) {
  using Progress = LogSummary::Progress;
  constexpr Progress kWaiting{}, kCommitted{.decided_commit = true}, kEnded{.terminal = true};
  const struct {
    const char* name;
    std::optional<Progress> logged;  // as of index 10
    std::optional<OrderRow> row;
    const char* code;
  } cases[] = {
      {"projection lags", kWaiting, OrderRow{{"a"}, State::kSubmitting, 0}, ""},
      {"accepted later", std::nullopt, OrderRow{{"a"}, State::kAccepted, 11}, ""},
      {"finished later", kWaiting, OrderRow{{"a"}, State::kCompleted, 11}, ""},
      {"not retired yet", kEnded, OrderRow{{"a"}, State::kFailed, 9}, ""},
      {"stock is held", kCommitted, OrderRow{{"a"}, State::kExecuting, 9, true}, ""},
      {"no row", kWaiting, std::nullopt, "database_older"},
      {"row before its outcome", kWaiting, OrderRow{{"a"}, State::kReceived, 0}, "database_older"},
      {"row before approval", kWaiting, OrderRow{{"a"}, State::kInReview, 0}, "database_older"},
      {"hold is lost", kCommitted, OrderRow{{"a"}, State::kExecuting, 9, false}, "database_older"},
      {"Submit is lost", std::nullopt, OrderRow{{"a"}, State::kAccepted, 10}, "log_older"},
      {"Cancel is lost", kWaiting, OrderRow{{"a"}, State::kCanceled, 10}, "log_older"},
  };
  for (const auto& each : cases) {
    LogSummary log{.applied_index = 10};
    if (each.logged) log.orders[{"a"}] = *each.logged;
    const OrderComparison comparison =
        compare_orders(log, each.row ? std::vector{*each.row} : std::vector<OrderRow>());
    EXPECT_EQ(comparison.closure.code, each.code) << each.name;
    EXPECT_EQ(comparison.unknown_orders, comparison.closure.code == "log_older") << each.name;
  }
}

TEST(LogComparison, ProjectedIndexMustLieBetweenKnownAndApplied) {
  EXPECT_EQ(compare_indexes(4, 5, 9).code, "database_older");
  EXPECT_EQ(compare_indexes(5, 5, 9).code, "");
  EXPECT_EQ(compare_indexes(9, 5, 9).code, "");
  EXPECT_EQ(compare_indexes(10, 5, 9).code, "log_older");
}

TEST(FirstState, AgreesWithItsRowsEvenAboveTheExecutingCapacity) {
  std::vector<OrderRow> rows;
  for (uint64_t number = 1; number <= 300; ++number) {
    rows.push_back({.id = {std::to_string(number)},
                    .state = number % 3 == 0 ? State::kAccepted : State::kExecuting,
                    .executor_index = 1'000 + 3 * number,
                    .reason = number % 3 == 1 ? "card_declined" : "",
                    .book_ids = {"book"},
                    .quantities = {2}});
  }
  const OrderStateMachine state = first_state({.first_index = 1'903, .first_time_ms = 50}, rows);

  for (const OrderRow& row : rows) {
    const Order& order = *state.order(row.id);
    EXPECT_EQ(order.state, row.state);
    EXPECT_EQ(order.index, row.executor_index);
    EXPECT_EQ(order.decision, row.reason.empty() ? Decision::kNone : Decision::kAbort);
    EXPECT_EQ(order.lines, (std::vector<Line>{{"book", 2}}));
  }
  EXPECT_EQ(state.illegal(), 0u);
  EXPECT_EQ(state.configuration(), Configure());
  EXPECT_EQ(compare_orders(summarise(state), rows).closure.code, "");
  EXPECT_EQ(compare_indexes(1'903, 0, state.applied_index()).code, "");
  EXPECT_TRUE(OrderStateMachine::decode(state.encode()).has_value());
}

}  // namespace
}  // namespace bookstore::order_executor
