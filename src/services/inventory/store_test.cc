#include "inventory/store.h"

#include <latch>
#include <thread>

#include "gmock/gmock.h"
#include "tests/fakes/inventory/test_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::inventory {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

using InventoryTest = InventoryFixture;

TEST_F(InventoryTest, PrepareHoldsAndCommitSellsStock) {
  import({"emma", "ulysses"}, {5, 2});
  const std::string order = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order, {{"ulysses", 2}, {"emma", 1}}),
            ResultCode::kPrepared);
  EXPECT_EQ(stock("ulysses"), (StockRow{2, 2, 0, 0}));
  EXPECT_EQ(send_one(Phase::kCommit, 1, order), ResultCode::kCommitted);
  EXPECT_EQ(stock("emma"), (StockRow{5, 0, 1, 4}));
  EXPECT_EQ(stock("ulysses"), (StockRow{2, 0, 2, 0}));
}

TEST_F(InventoryTest, CallFromForeignClusterHoldsNothingAndKeepsFence) {
  import({"emma"}, {5});
  sql({"UPDATE inventory.fencing_token SET cluster_id = 'ours'"});
  const std::vector<OrderCall> orders = {{new_order(), {{"emma", 1}}, {}}};
  const auto prepare = [&](uint64_t fence, const char* cluster_id) {
    return store_->call(Phase::kPrepare, fence, orders, deadline(), cluster_id).value()[0].code;
  };
  EXPECT_EQ(prepare(9, "theirs"), ResultCode::kStaleFence);
  EXPECT_EQ(prepare(9, ""), ResultCode::kStaleFence);
  EXPECT_EQ(stock("emma").held, 0);
  EXPECT_EQ(prepare(1, "ours"), ResultCode::kPrepared);
}

TEST_F(InventoryTest, DamagedRowLeavesOnlyItsOrderPending) {
  import({"emma"}, {5});
  const std::vector<OrderCall> orders = {{new_order(), {{"emma", 1}}, {}},
                                         {new_order(), {{"emma", 2}}, {}}};
  send_batch(Phase::kPrepare, 1, orders);
  sql({"UPDATE inventory.participant SET clock = '\\xff' WHERE order_id = $1"},
      {orders[0].order_id});
  const auto results = send_batch(Phase::kCommit, 1, orders);
  EXPECT_EQ(results[0].code, ResultCode::kPending);
  EXPECT_EQ(results[1].code, ResultCode::kCommitted);
  EXPECT_EQ(stock("emma"), (StockRow{5, 1, 2, 2}));
}

TEST_F(InventoryTest, AbortReleasesHeldStock) {
  import({"emma"}, {5});
  const std::string order = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order, {{"emma", 3}}), ResultCode::kPrepared);
  EXPECT_EQ(send_one(Phase::kAbort, 1, order), ResultCode::kAborted);
  EXPECT_EQ(stock("emma"), (StockRow{5, 0, 0, 5}));
}

TEST_F(InventoryTest, BatchChecksEachOrderAgainstRemainingStock) {
  import({"emma"}, {4});
  const auto results = send_batch(Phase::kPrepare, 1,
                                  {{new_order(), {{"emma", 3}}, {}},
                                   {new_order(), {{"emma", 2}}, {}},
                                   {new_order(), {{"walden", 1}}, {}},
                                   {new_order(), {{"emma", 1}}, {}}});
  EXPECT_EQ(results[0].code, ResultCode::kPrepared);
  EXPECT_EQ(results[1].code, ResultCode::kVotedNo);
  EXPECT_EQ(results[1].reason, "out_of_stock");
  EXPECT_EQ(results[2].reason, "unknown_book");
  EXPECT_EQ(results[3].code, ResultCode::kPrepared);
  EXPECT_EQ(stock("emma"), (StockRow{4, 4, 0, 0}));
}

