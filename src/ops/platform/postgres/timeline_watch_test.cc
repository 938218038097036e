#include "platform/postgres/timeline_watch.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/fakes/postgres/two_servers.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

using postgres::TwoServers;
constexpr int kFirst = TwoServers::kFirst, kSecond = TwoServers::kSecond;

class TimelineWatchTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(servers_.start(), absl::OkStatus()); }
  auto up(const std::string& conninfo) {
    return TimelineWatch::start(conninfo, servers_.data_folder(kFirst).parent_path(),
                                servers_.clock(), servers_.deadline());
  }
  TwoServers servers_;
};

TEST_F(TimelineWatchTest, RejectsFormerPrimaryAfterObservedPromotion) {
  {
    const auto running = up(servers_.conninfo());
    ASSERT_OK(running);
    ASSERT_OK(servers_.kill(kFirst));
    ASSERT_OK(servers_.promote(kSecond));
  }
  ASSERT_OK(servers_.restart(kFirst));
  EXPECT_THAT(up(servers_.conninfo(kFirst)).status().ToString(),
              ::testing::HasSubstr("is a former primary"));
  EXPECT_EQ(up(servers_.conninfo(kSecond)).status(), absl::OkStatus());

  TwoServers unrelated;
  ASSERT_OK(unrelated.start());
  EXPECT_EQ(up(unrelated.conninfo()).status(), absl::OkStatus())
      << "timelines are tracked per system identifier";
}

TEST_F(TimelineWatchTest, AcceptsServerThatDoesNotExposeTimeline) {
  ASSERT_OK(servers_.run(
      kFirst, "CREATE ROLE clerk LOGIN; REVOKE ALL ON FUNCTION pg_control_system FROM PUBLIC"));
  std::string as_clerk = servers_.conninfo(kFirst);
  as_clerk.replace(as_clerk.find("//postgres"), 10, "//clerk");
  EXPECT_EQ(up(as_clerk).status(), absl::OkStatus());
}

}  // namespace
}  // namespace bookstore::platform
