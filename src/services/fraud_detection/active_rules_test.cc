#include "fraud_detection/active_rules.h"

#include <gtest/gtest.h>

#include <condition_variable>
#include <fstream>
#include <mutex>

#include "fraud_detection/rules_file.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::fraud_detection {
namespace {

std::string rules_text(const std::string& version) {
  return R"({"version":")" + version + R"(","review_from":0.4,"reject_from":0.7,
             "rules":[{"code":"much","when":{"amount":10},"weight":0.3}]})";
}

class ActiveRulesTest : public ::testing::Test {
 protected:
  ActiveRulesTest() {
    std::string folder = ::testing::TempDir() + "active_rules_XXXXXX";
    folder_ = mkdtemp(folder.data());
  }
  ~ActiveRulesTest() override { std::filesystem::remove_all(folder_); }
  void write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name) << text;
  }
  std::filesystem::path folder_;
};

TEST_F(ActiveRulesTest, UsesBuiltInRulesAndNoShadowWithoutFiles) {
  ActiveRules rules({});
  EXPECT_OK(rules.reload());
  EXPECT_EQ(rules.rules()->version, built_in_rules().version);
  EXPECT_EQ(rules.shadow(), nullptr);
  EXPECT_EQ(rules.load_error(), "");
}

TEST_F(ActiveRulesTest, InvalidFileKeepsPreviousRulesAndReportsError) {
  write("rules.json", rules_text("first"));
  write("shadow.json", rules_text("bold"));
  ActiveRules rules({folder_ / "rules.json", folder_ / "shadow.json"});
  ASSERT_OK(rules.reload());
  EXPECT_EQ(rules.rules()->version, "first");
  EXPECT_EQ(rules.shadow()->version, "bold");
  write("rules.json", rules_text("second") + "}");
  write("shadow.json", rules_text("bolder"));
  EXPECT_FALSE(rules.reload().ok());
  EXPECT_EQ(rules.rules()->version, "first");
  EXPECT_EQ(rules.shadow()->version, "bolder") << "the shadow file is valid";
  EXPECT_NE(rules.load_error().find("rules.json"), std::string::npos) << rules.load_error();
  EXPECT_NE(rules.load_error().find("first remains active"), std::string::npos)
      << rules.load_error();
  write("rules.json", rules_text("third"));
  ASSERT_OK(rules.reload());
  EXPECT_EQ(rules.rules()->version, "third");
  EXPECT_EQ(rules.load_error(), "");
}

TEST_F(ActiveRulesTest, ReloadsFileAfterWriteOrRename) {
  write("rules.json", rules_text("first"));
  ActiveRules rules({folder_ / "rules.json", {}});
  ASSERT_OK(rules.reload());
  std::mutex mutex;
  std::condition_variable reload_done;
  int reloads = 0;
  int rejected = 0;
  RulesWatch watch(rules, [&](const absl::Status& status) {
    const std::lock_guard lock(mutex);
    ++reloads;
    rejected += status.ok() ? 0 : 1;
    reload_done.notify_all();
  });
  const auto wait_for_reloads = [&](int count) {
    std::unique_lock lock(mutex);
    return reload_done.wait_for(lock, std::chrono::seconds(20), [&] { return reloads >= count; });
  };
  write("rules.json", rules_text("second"));
  ASSERT_TRUE(wait_for_reloads(1));
  EXPECT_EQ(rules.rules()->version, "second");
  write("rules.json.new", rules_text("third"));
  std::filesystem::rename(folder_ / "rules.json.new", folder_ / "rules.json");
  ASSERT_TRUE(wait_for_reloads(2));
  EXPECT_EQ(rules.rules()->version, "third");
  write("rules.json", "{");
  ASSERT_TRUE(wait_for_reloads(3));
  EXPECT_EQ(rules.rules()->version, "third");
  const std::lock_guard lock(mutex);
  EXPECT_EQ(rejected, 1);
}

}  // namespace
}  // namespace bookstore::fraud_detection