TEST_F(InventoryTest, RefusedOrderStaysRefusedAfterRestock) {
  import({"emma"}, {0});
  const std::string order = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order), ResultCode::kVotedNo);
  import({"emma"}, {10});
  const auto again = send_batch(Phase::kPrepare, 2, {{order, {{"emma", 1}}, {}}});
  EXPECT_EQ(again[0].code, ResultCode::kVotedNo);
  EXPECT_EQ(again[0].reason, "out_of_stock");
  EXPECT_EQ(stock("emma"), (StockRow{10, 0, 0, 10}));
}

TEST_F(InventoryTest, PrepareAfterAbortHoldsNothing) {
  import({"emma"}, {5});
  const std::string order = new_order();
  EXPECT_EQ(send_one(Phase::kAbort, 1, order), ResultCode::kAborted);
  EXPECT_EQ(send_one(Phase::kPrepare, 1, order), ResultCode::kAborted);
  EXPECT_EQ(send_one(Phase::kCommit, 1, order), ResultCode::kProtocolViolation);
  EXPECT_EQ(stock("emma"), (StockRow{5, 0, 0, 5}));
}

TEST_F(InventoryTest, StaleFencingTokenHasNoEffect) {
  import({"emma"}, {5});
  const std::string stored = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 3, stored), ResultCode::kPrepared);
  EXPECT_EQ(send_one(Phase::kPrepare, 7, new_order()), ResultCode::kPrepared);

  EXPECT_EQ(send_one(Phase::kAbort, 6, stored), ResultCode::kStaleFence);
  EXPECT_EQ(send_one(Phase::kPrepare, 6, new_order()), ResultCode::kStaleFence);
  EXPECT_EQ(stock("emma"), (StockRow{5, 2, 0, 3}));
  EXPECT_EQ(send_one(Phase::kCommit, 7, stored), ResultCode::kCommitted);
  EXPECT_EQ(sql({"SELECT fencing_token FROM inventory.participant WHERE order_id = $1"}, {stored})
                .row_or_die()
                .int64("fencing_token"),
            7);
}

TEST_F(InventoryTest, VectorClockPersistsAcrossCalls) {
  import({"emma"}, {5});
  const std::string order = new_order();
  causality::Recorder leader("executor-1.1");
  auto reply =
      send_batch(Phase::kPrepare, 1, {{order, {{"emma", 1}}, leader.send("send Prepare")}})[0];
  std::vector<std::string> texts;
  texts.reserve(reply.events.size());
  for (const auto& event : reply.events) texts.push_back(event.text);
  EXPECT_THAT(texts, ElementsAre("recv Prepare", "prepared", "send Prepare reply"));
  EXPECT_EQ(reply.clock.to_json(), "{\"executor-1.1\":1, \"inventory\":3}");

  // A retry adds two events (receive and send). The returned clock also covers the events of the
  // first call, in case its reply was lost.
  reply = send_batch(Phase::kPrepare, 1, {{order, {{"emma", 1}}, leader.send("send Prepare")}})[0];
  EXPECT_EQ(reply.clock.to_json(), "{\"executor-1.1\":2, \"inventory\":5}");
  EXPECT_EQ(reply.events.size(), 2u);
  EXPECT_EQ(
      send_batch(Phase::kCommit, 1, {{order, {}, leader.send("send Commit")}})[0].clock.to_json(),
      "{\"executor-1.1\":3, \"inventory\":8}");

  const auto stale = send_batch(Phase::kCommit, 0 + 1, {{new_order(), {}, leader.clock()}})[0];
  EXPECT_EQ(stale.code, ResultCode::kProtocolViolation);
  EXPECT_EQ(stale.reason, "unknown_order");
  EXPECT_THAT(stale.events, IsEmpty());
}

