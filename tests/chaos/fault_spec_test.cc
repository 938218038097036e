#include "tests/chaos/fault_spec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/assert_ok.h"

namespace bookstore::chaos {
namespace {

const std::vector<std::string> kProcesses = {"payment", "executor", "executor-2"};

TEST(FaultSpec, ParsesTargetAndKind) {
  const auto specs = parse_fault_specs({"payment", "leader:minority", "platform:move"}, kProcesses);
  ASSERT_OK(specs);
  EXPECT_EQ(specs->at(0).kind, FaultKind::kKill);
  EXPECT_EQ(specs->at(1).target, kLeader);
  EXPECT_EQ(specs->at(1).kind, FaultKind::kMinorityPartition);
  EXPECT_FALSE(specs->at(0).is_network_fault());
  EXPECT_TRUE(specs->at(1).is_network_fault());
}

TEST(FaultSpec, RejectsInvalidSpecAndListsValidKinds) {
  for (const char* invalid : {"unknown", "payment:full-disk", "follower:minority", "platform",
                              "executors:freeze", "leader:", "payment:move"}) {
    EXPECT_FALSE(parse_fault_specs({invalid}, kProcesses).ok()) << invalid;
  }
  EXPECT_THAT(std::string(parse_fault_specs({"platform"}, kProcesses).status().message()),
              testing::HasSubstr("move"));
}

TEST(FaultSpec, AllListedFaultsParse) {
  EXPECT_THAT(all_faults(), testing::Contains("executors:slow-disk"));
  EXPECT_GT(all_faults().size(), 15u);
  const auto specs = parse_fault_specs(all_faults(), kProcesses);
  EXPECT_OK(specs);
}

}  // namespace
}  // namespace bookstore::chaos
