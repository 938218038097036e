#include "orchestrator/health/backup_monitor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

class BackupMonitorTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    configure({});
    run({"DELETE FROM operators.backup_state"});
  }
  static postgres::Pool& pool() { return postgres::TestDatabase::shared().pool(); }
  void configure(BackupMonitor::Config config) { monitor_.emplace(pool(), clock_, config).poll(); }
  // Returns the state after `statement`.
  std::string run(postgres::Statement statement) {
    const auto result = pool().query(statement, {}, base::Deadline::after(pool().clock(), 20'000));
    EXPECT_OK(result);
    monitor_->poll();
    return monitor_->assessment().state;
  }
  double metric(const std::string& name) const {
    telemetry::Registry metrics;
    monitor_->export_metrics(metrics);
    const std::string text = metrics.render(), prefix = "\nbookstore_backup_" + name + " ";
    return std::stod(text.substr(text.find(prefix)).substr(prefix.size()));
  }

  base::FakeClock clock_;
  std::optional<BackupMonitor> monitor_;
};

TEST_F(BackupMonitorTest, OnlyLiveModeWithoutDeclarationWarnsOfMissingBackup) {
  EXPECT_TRUE(monitor_->issue().empty());
  EXPECT_THAT(metric("age_seconds"), ::testing::IsNan());
  configure({.live = true});
  EXPECT_EQ(monitor_->issue().reason, backup_state::kMissingWarning);
  EXPECT_EQ(metric("missing"), 1);
  configure({.external = true, .live = true});
  EXPECT_TRUE(monitor_->issue().empty());
  EXPECT_EQ(metric("state{state=\"external\"}"), 1);
  EXPECT_EQ(run({"SELECT operators.report_backup(now(), 'failing', '')"}), "failing");
}

TEST_F(BackupMonitorTest, AgeGrowsWhileTheReportCannotBeRead) {
  EXPECT_EQ(run({"SELECT operators.report_backup(now(), '', '')"}), "ok");
  const double age_seconds = metric("age_seconds");
  clock_.advance(600'000);
  EXPECT_EQ(run({"ALTER TABLE operators.backup_state RENAME TO hidden"}), "stale");
  EXPECT_DOUBLE_EQ(metric("age_seconds"), age_seconds + 600);
  configure({});
  EXPECT_EQ(monitor_->issue().code, "unknown");
  EXPECT_EQ(run({"ALTER TABLE operators.hidden RENAME TO backup_state"}), "ok");
}

TEST_F(BackupMonitorTest, OldOrFuturePointIsStaleWithoutReportedProblem) {
  EXPECT_EQ(run({"SELECT operators.report_backup(now() - interval '121 s', '', '')"}), "stale");
  EXPECT_EQ(run({"SELECT operators.report_backup(now() + interval '1 day', '', '')"}), "stale");
}

TEST_F(BackupMonitorTest, WarningWithoutProblemIsShown) {
  EXPECT_EQ(run({"SELECT operators.report_backup(now(), '', 'same disk')"}), "ok");
  EXPECT_THAT(monitor_->assessment().message, ::testing::EndsWith(" old; same disk"));
}

TEST_F(BackupMonitorTest, FirstBackupThatNeverFinishesBecomesStale) {
  EXPECT_EQ(run({"SELECT operators.report_backup(NULL, '', '')"}), "starting");
  EXPECT_GT(metric("age_seconds"), 1e300);
  run({"UPDATE operators.backup_state SET enabled_at = now() - interval '1 hour'"});
  EXPECT_EQ(run({"SELECT operators.report_backup(NULL, '', '')"}), "stale");
}

TEST_F(BackupMonitorTest, UnreachableRepositoryKeepsItsPointAndAnEmptyOneDoesNot) {
  run({"SELECT operators.report_backup(now() - interval '2 h 5 min', '', '')"});
  EXPECT_EQ(run({"SELECT operators.report_backup(NULL, 'unreachable', 'refused')"}), "unreachable");
  EXPECT_EQ(monitor_->issue().reason, "the newest recoverable point is 2 h 5 min old; refused");
  run({"SELECT operators.report_backup(NULL, 'failing', 'empty')"});
  EXPECT_EQ(monitor_->issue().reason, "there is no recoverable point; empty");
}

TEST_F(BackupMonitorTest, RestoredCopyDoesNotShowTheBackupOfTheOriginal) {
  run({"SELECT operators.report_backup(now(), '', '')"});
  EXPECT_EQ(run({"SELECT executor.begin_drill()"}), "drill");
  EXPECT_EQ(run({"SELECT executor.end_drill()"}), "none");
  run({"UPDATE executor.cluster SET closed_code = ''"});
}

}  // namespace
}  // namespace bookstore::orchestrator
