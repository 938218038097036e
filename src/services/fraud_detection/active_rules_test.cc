#include "fraud_detection/active_rules.h"

#include <gtest/gtest.h>

#include <condition_variable>
#include <fstream>
#include <mutex>

#include "fraud_detection/rules_file.h"

namespace bookstore::fraud_detection {
namespace {

std::string rules_text(const std::string& version) {
  return R"({"version":")" + version + R"(","review_from":0.4,"reject_from":0.7,
             "rules":[{"code":"much","when":{"amount":10},"weight":0.3}]})";
}

class RulesBookTest : public ::testing::Test {
 protected:
  RulesBookTest() {
    std::string folder = ::testing::TempDir() + "active_rules_XXXXXX";
    folder_ = mkdtemp(folder.data());
  }
  ~RulesBookTest() override { std::filesystem::remove_all(folder_); }
  void write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name) << text;
  }
  std::filesystem::path folder_;
};

TEST_F(RulesBookTest, UsesBuiltInRulesAndNoShadowWithoutFiles) {
  RulesBook book({});
  EXPECT_TRUE(book.reload().ok());
  EXPECT_EQ(book.rules()->version, built_in_rules().version);
  EXPECT_EQ(book.shadow(), nullptr);
  EXPECT_EQ(book.complaint(), "");
}

TEST_F(RulesBookTest, InvalidFileKeepsPreviousRulesAndReportsError) {
  write("rules.json", rules_text("first"));
  write("shadow.json", rules_text("bold"));
  RulesBook book({folder_ / "rules.json", folder_ / "shadow.json"});
  ASSERT_TRUE(book.reload().ok());
  EXPECT_EQ(book.rules()->version, "first");
  EXPECT_EQ(book.shadow()->version, "bold");
  write("rules.json", rules_text("second") + "}");
  write("shadow.json", rules_text("bolder"));
  EXPECT_FALSE(book.reload().ok());
  EXPECT_EQ(book.rules()->version, "first");
  EXPECT_EQ(book.shadow()->version, "bolder") << "the shadow file is valid";
  EXPECT_NE(book.complaint().find("rules.json"), std::string::npos) << book.complaint();
  EXPECT_NE(book.complaint().find("first remains active"), std::string::npos) << book.complaint();
  write("rules.json", rules_text("third"));
  ASSERT_TRUE(book.reload().ok());
  EXPECT_EQ(book.rules()->version, "third");
  EXPECT_EQ(book.complaint(), "");
}

TEST_F(RulesBookTest, ReloadsFileAfterWriteOrRename) {
  write("rules.json", rules_text("first"));
  RulesBook book({folder_ / "rules.json", {}});
  ASSERT_TRUE(book.reload().ok());
  std::mutex mutex;
  std::condition_variable heard;
  int reloads = 0;
  int refused = 0;
  RulesWatch watch(book, [&](const absl::Status& status) {
    const std::lock_guard lock(mutex);
    ++reloads;
    refused += status.ok() ? 0 : 1;
    heard.notify_all();
  });
  const auto wait_for_reloads = [&](int count) {
    std::unique_lock lock(mutex);
    return heard.wait_for(lock, std::chrono::seconds(20), [&] { return reloads >= count; });
  };
  write("rules.json", rules_text("second"));
  ASSERT_TRUE(wait_for_reloads(1));
  EXPECT_EQ(book.rules()->version, "second");
  write("rules.json.new", rules_text("third"));
  std::filesystem::rename(folder_ / "rules.json.new", folder_ / "rules.json");
  ASSERT_TRUE(wait_for_reloads(2));
  EXPECT_EQ(book.rules()->version, "third");
  write("rules.json", "{");
  ASSERT_TRUE(wait_for_reloads(3));
  EXPECT_EQ(book.rules()->version, "third");
  const std::lock_guard lock(mutex);
  EXPECT_EQ(refused, 1);
}

}  // namespace
}  // namespace bookstore::fraud_detection
