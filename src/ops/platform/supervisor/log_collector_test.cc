#include "platform/supervisor/log_collector.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <latch>
#include <vector>

#include "base/file.h"

namespace bookstore::platform {
namespace {

TEST(BackgroundWriter, BlockedSinkDropsLinesAndReportsTheirNumber) {
  std::latch blocked(1), released(1);
  std::vector<std::string> written;
  BackgroundWriter writer(
      [&](const std::string& service, const std::string& line) {
        if (written.empty()) blocked.count_down();
        released.wait();
        written.push_back(service + ": " + line);
      },
      /*bytes_max=*/1);
  writer.add("payment", "being written");
  blocked.wait();
  for (const char* line : {"queued", "lost", "also lost"}) writer.add("payment", line);
  EXPECT_FALSE(writer.flush(0));
  released.count_down();
  ASSERT_TRUE(writer.flush(20'000));
  writer.add("payment", "later");
  ASSERT_TRUE(writer.flush(20'000));
  EXPECT_THAT(written,
              testing::ElementsAre("payment: being written", "payment: queued",
                                   "payment: -- dropped 2 lines because this output was blocked",
                                   "payment: later"));
}

namespace fs = std::filesystem;

class LogCollectorTest : public testing::Test {
 protected:
  LogCollectorTest()
      : folder_(fs::temp_directory_path() / ("log_collector_test." + std::to_string(getpid()))) {
    fs::create_directories(folder_);
  }
  ~LogCollectorTest() override { fs::remove_all(folder_); }
  std::string text(const std::string& file) const {
    return base::read_file(folder_ / file).value_or("");
  }
  const fs::path folder_;
};

TEST_F(LogCollectorTest, ReassemblesLinesSplitAcrossWrites) {
  LogCollector collector(folder_);
  collector.append("payment", "first li");
  collector.append("fraud", "other\n");
  collector.append("payment", "ne\nsecond\nthi");
  collector.flush();
  EXPECT_EQ(text("payment.log"), "first line\nsecond\n");
  EXPECT_EQ(text("platform.log"),
            "fraud                    | other\n"
            "payment                  | first line\n"
            "payment                  | second\n");
  EXPECT_EQ(collector.last_line("payment"), "thi") << "the last line may lack a newline";
}

TEST_F(LogCollectorTest, NoteDoesNotChangeLastLine) {
  LogCollector collector(folder_);
  collector.append("payment", "cannot open the key file\n");
  collector.note("payment", "exit code 1; restarting in 100 ms");
  EXPECT_EQ(collector.last_line("payment"), "cannot open the key file");
}

TEST_F(LogCollectorTest, FailureLineSkipsPostgresShutdownMessages) {
  LogCollector collector(folder_);
  collector.append("postgres",
                   "[7] FATAL:  bad setting\n[7] HINT:  Fix it.\n[7] LOG:  shut down\n");
  EXPECT_EQ(collector.take_failure_line("postgres"), "[7] FATAL:  bad setting");
}

TEST_F(LogCollectorTest, FailureLinePrefersCrashMessageToEarlierError) {
  LogCollector collector(folder_);
  collector.append("payment",
                   "ts=T level=error event=failure_policy_rejected\ncheck failed: x > 0\n");
  EXPECT_EQ(collector.take_failure_line("payment"), "check failed: x > 0");
}

TEST_F(LogCollectorTest, FailureLineIsPlainMessageBeforeRoutineLines) {
  LogCollector collector(folder_);
  collector.append("payment", "payment: the key is wrong\nts=T level=info event=drained\n");
  EXPECT_EQ(collector.take_failure_line("payment"), "payment: the key is wrong");
}

TEST_F(LogCollectorTest, FailureLineIgnoresErrorOfEarlierRun) {
  LogCollector collector(folder_);
  collector.append("payment", "ts=T level=error event=stopping\n");
  EXPECT_NE(collector.take_failure_line("payment"), "");
  collector.append("payment", "ts=T level=info event=started\n");
  EXPECT_EQ(collector.take_failure_line("payment"), "");
}

TEST_F(LogCollectorTest, RotationBoundsFilesAndKeepsNewestLines) {
  constexpr uint64_t kMax = 1000;
  LogCollector collector(folder_, kMax);
  for (int line = 0; line < 500; ++line)
    collector.append("payment", "line " + std::to_string(line) + "\n");
  collector.flush();
  EXPECT_LE(fs::file_size(folder_ / "payment.log"), kMax);
  EXPECT_LE(fs::file_size(folder_ / "payment.log.1"), kMax);
  EXPECT_NE(text("payment.log").find("line 499\n"), std::string::npos);
}

TEST_F(LogCollectorTest, SplitsOverlongLine) {
  LogCollector collector(folder_);
  collector.append("payment", std::string(3 * kLogLineBytesMax, 'x'));
  collector.flush();
  EXPECT_EQ(text("payment.log").size(), 3 * (kLogLineBytesMax + 1));
}

}  // namespace
}  // namespace bookstore::platform
