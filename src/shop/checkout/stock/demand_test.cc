#include "checkout/stock/demand.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::checkout {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class StockDemandTest : public testing::Test {
 protected:
  using Reason = StockDemand::Reason;
  using Started = StockDemand::Started;

  static CopiesByBook dunes(int64_t copies) { return {{"dune", copies}}; }
  StockDemand::Request buyer(CopiesByBook copies = dunes(1)) {
    return {std::to_string(++keys_), std::move(copies)};
  }
  StockDemand::Ticket enqueue(const StockDemand::Request& request) {
    return demand_.enqueue(request, 0).value_or(0);
  }

  StockDemand demand_;
  int keys_ = 0;
};

TEST_F(StockDemandTest, StartsRequestsWhileEachOfTheirBooksHasCopiesLeft) {
  const CopiesByBook available = {{"dune", 3}, {"emma", 1}};
  EXPECT_TRUE(demand_.try_start(buyer(dunes(2)), available, 0));
  EXPECT_FALSE(demand_.try_start(buyer({{"dune", 2}, {"emma", 1}}), available, 0));
  EXPECT_TRUE(demand_.try_start(buyer({{"dune", 1}, {"emma", 1}}), available, 0));
  EXPECT_FALSE(demand_.try_start(buyer(), available, 0));
}

TEST_F(StockDemandTest, CopyOfFailedRequestGoesToTheOldestQueuedOne) {
  const auto declined = demand_.start(buyer());
  const auto oldest = enqueue(buyer());
  EXPECT_THAT(demand_.advance({dunes(1)}, 1), IsEmpty());
  demand_.finish(declined);
  EXPECT_FALSE(demand_.try_start(buyer(), dunes(1), 2)) << "the declined client's next card";
  enqueue(buyer());
  EXPECT_THAT(demand_.advance({dunes(1)}, 3),
              ElementsAre(Started{oldest, Reason::kAvailable, true}));
}

TEST_F(StockDemandTest, LargeQueuedRequestDoesNotDelayOneThatFits) {
  demand_.start(buyer());
  enqueue(buyer(dunes(2)));
  const auto small = enqueue(buyer());
  EXPECT_THAT(demand_.advance({dunes(2)}, 1),
              ElementsAre(Started{small, Reason::kAvailable, false}));
}

TEST_F(StockDemandTest, SubmittedOrderCountsUntilItsStockIsHeld) {
  demand_.submitted(demand_.start(buyer()), "ord_1", 0);
  const auto late = enqueue(buyer());
  EXPECT_THAT(demand_.query().order_ids, ElementsAre("ord_1"));
  EXPECT_THAT(demand_.advance({dunes(1)}, 1), IsEmpty());
  EXPECT_THAT(demand_.advance({dunes(0), {"ord_1"}}, 2),
              ElementsAre(Started{late, Reason::kSoldOut, true}));
  demand_.finish(late);
  EXPECT_FALSE(demand_.try_start(buyer(), dunes(1), 3)) << "its stock was read before the hold";
}

TEST_F(StockDemandTest, SubmittedOrderIsForgottenWithoutAReading) {
  demand_.submitted(demand_.start(buyer()), "ord_1", 0);
  EXPECT_FALSE(demand_.try_start(buyer(), dunes(1), StockDemand::kSubmittedMaxMs - 1));
  EXPECT_TRUE(demand_.try_start(buyer(), dunes(1), StockDemand::kSubmittedMaxMs));
}

TEST_F(StockDemandTest, RequestStartsAfterThreeSecondsEvenIfTheReadFails) {
  demand_.start(buyer());
  const auto late = enqueue(buyer());
  EXPECT_THAT(demand_.advance({}, 2'999), IsEmpty());
  EXPECT_THAT(demand_.advance({}, 3'000), ElementsAre(Started{late, Reason::kTimeout, true}));
}

TEST_F(StockDemandTest, DoubleClickDoesNotWaitForItself) {
  const StockDemand::Request request = buyer();
  demand_.start(request);
  const auto second = enqueue(request);
  EXPECT_THAT(demand_.advance({dunes(1)}, 0),
              ElementsAre(Started{second, Reason::kAvailable, false}));
}

TEST_F(StockDemandTest, QueueIsBoundedAndEmptiesInSteps) {
  for (size_t i = 0; i < StockDemand::kQueuedMax; ++i) ASSERT_TRUE(demand_.enqueue(buyer(), 0));
  EXPECT_FALSE(demand_.enqueue(buyer(), 0));
  EXPECT_EQ(demand_.advance({dunes(0)}, 1).size(), StockDemand::kSoldOutPerReadingMax);
  demand_.advance({dunes(0)}, StockDemand::kWaitMaxMs);
  EXPECT_EQ(demand_.waiting(), 0u);
}

}  // namespace
}  // namespace bookstore::checkout