TEST_F(InventoryTest, RejectsMalformedCallEntirely) {
  import({"emma"}, {5});
  const std::string order = new_order();
  const auto refused = [&](Phase phase, uint64_t fence, const std::vector<OrderCall>& orders) {
    return store_->call(phase, fence, orders, deadline()).status().code() ==
           absl::StatusCode::kInvalidArgument;
  };
  EXPECT_TRUE(refused(Phase::kPrepare, 0, {{order, {{"emma", 1}}, {}}}));
  EXPECT_TRUE(refused(Phase::kPrepare, 1, {{order, {{"emma", 0}}, {}}}));
  EXPECT_TRUE(refused(Phase::kPrepare, 1, {{order, {{"em ma", 1}}, {}}}));
  EXPECT_TRUE(refused(Phase::kPrepare, 1, {{order, {}, {}}}));
  EXPECT_TRUE(refused(Phase::kCommit, 1, {{"ord_1", {}, {}}}));
  EXPECT_TRUE(refused(Phase::kCommit, 1, {{order, {}, {}}, {order, {}, {}}}));
  EXPECT_TRUE(refused(Phase::kAbort, 1, std::vector<OrderCall>(33, {order, {}, {}})));
  EXPECT_EQ(stock("emma"), (StockRow{5, 0, 0, 5}));
}

TEST_F(InventoryTest, ImportTreatsQuantityAsShelfCount) {
  EXPECT_EQ(import({"emma", "walden"}, {10, 0}), 2);
  EXPECT_EQ(import({"emma", "walden"}, {10, 0}), 0);
  const std::string sold = new_order();
  const std::string held = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 1, sold, {{"emma", 4}}), ResultCode::kPrepared);
  EXPECT_EQ(send_one(Phase::kCommit, 1, sold), ResultCode::kCommitted);
  EXPECT_EQ(send_one(Phase::kPrepare, 1, held, {{"emma", 2}}), ResultCode::kPrepared);

  EXPECT_EQ(import({"emma", "walden"}, {10, 0}), 0);  // Reimports the same file after sales.
  EXPECT_EQ(stock("emma"), (StockRow{10, 2, 4, 4}));
  EXPECT_EQ(import({"emma"}, {17}), 1);  // Includes the two held and the four unshipped copies.
  EXPECT_EQ(stock("emma"), (StockRow{17, 2, 4, 11}));
  EXPECT_EQ(import({"emma"}, {5}), 1);  // One copy fewer than is committed.
  EXPECT_EQ(stock("emma"), (StockRow{5, 2, 4, -1}));
  EXPECT_EQ(send_one(Phase::kPrepare, 1, new_order()), ResultCode::kVotedNo);
  EXPECT_EQ(send_one(Phase::kAbort, 1, held), ResultCode::kAborted);
  EXPECT_EQ(stock("emma"), (StockRow{5, 0, 4, 1}));
  EXPECT_EQ(sql({"SELECT count(*) AS n FROM inventory.published_audit"}).row_or_die().int64("n"),
            0);
}

TEST_F(InventoryTest, RepeatedCommitKeepsTimeOfSale) {
  import({"emma"}, {5});
  const std::string order = new_order();
  send_one(Phase::kPrepare, 1, order);
  send_one(Phase::kCommit, 1, order);
  const postgres::Statement sold_at{"SELECT changed_at::text AS at FROM inventory.participant"};
  const std::string first = sql(sold_at).row_or_die().text("at");
  EXPECT_EQ(send_one(Phase::kCommit, 2, order), ResultCode::kCommitted);
  EXPECT_EQ(sql(sold_at).row_or_die().text("at"), first);
}

TEST_F(InventoryTest, DatabaseRejectsIllegalTransitions) {
  const std::vector<std::string> states = {"prepared", "voted_no", "committed", "aborted"};
  for (const std::string& from : states) {
    for (const std::string& to : states) {
      // A transition is legal if it keeps the state or if some phase produces it.
      bool legal = from == to;
      for (const Phase phase : {Phase::kPrepare, Phase::kCommit, Phase::kAbort}) {
        legal = legal || name_of(decide(*parse_state(from), phase, "").next) == to;
      }
      const auto row = sql({"SELECT inventory.is_legal_transition($1, $2) AS legal"}, {from, to});
      EXPECT_EQ(row.row_or_die().boolean("legal"), legal) << from << " → " << to;
    }
  }
  import({"emma"}, {1});
  const std::string order = new_order();
  EXPECT_EQ(send_one(Phase::kPrepare, 5, order), ResultCode::kPrepared);
  for (const char* change :
       {"UPDATE inventory.participant SET state = 'voted_no', reason = 'x'",
        "UPDATE inventory.participant SET fencing_token = 4", "DELETE FROM inventory.participant",
        "UPDATE inventory.participant SET quantities = '{2}'",
        "UPDATE inventory.stock SET held = 2", "UPDATE inventory.stock SET sold = -1"}) {
    const auto status = pool_->query({change}, {}, deadline()).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition) << change;
  }
}

