#include "crash/crash_point.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <stdlib.h>

#include <fstream>
#include <set>

namespace bookstore::crash {
namespace {

constexpr CrashPoint kClaimBefore{DurableWrite::kClaim, CrashSide::kBefore};
constexpr CrashPoint kClaimAfter{DurableWrite::kClaim, CrashSide::kAfter};
constexpr CrashPoint kVaultAfter{DurableWrite::kVault, CrashSide::kAfter};

class CrashInjectorTest : public ::testing::Test {
 protected:
  CrashInjectorTest() {
    std::string folder = ::testing::TempDir() + "bookstore-crash-XXXXXX";
    EXPECT_NE(mkdtemp(folder.data()), nullptr);
    folder_ = folder;
  }
  ~CrashInjectorTest() override { std::filesystem::remove_all(folder_); }

  void write_plan(const std::string& text) {
    std::ofstream(CrashInjector::plan_file(folder_)) << text;
  }
  bool fired(size_t number) {
    return std::filesystem::exists(CrashInjector::fired_file(folder_, number));
  }

  std::filesystem::path folder_;
};

TEST(CrashPoints, NamesAreUniqueAndRoundTrip) {
  std::set<std::string> names;
  for (const CrashPoint point : all_crash_points()) {
    EXPECT_TRUE(names.insert(name_of(point)).second) << name_of(point);
    EXPECT_EQ(parse_crash_point(name_of(point)), point);
  }
  EXPECT_EQ(names.size(), 2 * kDurableWriteCount);
  EXPECT_EQ(parse_crash_point("claim"), std::nullopt);
  EXPECT_EQ(parse_crash_point("claim.during"), std::nullopt);
}

#ifndef BOOKSTORE_CRASH_POINTS
TEST(CrashPoints, MacrosAreNoOpsWhenDisabled) {
  constexpr auto pass = [] {
    BOOKSTORE_CRASH_BEFORE(kClaim);
    BOOKSTORE_CRASH_AFTER(kClaim);
    return true;
  };
  static_assert(pass(), "disabled crash points must be valid in a constant expression");
}
#endif

TEST(CrashPoints, ParsesValidPlanAndRejectsMalformedLines) {
  const auto plan = parse_crash_plan("# case 7\nclaim.before\nvault.after:3\n");
  ASSERT_TRUE(plan.has_value());
  ASSERT_EQ(plan->size(), 2u);
  EXPECT_EQ((*plan)[1].point, kVaultAfter);
  EXPECT_EQ((*plan)[1].hit_count, 3);
  for (const char* malformed :
       {"claimed.before", "claim.before:0", "claim.before:x", "claim.before:"})
    EXPECT_FALSE(parse_crash_plan(malformed).has_value()) << malformed;
}

TEST_F(CrashInjectorTest, UnarmedPointDoesNotCrash) {
  CrashInjector injector(folder_);
  injector.hit(kClaimBefore);  // The plan file does not exist yet.
  write_plan("# nothing\n");
  injector.hit(kClaimBefore);
  write_plan("vault.after\n");
  injector.hit(kClaimBefore);
  EXPECT_FALSE(fired(1));
}

TEST_F(CrashInjectorTest, ArmedPointFiresOnceAcrossRestarts) {
  write_plan("claim.before\n");
  EXPECT_EXIT(CrashInjector(folder_).hit(kClaimBefore), ::testing::KilledBySignal(SIGKILL), "");
  EXPECT_TRUE(fired(1));
  CrashInjector(folder_).hit(kClaimBefore);
}

TEST_F(CrashInjectorTest, FiresAtConfiguredHitCount) {
  write_plan("claim.before:3\n");
  CrashInjector injector(folder_);
  injector.hit(kClaimBefore);
  injector.hit(kClaimAfter);
  injector.hit(kClaimBefore);
  EXPECT_FALSE(fired(1));
  EXPECT_EXIT(injector.hit(kClaimBefore), ::testing::KilledBySignal(SIGKILL), "");
}

TEST_F(CrashInjectorTest, StepsFireInPlanOrder) {
  write_plan("claim.after\nvault.after\n");
  CrashInjector injector(folder_);
  injector.hit(kVaultAfter);  // The second step is not armed yet.
  EXPECT_EXIT(injector.hit(kClaimAfter), ::testing::KilledBySignal(SIGKILL), "");
  EXPECT_EXIT(injector.hit(kVaultAfter), ::testing::KilledBySignal(SIGKILL), "");
  injector.hit(kClaimAfter);
  injector.hit(kVaultAfter);
}

TEST_F(CrashInjectorTest, NewPlanResetsHitCounts) {
  write_plan("# first\nclaim.before:2\n");
  CrashInjector injector(folder_);
  injector.hit(kClaimBefore);
  write_plan("# second\nclaim.before:2\n");
  injector.hit(kClaimBefore);
  EXPECT_FALSE(fired(1));
}

}  // namespace
}  // namespace bookstore::crash
