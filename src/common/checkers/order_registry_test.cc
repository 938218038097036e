#include "checkers/order_registry.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

#include "tests/fakes/base/fake_clock.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::checkers {
namespace {

using SealResult = OrderLifecycle::SealResult;
using ClearResult = OrderLifecycle::ClearResult;

class OrderRegistryTest : public ::testing::Test {
 protected:
  OrderRegistryTest() {
    registry_.on_dropped([this](const std::string& order_id, Epoch epoch) {
      dropped_.push_back(order_id + "/" + std::to_string(epoch.attempt) + "/" +
                         std::to_string(epoch.restart));
    });
  }
  absl::Status init(const std::string& order_id, Epoch epoch = {1, 0}) {
    return registry_.init(order_id, epoch, clock_.wall_ms()).status();
  }
  bool accepts_call(const std::string& order_id, Epoch epoch = {1, 0}) {
    return registry_.begin(order_id, epoch).ok();
  }
  OrderRegistry::Sealed seal(const std::string& order_id, uint32_t attempt = 1) {
    auto sealed = registry_.seal(order_id, attempt, {});
    EXPECT_OK(sealed);
    return sealed.value_or(OrderRegistry::Sealed{});
  }
  ClearResult clear(const std::string& order_id, const causality::VectorClock& final,
                    uint32_t attempt = 1) {
    auto cleared = registry_.clear(order_id, attempt, final);
    EXPECT_OK(cleared);
    return cleared.ok() ? cleared->outcome : ClearResult::kConflict;
  }