TEST_F(InventoryTest, UpdateOfStateIsHeapOnly) {
  import({"emma"}, {1});
  send_one(Phase::kPrepare, 1, new_order(), {{"emma", 1}});
  const postgres::Statement count{
      "SELECT pg_stat_get_xact_tuples_hot_updated('inventory.participant'::regclass) AS n"};
  auto lease = pool_->acquire(deadline()).value();
  postgres::Batch batch(*lease);
  batch.add(count, {});
  batch.add({"UPDATE inventory.participant SET state = 'committed', changed_at = now()"}, {});
  batch.add(count, {});
  const auto results = batch.run(deadline()).value();
  EXPECT_EQ(results.back().row_or_die().int64("n") - results.front().row_or_die().int64("n"), 1);
}

TEST_F(InventoryTest, BatchIsOneTransaction) {
  import({"emma"}, {100});
  std::vector<OrderCall> batch(kBatchOrdersMax);
  for (OrderCall& order : batch) order = {new_order(), {{"emma", 1}}, {}};
  for (const Phase phase : {Phase::kPrepare, Phase::kCommit}) {
    send_batch(phase, 1, batch);
    const auto written =
        sql({"SELECT count(*) AS rows, count(DISTINCT xmin::text) AS transactions "
             "FROM inventory.participant"});
    EXPECT_EQ(written.row_or_die().int64("rows"), 32);
    EXPECT_EQ(written.row_or_die().int64("transactions"), 1) << name_of(phase);
  }
  EXPECT_EQ(stock("emma"), (StockRow{100, 0, 32, 68}));
}

TEST_F(InventoryTest, ConcurrentCallsNeitherOversellNorDeadlock) {
  constexpr int kThreads = 6;
  constexpr int kRounds = 40;
  const std::vector<std::string> books = {"a", "b", "c", "d", "e"};
  import(books, {100, 100, 100, 100, 100});
  std::latch start(kThreads);
  std::atomic<int> failures{0};
  std::vector<std::thread> threads;
  threads.reserve(kThreads);
  for (int t = 0; t < kThreads; ++t) {
    threads.emplace_back([&, t] {
      base::SeededRandom random(static_cast<uint64_t>(t) + 1);
      start.arrive_and_wait();
      for (int round = 0; round < kRounds; ++round) {
        std::vector<OrderCall> batch(4);
        for (OrderCall& order : batch) {
          order.order_id = ids::make_order_id(clock_, random).value;
          for (int i = 0; i < 3; ++i) order.lines.push_back({books[random.below(5)], 1});
        }
        const auto prepared = store_->call(Phase::kPrepare, 1, batch, deadline());
        if (!prepared.ok()) {
          ++failures;
          continue;
        }
        std::vector<OrderCall> holding;
        for (size_t i = 0; i < batch.size(); ++i) {
          if ((*prepared)[i].code == ResultCode::kPrepared) holding.push_back(batch[i]);
        }
        const Phase end = random.below(2) == 0 ? Phase::kCommit : Phase::kAbort;
        if (!store_->call(end, 1, holding, deadline()).ok()) ++failures;
      }
    });
  }
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(failures, 0);
  // The stock totals must match the order rows.
  const auto violations =
      sql({"SELECT count(*) AS n FROM inventory.stock s WHERE held <> 0 OR free + sold <> 100 OR "
           "sold <> (SELECT coalesce(sum(line.quantity), 0) FROM inventory.participant p,"
           "         unnest(p.book_ids, p.quantities) AS line (book_id, quantity)"
           "         WHERE p.state = 'committed' AND line.book_id = s.book_id)"});
  EXPECT_EQ(violations.row_or_die().int64("n"), 0);
}

