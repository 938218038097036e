#include "causality/order_registry.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

#include "tests/fakes/base/fake_clock.h"

namespace bookstore::causality {
namespace {

using Seal = OrderLife::Seal;
using Clear = OrderLife::Clear;

class LedgerTest : public ::testing::Test {
 protected:
  LedgerTest() {
    ledger_.on_dropped([this](const std::string& order_id, Epoch epoch) {
      dropped_.push_back(order_id + "/" + std::to_string(epoch.attempt) + "/" +
                         std::to_string(epoch.restart));
    });
  }
  absl::Status init(const std::string& order_id, Epoch epoch = {1, 0}) {
    return ledger_.init(order_id, epoch, clock_.wall_ms()).status();
  }
  bool works(const std::string& order_id, Epoch epoch = {1, 0}) {
    return ledger_.begin(order_id, epoch).ok();
  }
  Ledger::Sealed seal(const std::string& order_id, uint32_t attempt = 1) {
    auto sealed = ledger_.seal(order_id, attempt, {});
    EXPECT_TRUE(sealed.ok()) << sealed.status();
    return sealed.value_or(Ledger::Sealed{});
  }
  Clear clear(const std::string& order_id, const VectorClock& final, uint32_t attempt = 1) {
    auto cleared = ledger_.clear(order_id, attempt, final);
    EXPECT_TRUE(cleared.ok()) << cleared.status();
    return cleared.ok() ? cleared->verdict : Clear::kConflict;
  }

