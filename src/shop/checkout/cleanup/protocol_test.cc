#include "checkout/cleanup/protocol.h"

#include <gtest/gtest.h>

namespace bookstore::checkout {
namespace {

using causality::VectorClock;
using Seal = CleanupProtocol::Seal;
using Clear = CleanupProtocol::Clear;

VectorClock clock_of(std::string_view host, uint64_t count) {
  VectorClock clock;
  EXPECT_TRUE(clock.set(host, count));
  return clock;
}

TEST(CleanupProtocol, IsFinalWhenEveryTargetIsSealedOrAbsent) {
  CleanupProtocol order("orchestrator-1#c1", clock_of("orchestrator-1", 9), 3, {});
  for (size_t target = 0; target < 3; ++target) EXPECT_TRUE(order.needs_seal(target));
  const VectorClock sent = order.send_seal("verification");
  EXPECT_EQ(sent.to_json(), R"({"orchestrator-1":9, "orchestrator-1#c1":1})");
  order.on_seal(0, "verification", Seal::kSealed, clock_of("verification", 8));
  order.on_seal(1, "fraud", Seal::kAbsent, {});
  order.on_seal(2, "suggestions", Seal::kRetryLater, {});
  EXPECT_FALSE(order.is_final());
  EXPECT_FALSE(order.needs_clear(0)) << "nothing is cleared before all are sealed";
  order.on_seal(2, "suggestions", Seal::kSealed, clock_of("suggestions", 6));
  ASSERT_TRUE(order.is_final());
  EXPECT_EQ(order.final_clock().at("verification"), 8u);
  EXPECT_EQ(order.final_clock().at("suggestions"), 6u);
  EXPECT_EQ(order.final_clock().at("orchestrator-1"), 9u);
  EXPECT_FALSE(order.needs_clear(1)) << "the Seal left a tombstone";
  order.on_clear(0, Clear::kAbsent);
  EXPECT_FALSE(order.is_cleared());
  order.on_clear(2, Clear::kAbsent);
  EXPECT_TRUE(order.is_cleared());
}

TEST(CleanupProtocol, ResumesAtClearWithStoredFinalClock) {
  const VectorClock final_clock = clock_of("fraud", 6);
  CleanupProtocol order("orchestrator-2#c2", {}, 2, final_clock);
  EXPECT_TRUE(order.is_final());
  EXPECT_FALSE(order.needs_seal(0));
  EXPECT_EQ(order.final_clock(), final_clock);
  EXPECT_TRUE(order.needs_clear(1));
  EXPECT_TRUE(order.take_events().empty());
}

TEST(CleanupProtocol, ConflictLeavesOrderUncleared) {
  CleanupProtocol order("orchestrator-1#c1", {}, 1, clock_of("fraud", 2));
  order.on_clear(0, Clear::kConflict);
  EXPECT_TRUE(order.has_conflict());
  EXPECT_FALSE(order.is_cleared());
}

}  // namespace
}  // namespace bookstore::checkout