TEST_F(InventoryTest, FiveHundredBuyersHoldExactlyFiftyCopies) {
  constexpr int kThreads = 8;
  constexpr int kBuyers = 500;
  import({"emma", "walden"}, {50, 10'000});
  std::latch start(kThreads);
  std::atomic<int> next{0}, prepared{0}, refused{0}, failures{0};
  std::vector<std::thread> threads;
  threads.reserve(kThreads);
  for (int t = 0; t < kThreads; ++t) {
    threads.emplace_back([&, t] {
      base::SeededRandom random(static_cast<uint64_t>(t) + 7);
      start.arrive_and_wait();
      for (;;) {
        // Varies the batch size and the order of the lines.
        const int size = static_cast<int>(1 + random.below(kBatchOrdersMax));
        const int first = next.fetch_add(size);
        if (first >= kBuyers) return;
        std::vector<OrderCall> batch;
        for (int i = first; i < std::min(first + size, kBuyers); ++i) {
          OrderCall order{ids::make_order_id(clock_, random).value, {{"emma", 1}}, {}};
          if (i % 3 == 0) order.lines.push_back({"walden", 1});
          if (i % 3 == 1) order.lines.insert(order.lines.begin(), {"walden", 1});
          batch.push_back(std::move(order));
        }
        const auto results = store_->call(Phase::kPrepare, 1, batch, deadline());
        if (!results.ok()) ++failures;
        if (!results.ok()) continue;
        for (const OrderResult& result : *results) {
          prepared += result.code == ResultCode::kPrepared ? 1 : 0;
          refused += result.code == ResultCode::kVotedNo && result.reason == "out_of_stock" ? 1 : 0;
        }
      }
    });
  }
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(failures, 0);
  EXPECT_EQ(prepared, 50);
  EXPECT_EQ(refused, 450);
  EXPECT_EQ(stock("emma"), (StockRow{50, 50, 0, 0}));
  const auto violations = sql({"SELECT count(*) AS n FROM inventory.published_audit"});
  EXPECT_EQ(violations.row_or_die().int64("n"), 0);
  // in_transaction() retries after a deadlock and would hide it, so check the server's deadlock
  // counter. Each session must flush its statistics first.
  std::vector<postgres::Lease> sessions;
  for (int t = 0; t < kThreads; ++t) {
    auto session = pool_->acquire(deadline());
    ASSERT_OK(session);
    ASSERT_OK((*session)->query({"SELECT pg_stat_force_next_flush()"}, {}, deadline()));
    sessions.push_back(*std::move(session));
  }
  sessions.clear();
  const auto deadlocks =
      sql({"SELECT deadlocks AS n FROM pg_stat_database "
           "WHERE datname = current_database()"});
  EXPECT_EQ(deadlocks.row_or_die().int64("n"), 0);
}

TEST_F(InventoryTest, ConcurrentPrepareFromTwoLeadersHoldsOnce) {
  import({"emma"}, {1'000});
  for (int round = 0; round < 30; ++round) {
    const std::string order = new_order();
    std::latch start(2);
    const auto prepare = [&](uint64_t fence, absl::StatusOr<std::vector<OrderResult>>& out) {
      start.arrive_and_wait();
      out = store_->call(Phase::kPrepare, fence, {{order, {{"emma", 1}}, {}}}, deadline());
    };
    const auto term = 2 * static_cast<uint64_t>(round) + 1;
    absl::StatusOr<std::vector<OrderResult>> old_leader, new_leader;
    std::thread other([&] { prepare(term, old_leader); });
    prepare(term + 1, new_leader);
    other.join();
    ASSERT_TRUE(old_leader.ok() && new_leader.ok()) << old_leader.status() << new_leader.status();
    EXPECT_EQ((*new_leader)[0].code, ResultCode::kPrepared);
    EXPECT_EQ(stock("emma").held, round + 1);
  }
}

}  // namespace
}  // namespace bookstore::inventory