  base::FakeClock clock_;
  OrderRegistry registry_{
      {.host = "fraud", .tombstone_ms = 30'000, .orders_max = 3, .tombstones_max = 5}, clock_};
  std::vector<std::string> dropped_;
};

TEST_F(OrderRegistryTest, OnlyInitCreatesState) {
  EXPECT_EQ(registry_.begin("o1", {1, 0}).status().code(), absl::StatusCode::kFailedPrecondition);
  ASSERT_OK(init("o1"));
  EXPECT_TRUE(accepts_call("o1"));
  EXPECT_FALSE(accepts_call("o1", {2, 0})) << "epoch 2 was not initialised";
}

TEST_F(OrderRegistryTest, InitReplacesEarlierEpochAndRejectsStaleEpoch) {
  ASSERT_OK(init("o1", {1, 1}));
  EXPECT_FALSE(init("o1", {1, 1}).ok());
  EXPECT_FALSE(init("o1", {1, 0}).ok());
  ASSERT_OK(init("o1", {2, 0}));
  EXPECT_FALSE(accepts_call("o1", {1, 1}));
  EXPECT_EQ(dropped_, std::vector<std::string>{"o1/1/1"});
}

TEST_F(OrderRegistryTest, RestartWithinAttemptUsesNewHostName) {
  const auto first = registry_.init("o1", {1, 0}, clock_.wall_ms());
  const auto second = registry_.init("o1", {1, 2}, clock_.wall_ms());
  EXPECT_EQ(first->recorder()->host(), "fraud");
  EXPECT_EQ(second->recorder()->host(), "fraud#2");
}

TEST_F(OrderRegistryTest, RejectsInitIssuedBeforeProcessStartOrTooLongAgo) {
  EXPECT_FALSE(registry_.init("o1", {1, 0}, clock_.wall_ms() - 2).ok());
  EXPECT_OK(registry_.init("o0", {1, 0}, clock_.wall_ms() - 1)) << "1 ms is allowed for rounding";
  const base::WallMs issued_at_ms = clock_.wall_ms();
  clock_.advance(60'001);
  EXPECT_FALSE(registry_.init("o1", {1, 0}, issued_at_ms).ok());
  EXPECT_EQ(registry_.counters().rejected_stale, 2u);
}

TEST_F(OrderRegistryTest, InitToleratesWallClockJumps) {
  for (const base::DurationMs jump_ms : {-10'800'000, 10'800'000, 10'800'000}) {
    clock_.jump_wall(jump_ms);
    const std::string order = "o" + std::to_string(clock_.wall_ms());
    EXPECT_OK(registry_.init(order, {1, 0}, clock_.wall_ms()));
    EXPECT_FALSE(registry_.init("older", {1, 0}, clock_.wall_ms() - 2).ok());
  }
}

TEST_F(OrderRegistryTest, ClearLeavesTombstoneUntilItExpires) {
  ASSERT_OK(init("o1"));
  const auto sealed = seal("o1");
  ASSERT_EQ(sealed.outcome, SealResult::kSealed);
  EXPECT_EQ(sealed.host, "fraud");
  EXPECT_EQ(causality::decode_events("fraud", sealed.events)->back().text, "send Seal reply");
  EXPECT_EQ(dropped_, std::vector<std::string>{"o1/1/0"});
  ASSERT_EQ(clear("o1", sealed.clock), ClearResult::kCleared);
  EXPECT_EQ(registry_.size(), 0u);
  EXPECT_EQ(registry_.tombstones(), 1u);
  EXPECT_FALSE(init("o1").ok()) << "a late Init";
  EXPECT_FALSE(accepts_call("o1")) << "a late check";
  EXPECT_EQ(registry_.counters().rejected_late, 2u);
  clock_.advance(30'000);
  EXPECT_EQ(clear("o1", sealed.clock), ClearResult::kUnknown)
      << "a late Clear creates a new tombstone";
  EXPECT_EQ(registry_.tombstones(), 1u);
}

TEST_F(OrderRegistryTest, SealIsBusyUntilCallHandleIsDestroyed) {
  ASSERT_OK(init("o1"));
  {
    const auto call = registry_.begin("o1", {1, 0});
    ASSERT_OK(call);
    EXPECT_EQ(seal("o1").outcome, SealResult::kBusy);
  }
  EXPECT_EQ(seal("o1").outcome, SealResult::kSealed);
}

TEST_F(OrderRegistryTest, SealOfLaterAttemptReturnsNoEventsOfEarlierAttempt) {
  causality::History abandoned("orchestrator-2");
  registry_.init("o1", {1, 0}, clock_.wall_ms())
      ->recorder()
      ->receive("recv Init", abandoned.send("send Init"));
  const auto sealed = seal("o1", 2);
  EXPECT_EQ(sealed.clock.at("orchestrator-2"), 0u);
  EXPECT_EQ(sealed.clock.at("fraud"), 2u) << "only the two events of the Seal";
  EXPECT_EQ(seal("o1", 2).events, sealed.events);
  EXPECT_EQ(clear("o1", sealed.clock, 2), ClearResult::kCleared);
}

TEST_F(OrderRegistryTest, ConflictReturnsLocalClockAndAllowsNewSeal) {
  ASSERT_OK(init("o1"));
  const auto sealed = seal("o1");
  const auto conflict = registry_.clear("o1", 1, {});
  ASSERT_EQ(conflict->outcome, ClearResult::kConflict);
  EXPECT_EQ(conflict->clock, sealed.clock);
  EXPECT_EQ(clear("o1", seal("o1").clock), ClearResult::kCleared);
}

TEST_F(OrderRegistryTest, RejectsInitAtCapacity) {
  for (const char* id : {"o1", "o2", "o3"}) ASSERT_OK(init(id));
  EXPECT_EQ(init("o4").code(), absl::StatusCode::kResourceExhausted);
  EXPECT_OK(init("o3", {2, 0})) << "an existing order needs no new capacity";
}

TEST_F(OrderRegistryTest, ReservesTombstoneCapacityForEachOrder) {
  for (const char* id : {"a", "b", "c"}) EXPECT_EQ(seal(id).outcome, SealResult::kUnknown);
  ASSERT_OK(init("o1"));
  ASSERT_OK(init("o2"));
  EXPECT_EQ(init("o3").code(), absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(registry_.seal("d", 1, {}).status().code(), absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(clear("o1", seal("o1").clock), ClearResult::kCleared);
  clock_.advance(30'000);
  EXPECT_OK(init("o3")) << "tombstones have expired";
}

TEST_F(OrderRegistryTest, ExpiresIdleStateAfterOneHour) {
  ASSERT_OK(init("o1"));
  clock_.advance(3'600'000);
  ASSERT_OK(init("o2"));
  EXPECT_EQ(registry_.size(), 1u);
  EXPECT_EQ(registry_.counters().idle, 1u);
  EXPECT_FALSE(accepts_call("o1"));
}

TEST_F(OrderRegistryTest, SupportsConcurrentUse) {
  OrderRegistry registry({.host = "fraud"}, clock_);
  std::vector<std::thread> threads;
  threads.reserve(4);
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&, t] {
      for (int i = 0; i < 500; ++i) {
        const std::string id = "o" + std::to_string(i % 50);
        auto call = registry.init(id, {static_cast<uint32_t>(i), static_cast<uint32_t>(t)},
                                  clock_.wall_ms());
        if (call.ok()) call->recorder()->local("step");
        const auto sealed = registry.seal(id, static_cast<uint32_t>(i), {});
        if (sealed.ok())
          static_cast<void>(registry.clear(id, static_cast<uint32_t>(i), sealed->clock));
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  for (int i = 0; i < 50; ++i) {
    const std::string id = "o" + std::to_string(i);
    const auto sealed = registry.seal(id, 1'000, {});
    ASSERT_OK(sealed);
    ASSERT_OK(registry.clear(id, 1'000, sealed->clock));
  }
  EXPECT_EQ(registry.size(), 0u);
}

}  // namespace
}  // namespace bookstore::checkers
