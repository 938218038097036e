// Tests ClusterClock, its checkpoint file, and the per-order vector clocks in OrderClocks.
#include <gtest/gtest.h>

#include "order_executor/clock/cluster_clock.h"
#include "order_executor/coordinator/order_clocks.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using causality::VectorClock;

TEST(ClusterClock, ResumesFromLastEntryAndAddsDowntime) {
  ClusterClock cluster_clock;
  cluster_clock.lead(1'000'000, std::nullopt, "boot", 500);
  EXPECT_EQ(cluster_clock.now_ms(700), 1'000'200);
  EXPECT_FALSE(cluster_clock.synchronised()) << "the downtime is still unknown";
  EXPECT_FALSE(cluster_clock.take_checkpoint());
  cluster_clock.on_database_time(1'060'000, 0, 1'000);
  EXPECT_TRUE(cluster_clock.synchronised());
  EXPECT_EQ(cluster_clock.now_ms(1'000), 1'060'000);
  cluster_clock.on_database_time(9'999'999, 0, 2'000);
  EXPECT_EQ(cluster_clock.now_ms(2'000), 1'061'000)
      << "only the steady clock advances it after synchronisation";
}

TEST(ClusterClock, CheckpointsOnceAndAgainAfterDatabaseClockJump) {
  ClusterClock cluster_clock;
  cluster_clock.lead(0, std::nullopt, "boot", 500);
  cluster_clock.on_database_time(1'000'000, 0, 500);
  EXPECT_EQ(cluster_clock.take_checkpoint(), (ClusterClock::Checkpoint{"boot", 999'500, 0}));
  cluster_clock.on_database_time(1'002'100, 0, 2'500);
  EXPECT_FALSE(cluster_clock.take_checkpoint()) << "small drift needs no checkpoint";
  cluster_clock.on_database_time(2'004'000, 0, 4'500);
  EXPECT_EQ(cluster_clock.take_checkpoint(),
            (ClusterClock::Checkpoint{"boot", 999'500, 1'000'000}));
  EXPECT_FALSE(cluster_clock.take_checkpoint());
}

TEST(ClockCheckpoint, CorruptFileIsIgnored) {
  SimulatedDisk disk(1);
  EXPECT_FALSE(load_clock_checkpoint(disk));
  const ClusterClock::Checkpoint checkpoint{"boot", -5, 7};
  ASSERT_OK(save_clock_checkpoint(disk, checkpoint));
  EXPECT_EQ(load_clock_checkpoint(disk), checkpoint);
  for (uint64_t offset = 0; offset < disk.contents("clock-checkpoint").size(); ++offset) {
    disk.flip_bit("clock-checkpoint", offset);
    EXPECT_FALSE(load_clock_checkpoint(disk)) << offset;
    disk.flip_bit("clock-checkpoint", offset);
  }
}

TEST(ClusterClock, OffsetAboveFiveSecondsIsSkew) {
  ClusterClock cluster_clock;
  cluster_clock.on_database_time(1'005'000, 1'000'000, 500);
  EXPECT_FALSE(cluster_clock.skewed());
  cluster_clock.on_database_time(1'005'001, 1'000'000, 500);
  EXPECT_TRUE(cluster_clock.skewed());
  cluster_clock.on_database_time(994'999, 1'000'000, 500);
  EXPECT_TRUE(cluster_clock.skewed());
  EXPECT_EQ(cluster_clock.offset_ms(), -5'001);
  cluster_clock.on_database_time(1'000'000, 1'000'000, 500);
  EXPECT_FALSE(cluster_clock.skewed());
}

Order order_with(const std::string& id, const VectorClock& clock) {
  Order order;
  order.id = {id};
  order.clock = clock.encode();
  return order;
}

VectorClock one(const std::string& host) {
  VectorClock clock;
  EXPECT_TRUE(clock.tick(host));
  return clock;
}

TEST(OrderClocks, NewLeaderContinuesFromClockInEntry) {
  Order order = order_with("a", one("orchestrator-1"));
  OrderClocks first(1, 3);
  order.clock = first.tick(order, "step");
  const std::string later = first.tick(order, "step");

  // The new leader has the clock from the entry, but not the old leader's later ticks.
  OrderClocks second(2, 4);
  const auto clock = *VectorClock::decode(second.tick(order, "step"));
  EXPECT_EQ(clock.at("orchestrator-1"), 1u);
  EXPECT_EQ(clock.at("executor-1.3"), 1u);
  EXPECT_EQ(clock.at("executor-2.4"), 1u);
  EXPECT_EQ(VectorClock::decode(later)->compare(clock), causality::Order::kConcurrent);
}

TEST(OrderClocks, ReceiveMergesBeforeTicking) {
  const Order order = order_with("a", one("orchestrator-1"));
  OrderClocks clocks(1, 1);
  const auto sent = *VectorClock::decode(clocks.tick(order, "send Prepare"));
  VectorClock replied = sent;
  ASSERT_TRUE(replied.tick("inventory"));
  const auto received =
      *VectorClock::decode(clocks.receive(order, "recv Prepare reply", replied.encode()));
  EXPECT_TRUE(replied.covered_by(received));
  EXPECT_EQ(received.at("executor-1.1"), 2u);
  EXPECT_EQ(clocks.lost(), 0u);
}

TEST(OrderClocks, FlushAndEraseEmitEachEventOnce) {
  const Order order = order_with("a", one("orchestrator-1"));
  OrderClocks clocks(1, 1);
  clocks.tick(order, "recv Submit");
  clocks.tick(order, "send Submit reply");
  EXPECT_TRUE(clocks.take_ready().empty());
  clocks.flush(order.id);
  auto ready = clocks.take_ready();
  ASSERT_EQ(ready.size(), 1u);
  EXPECT_EQ(causality::decode_events(ready[0].host, ready[0].events)->size(), 2u);
  const auto next = *VectorClock::decode(clocks.tick(order, "executing"));
  EXPECT_EQ(next.at("executor-1.1"), 3u) << "the clock must continue after a flush";
  clocks.add(order.id, "inventory", "its events");
  clocks.erase(order.id);
  ready = clocks.take_ready();
  ASSERT_EQ(ready.size(), 2u);
  EXPECT_EQ(causality::decode_events(ready[0].host, ready[0].events)->at(0).text, "executing");
  EXPECT_EQ(ready[1].host, "inventory");
  EXPECT_EQ(clocks.size(), 0u);
  clocks.add(order.id, "payment", "late");
  EXPECT_EQ(clocks.take_ready().size(), 1u) << "events that arrive after erase() must be kept";
}

TEST(OrderClocks, MalformedClockIsCountedAndLocalClockIsKept) {
  const Order order = order_with("a", one("orchestrator-1"));
  OrderClocks clocks(1, 1);
  const auto clock =
      *VectorClock::decode(clocks.receive(order, "recv Prepare reply", "not a clock"));
  EXPECT_EQ(clock.at("orchestrator-1"), 1u);
  EXPECT_EQ(clock.at("executor-1.1"), 1u);
  EXPECT_EQ(clocks.lost(), 1u);
  clocks.receive(order, "recv Prepare reply", "");
  EXPECT_EQ(clocks.lost(), 1u) << "an empty clock is not malformed";
}

}  // namespace
}  // namespace bookstore::order_executor
