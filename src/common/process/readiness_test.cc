#include "process/readiness.h"

#include <gtest/gtest.h>

namespace bookstore::process {
namespace {

TEST(Readiness, NotReadyWhileAnyRequiredCheckFails) {
  Readiness readiness;
  std::string database = "connection refused";
  readiness.set("process", "starting");
  readiness.add_check("database", [&] { return database; });
  EXPECT_FALSE(readiness.report().ready);
  readiness.set("process", "");
  EXPECT_FALSE(readiness.report().ready);
  database.clear();
  EXPECT_TRUE(readiness.report().ready);
}

TEST(Readiness, LocalReportIgnoresDependenciesAndFullReportIgnoresLocalChecks) {
  Readiness readiness;
  std::string database = "connection refused", member;
  readiness.add_check("database", [&] { return database; });
  readiness.add_local_check("member", [&] { return member; });
  EXPECT_TRUE(readiness.local_report().ready);
  std::swap(database, member);
  EXPECT_FALSE(readiness.local_report().ready);
  EXPECT_TRUE(readiness.report().ready);
}

TEST(Readiness, FailingOptionalCheckIsReportedButStaysReady) {
  Readiness readiness;
  readiness.add_check(
      "suggestions", [] { return base::HealthIssue("unreachable", "connection refused"); },
      /*required=*/false);
  const auto report = readiness.report();
  EXPECT_TRUE(report.ready);
  ASSERT_EQ(report.checks.size(), 1u);
  EXPECT_EQ(report.checks[0].issue.reason, "connection refused");
  EXPECT_EQ(report.checks[0].issue.code, "unreachable");
}

TEST(Readiness, WarningIsReportedOnlyWhileSetAndStaysReady) {
  Readiness readiness;
  std::string text;
  readiness.add_warning("failure policy", [&] { return text; });
  EXPECT_TRUE(readiness.report().checks.empty());
  text = "the file is invalid";
  EXPECT_EQ(readiness.report().checks.at(0).issue.reason, text);
  EXPECT_EQ(readiness.report().checks.at(0).issue.code, "failing");
  EXPECT_TRUE(readiness.report().ready);
}

}  // namespace
}  // namespace bookstore::process
