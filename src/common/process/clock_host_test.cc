#include "process/clock_host.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "causality/vector_clock.h"

namespace bookstore::process {
namespace {

TEST(ClockHost, ShortNameIsKeptAndStartsWithRole) {
  EXPECT_EQ(clock_host("fraud", "fraud"), "fraud");
  EXPECT_EQ(clock_host("fraud", "fraud-2"), "fraud-2");
  EXPECT_EQ(clock_host("fraud", "web1"), "fraud-web1");
}

TEST(ClockHost, LongOrInvalidNamesBecomeDistinctHashesWithRoomForSuffix) {
  const std::set<std::string> names = {"shop-orchestrator-7d9c6b5f4d-x2k9q",
                                       "shop-orchestrator-7d9c6b5f4d-x2k9r",
                                       "orchestrator-123456",
                                       "Web 1",
                                       "a.b",
                                       std::string(253, 'a')};
  std::set<std::string> hosts;
  for (const std::string& name : names) {
    const std::string host = clock_host("orchestrator", name);
    EXPECT_THAT(host, testing::MatchesRegex("orchestrator-[a-z0-9]{5}")) << name;
    EXPECT_TRUE(causality::HostName::of(host + "#c999")) << name;
    hosts.insert(host);
  }
  EXPECT_EQ(hosts.size(), names.size());
}

}  // namespace
}  // namespace bookstore::process
