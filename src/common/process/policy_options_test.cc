#include "process/policy_options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <fstream>
#include <thread>

#include "base/clock.h"
#include "base/deadline.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "failure_policy/policy_file.h"
#include "json/json.h"
#include "tests/fakes/telemetry/captured_log.h"

namespace bookstore::process {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class PolicyOptionsTest : public ::testing::Test {
 protected:
  PolicyOptionsTest() { std::filesystem::create_directories(folder_); }
  ~PolicyOptionsTest() override {
    policy_.reset();
    active_policy_.use({});
    std::filesystem::remove_all(folder_);
  }

  void write(const std::string& name, int64_t small_minor) const {
    failure_policy::FailurePolicy policy = failure_policy::built_in_failure_policy();
    policy.name = name;
    policy.small_order_max_minor = small_minor;
    std::ofstream(file_) << json::write(failure_policy::to_json(policy));
  }
  // Simulates a process start with the policy file. Returns the error message, or "" on success.
  std::string start() {
    Options options = configuration::options_of(configuration::kOrchestrator);
    options.set("failure-policy", file_).set("failure-policy-copy", folder_ / "copy.json");
    return base::str(policy_.emplace().apply(options).message());
  }
  bool eventually(const std::function<bool()>& condition) const {
    const auto deadline = base::Deadline::after(clock_, 20'000);
    while (!condition() && !deadline.passed(clock_)) std::this_thread::yield();
    return condition();
  }

  const base::SystemClock clock_;
  failure_policy::ActivePolicy& active_policy_ = failure_policy::ActivePolicy::of_process();
  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("policy_options." + std::to_string(getpid()));
  const std::filesystem::path file_ = folder_ / "policy.json";
  std::optional<PolicyOptions> policy_;
};

TEST_F(PolicyOptionsTest, InvalidFilePreventsStart) {
  write("wild", -1);
  EXPECT_THAT(start(), HasSubstr("policy.json: /calls/fraud/checkout/small_minor: must be"));
}

TEST_F(PolicyOptionsTest, ReloadsValidChangeAndKeepsPolicyOnInvalidChange) {
  const telemetry::CapturedLog log;
  write("first", 1'000);
  ASSERT_EQ(start(), "");
  EXPECT_EQ(active_policy_.current()->small_order_max_minor, 1'000);
  write("second", 2'000);
  EXPECT_TRUE(eventually([this] { return active_policy_.current()->name == "second"; }));
  write("third", -1);
  EXPECT_TRUE(eventually([this] { return !active_policy_.load_error().empty(); }));
  EXPECT_EQ(active_policy_.current()->small_order_max_minor, 2'000);
  EXPECT_TRUE(eventually([&log] { return !log.lines_of("failure_policy_rejected").empty(); }));
  EXPECT_THAT(log.lines_of("failure_policy_rejected"),
              ElementsAre(HasSubstr("active_policy=second")));
  write("fourth", 4'000);
  EXPECT_TRUE(eventually([this] { return active_policy_.current()->name == "fourth"; }));
  EXPECT_THAT(active_policy_.load_error(), IsEmpty());
}

TEST_F(PolicyOptionsTest, RestartWithInvalidFileUsesLastValidPolicy) {
  write("good", 1'000);
  ASSERT_EQ(start(), "");
  policy_.reset();
  active_policy_.use({});
  write("invalid", -1);
  EXPECT_EQ(start(), "");
  EXPECT_EQ(active_policy_.current()->name, "good");
  EXPECT_THAT(active_policy_.load_error(), HasSubstr("small_minor"));
}

TEST_F(PolicyOptionsTest, DetectsChangeAndDeletionBehindSymlink) {
  const auto real = folder_ / "real.json";
  std::filesystem::create_symlink(real, file_);
  write("first", 1'000);
  ASSERT_EQ(start(), "");
  write("second", 2'000);
  EXPECT_TRUE(eventually([this] { return active_policy_.current()->name == "second"; }));
  std::filesystem::remove(real);
  EXPECT_TRUE(
      eventually([this] { return active_policy_.load_error().starts_with("cannot read "); }));
}

}  // namespace
}  // namespace bookstore::process
