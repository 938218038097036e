#include "checkout/stock/queue.h"

#include <chrono>

#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

// The fake executor accepts orders but does not call inventory.
class LastCopy : public RunnerTest {
 protected:
  void SetUp() override {
    RunnerTest::SetUp();
    if (!IsSkipped()) sql("SELECT inventory.import_stock('{dune}', '{1}')");
  }
  void TearDown() override {
    if (!IsSkipped()) sql("TRUNCATE inventory.stock, inventory.adjustment, inventory.participant");
  }

  std::future<Response> buy() { return begin(cart(1), kKey + std::to_string(++buyers_)); }
  const Counters& counters() { return platform_->runner.counters(); }
  uint64_t waits() {
    return counters().stock_waits_available.value() + counters().stock_waits_sold_out.value() +
           counters().stock_waits_timeout.value();
  }
  // Starts a checkout, and returns once it waits.
  std::future<Response> buy_and_wait() {
    const double before = counters().waiting_for_stock.value();
    std::future<Response> response = buy();
    while (counters().waiting_for_stock.value() <= before) {
      if (response.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) continue;
      ADD_FAILURE() << "the checkout did not wait";
      break;
    }
    return response;
  }
  // Writes what inventory's Prepare does.
  static void hold(const Response& accepted) {
    sql("WITH held AS (UPDATE inventory.stock SET held = held + 1) "
        "INSERT INTO inventory.participant (order_id, state, fencing_token, book_ids, quantities, "
        "clock) VALUES ('" +
        text(parse(accepted), "id") + "', 'prepared', 0, '{dune}', '{1}', '')");
  }

  int buyers_ = 0;
};

TEST_F(LastCopy, BuyersWaitWithoutSlotOrOrderUntilTheCopyIsHeld) {
  start_platform(15'000, /*checkouts_max=*/4);
  const Response first = buy().get();
  std::vector<std::future<Response>> late(8);
  for (auto& response : late) response = buy_and_wait();
  EXPECT_EQ(count("orders.orders"), 1);
  CheckoutRequest other_book = cart();
  other_book.items = {{"emma", 1}};
  EXPECT_EQ(status_of(checkout(other_book)), "accepted");
  hold(first);
  for (auto& response : late) response.wait();
  EXPECT_EQ(counters().stock_waits_sold_out.value(), late.size());
  EXPECT_EQ(counters().payments_authorised.value(), 2u);
}

TEST_F(LastCopy, BuyerReadsTheStockAgainAfterTheWait) {
  const Response first = buy().get();
  auto late = buy_and_wait();
  hold(first);
  EXPECT_EQ(code(late.get()), "out_of_stock");
  EXPECT_EQ(services().tokenise_count(), 1u);
}

TEST_F(LastCopy, WaitingBuyerGetsTheCopyOfADeclinedOne) {
  std::promise<void> reached, release;
  FakeServices::Handler<FakeServices::Authorise> approve;
  set([&](auto& handlers) {
    approve = handlers.authorise;
    handlers.authorise = [&, released = release.get_future().share()](auto& call,
                                                                      const auto& request) {
      reached.set_value();
      released.wait();
      return FakeServices::authorise_with(contracts::payment::AUTHORISATION_STATUS_DECLINED,
                                          "card_declined")(call, request);
    };
  });
  auto declined = buy();
  reached.get_future().wait();
  set([&](auto& handlers) { handlers.authorise = approve; });
  auto late = buy_and_wait();
  release.set_value();
  EXPECT_EQ(status_of(declined.get()), "rejected");
  EXPECT_EQ(status_of(late.get()), "accepted");
  EXPECT_EQ(counters().stock_waits_available.value(), 1u);
}

TEST_F(LastCopy, BuyerContinuesAfterTheLongestWaitWithTheWholeTimeout) {
  start_platform(/*request_ms=*/2 * StockDemand::kWaitMaxMs - 1);
  buy().get();
  EXPECT_EQ(status_of(buy().get()), "accepted") << "inventory decides between the two orders";
  EXPECT_EQ(counters().stock_waits_timeout.value(), 1u);
}

TEST_F(LastCopy, HeldCopyIsNotCountedTwice) {
  sql("SELECT inventory.import_stock('{dune}', '{3}')");
  for (int i = 0; i < 3; ++i) hold(buy().get());
  EXPECT_EQ(services().submit_count(), 3u);
  EXPECT_EQ(waits(), 0u);
}

TEST_F(LastCopy, ReplayDoesNotWait) {
  checkout(cart(1));
  EXPECT_EQ(header(checkout(cart(1)), "Idempotency-Replayed"), "true");
  EXPECT_EQ(waits(), 0u);
}

TEST_F(LastCopy, ChallengeReservesNothing) {
  set([](auto& handlers) {
    handlers.authorise =
        FakeServices::authorise_with(contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
  });
  for (int i = 0; i < 2; ++i) EXPECT_EQ(status_of(buy().get()), "awaiting_payment");
  EXPECT_EQ(waits(), 0u);
}

TEST_F(LastCopy, ReviewReservesNothing) {
  set([](auto& handlers) {
    handlers.score = [](rpc::ServerCall&, const auto&) {
      contracts::fraud::OrderScore reply;
      reply.set_verdict(contracts::fraud::VERDICT_REVIEW);
      return reply;
    };
  });
  for (int i = 0; i < 2; ++i) EXPECT_EQ(status_of(buy().get()), "in_review");
  EXPECT_EQ(waits(), 0u);
}

TEST_F(LastCopy, ShutdownEndsAllWaits) {
  buy().get();
  auto late = buy_and_wait();
  platform_->runner.stop_stock_waits();
  EXPECT_EQ(counters().waiting_for_stock.value(), 0);
  EXPECT_EQ(status_of(late.get()), "accepted");
  EXPECT_EQ(status_of(buy().get()), "accepted");
  EXPECT_EQ(waits(), 1u);
}

}  // namespace
}  // namespace bookstore::checkout
