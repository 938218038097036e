#include "tests/chaos/victims.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::chaos {
namespace {

const std::vector<std::string> kProcesses = {"payment", "executor", "executor-2"};

TEST(FaultSpec, ParsesTargetAndKind) {
  const auto victims = read_victims({"payment", "leader:minority", "platform:move"}, kProcesses);
  ASSERT_TRUE(victims.ok()) << victims.status();
  EXPECT_EQ(victims->at(0).how, How::kKill);
  EXPECT_EQ(victims->at(1).who, kLeader);
  EXPECT_EQ(victims->at(1).how, How::kMinority);
  EXPECT_FALSE(victims->at(0).needs_network());
  EXPECT_TRUE(victims->at(1).needs_network());
}

TEST(FaultSpec, RejectsInvalidSpecAndListsValidKinds) {
  for (const char* wrong : {"unknown", "payment:full-disk", "follower:minority", "platform",
                            "executors:freeze", "leader:", "payment:move"}) {
    EXPECT_FALSE(read_victims({wrong}, kProcesses).ok()) << wrong;
  }
  EXPECT_THAT(std::string(read_victims({"platform"}, kProcesses).status().message()),
              testing::HasSubstr("move"));
}

TEST(FaultSpec, AllListedFaultsParse) {
  EXPECT_GT(all_faults().size(), 15u);
  const auto victims = read_victims(all_faults(), kProcesses);
  EXPECT_TRUE(victims.ok()) << victims.status();
}

}  // namespace
}  // namespace bookstore::chaos