  base::FakeClock clock_;
  Ledger ledger_{{.host = "fraud", .tombstone_ms = 30'000, .orders_max = 3, .tombstones_max = 5},
                 clock_};
  std::vector<std::string> dropped_;
};

TEST_F(LedgerTest, OnlyInitCreatesState) {
  EXPECT_EQ(ledger_.begin("o1", {1, 0}).status().code(), absl::StatusCode::kFailedPrecondition);
  ASSERT_TRUE(init("o1").ok());
  EXPECT_TRUE(works("o1"));
  EXPECT_FALSE(works("o1", {2, 0})) << "epoch 2 was not initialised";
}

TEST_F(LedgerTest, InitReplacesEarlierEpochAndRejectsStaleEpoch) {
  ASSERT_TRUE(init("o1", {1, 1}).ok());
  EXPECT_FALSE(init("o1", {1, 1}).ok());
  EXPECT_FALSE(init("o1", {1, 0}).ok());
  ASSERT_TRUE(init("o1", {2, 0}).ok());
  EXPECT_FALSE(works("o1", {1, 1}));
  EXPECT_EQ(dropped_, std::vector<std::string>{"o1/1/1"});
}

TEST_F(LedgerTest, RestartWithinAttemptUsesNewHostName) {
  const auto first = ledger_.init("o1", {1, 0}, clock_.wall_ms());
  const auto second = ledger_.init("o1", {1, 2}, clock_.wall_ms());
  EXPECT_EQ(first->recorder()->host(), "fraud");
  EXPECT_EQ(second->recorder()->host(), "fraud#2");
}

TEST_F(LedgerTest, RejectsInitIssuedBeforeProcessStartOrTooLongAgo) {
  EXPECT_FALSE(ledger_.init("o1", {1, 0}, clock_.wall_ms() - 2).ok());
  EXPECT_TRUE(ledger_.init("o0", {1, 0}, clock_.wall_ms() - 1).ok()) << "1 ms is allowed for rounding";
  const base::WallMs issued_at_ms = clock_.wall_ms();
  clock_.advance(60'001);
  EXPECT_FALSE(ledger_.init("o1", {1, 0}, issued_at_ms).ok());
  EXPECT_EQ(ledger_.counters().refused_stale, 2u);
}

TEST_F(LedgerTest, InitToleratesWallClockJumps) {
  for (const base::DurationMs jump_ms : {-10'800'000, 10'800'000, 10'800'000}) {
    clock_.jump_wall(jump_ms);
    const std::string order = "o" + std::to_string(clock_.wall_ms());
    EXPECT_TRUE(ledger_.init(order, {1, 0}, clock_.wall_ms()).ok());
    EXPECT_FALSE(ledger_.init("older", {1, 0}, clock_.wall_ms() - 2).ok());
  }
}

TEST_F(LedgerTest, ClearLeavesTombstoneUntilItExpires) {
  ASSERT_TRUE(init("o1").ok());
  const auto sealed = seal("o1");
  ASSERT_EQ(sealed.verdict, Seal::kSealed);
  EXPECT_EQ(sealed.host, "fraud");
  EXPECT_EQ(decode_events("fraud", sealed.events)->back().text, "send Seal reply");
  EXPECT_EQ(dropped_, std::vector<std::string>{"o1/1/0"});
  ASSERT_EQ(clear("o1", sealed.clock), Clear::kCleared);
  EXPECT_EQ(ledger_.size(), 0u);
  EXPECT_EQ(ledger_.tombstones(), 1u);
  EXPECT_FALSE(init("o1").ok()) << "a late Init";
  EXPECT_FALSE(works("o1")) << "a late check";
  EXPECT_EQ(ledger_.counters().refused_late, 2u);
  clock_.advance(30'000);
  EXPECT_EQ(clear("o1", sealed.clock), Clear::kUnknown) << "a late Clear creates a new tombstone";
  EXPECT_EQ(ledger_.tombstones(), 1u);
}

TEST_F(LedgerTest, SealIsBusyUntilCallHandleIsDestroyed) {
  ASSERT_TRUE(init("o1").ok());
  {
    const auto work = ledger_.begin("o1", {1, 0});
    ASSERT_TRUE(work.ok());
    EXPECT_EQ(seal("o1").verdict, Seal::kBusy);
  }
  EXPECT_EQ(seal("o1").verdict, Seal::kSealed);
}

TEST_F(LedgerTest, ConflictReturnsLocalClockAndAllowsNewSeal) {
  ASSERT_TRUE(init("o1").ok());
  const auto sealed = seal("o1");
  const auto conflict = ledger_.clear("o1", 1, {});
  ASSERT_EQ(conflict->verdict, Clear::kConflict);
  EXPECT_EQ(conflict->clock, sealed.clock);
  EXPECT_EQ(clear("o1", seal("o1").clock), Clear::kCleared);
}

TEST_F(LedgerTest, RejectsInitAtCapacity) {
  for (const char* id : {"o1", "o2", "o3"}) ASSERT_TRUE(init(id).ok());
  EXPECT_EQ(init("o4").code(), absl::StatusCode::kResourceExhausted);
  EXPECT_TRUE(init("o3", {2, 0}).ok()) << "an existing order needs no new capacity";
}

TEST_F(LedgerTest, ReservesTombstoneCapacityForEachOrder) {
  for (const char* id : {"a", "b", "c"}) EXPECT_EQ(seal(id).verdict, Seal::kUnknown);
  ASSERT_TRUE(init("o1").ok());
  ASSERT_TRUE(init("o2").ok());
  EXPECT_EQ(init("o3").code(), absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(ledger_.seal("d", 1, {}).status().code(), absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(clear("o1", seal("o1").clock), Clear::kCleared);
  clock_.advance(30'000);
  EXPECT_TRUE(init("o3").ok()) << "tombstones have expired";
}

TEST_F(LedgerTest, ExpiresIdleStateAfterOneHour) {
  ASSERT_TRUE(init("o1").ok());
  clock_.advance(3'600'000);
  ASSERT_TRUE(init("o2").ok());
  EXPECT_EQ(ledger_.size(), 1u);
  EXPECT_EQ(ledger_.counters().idle, 1u);
  EXPECT_FALSE(works("o1"));
}

TEST_F(LedgerTest, SupportsConcurrentUse) {
  Ledger ledger({.host = "fraud"}, clock_);
  std::vector<std::thread> threads;
  for (int t = 0; t < 4; ++t) {
    threads.emplace_back([&, t] {
      for (int i = 0; i < 500; ++i) {
        const std::string id = "o" + std::to_string(i % 50);
        auto work =
            ledger.init(id, {static_cast<uint32_t>(i), static_cast<uint32_t>(t)}, clock_.wall_ms());
        if (work.ok()) work->recorder()->local("step");
        const auto sealed = ledger.seal(id, static_cast<uint32_t>(i), {});
        if (sealed.ok())
          static_cast<void>(ledger.clear(id, static_cast<uint32_t>(i), sealed->clock));
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  for (int i = 0; i < 50; ++i) {
    const std::string id = "o" + std::to_string(i);
    const auto sealed = ledger.seal(id, 1'000, {});
    ASSERT_TRUE(sealed.ok());
    ASSERT_TRUE(ledger.clear(id, 1'000, sealed->clock).ok());
  }
  EXPECT_EQ(ledger.size(), 0u);
}

}  // namespace
}  // namespace bookstore::causality
