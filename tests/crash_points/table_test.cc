// Checks that the crash cases, the registry of durable writes and docs/failure-model.md agree.
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>

#include "cases.h"
#include "result_table.h"

namespace bookstore::crash_points {
namespace {

std::set<std::string> names(const std::vector<Case>& cases) {
  std::set<std::string> all;
  for (const Case& test_case : cases) all.insert(test_case.name());
  return all;
}

TEST(CrashCases, CoverEveryRegisteredCrashPoint) {
  std::set<std::string> points;
  for (const Case& test_case : all_cases()) points.insert(crash::name_of(test_case.point));
  for (const crash::CrashPoint point : crash::all_crash_points()) {
    EXPECT_EQ(points.count(crash::name_of(point)), is_clean_up_write(point.write) ? 0u : 1u)
        << crash::name_of(point);
  }
  EXPECT_EQ(names(all_cases()).size(), all_cases().size()) << "duplicate case";
}

TEST(CrashCases, EveryPlanParses) {
  for (const Case& test_case : all_cases()) {
    const auto plan = crash::parse_crash_plan(test_case.plan());
    ASSERT_TRUE(plan.has_value()) << test_case.name();
    EXPECT_EQ(plan->size(), test_case.prerequisites.size() + 1);
    EXPECT_EQ(plan->back().point, test_case.point);
  }
}

TEST(CrashCases, SliceCoversEveryProcessAndDependsOnSeed) {
  const std::vector<Case> all = all_cases();
  const auto sample = slice(all, "4f0e9a", 12);
  EXPECT_EQ(sample.size(), 12u);
  EXPECT_EQ(names(sample).size(), 12u);
  std::set<std::string_view> processes, expected;
  for (const Case& chosen : sample) processes.insert(info(chosen.point.write).process);
  for (const auto& write : crash::kDurableWrites) expected.insert(write.process);
  EXPECT_EQ(processes, expected);
  EXPECT_EQ(names(sample), names(slice(all, "4f0e9a", 12)));
  EXPECT_NE(names(sample), names(slice(all, "b71c22", 12)));
  EXPECT_EQ(slice(all, "x", 10'000).size(), all.size());
}

TEST(CrashTable, HasCellForEveryCase) {
  const std::vector<Case> all = all_cases();
  const std::string table = render_table({{all.front().name(), "completed, 1 capture"}});
  const auto count = [&](std::string_view text) {
    size_t found = 0;
    for (size_t at = 0; (at = table.find(text, at)) != table.npos; at += text.size()) ++found;
    return found;
  };
  EXPECT_EQ(count("completed, 1 capture"), 1u);
  EXPECT_EQ(count("not run"), all.size() - 1);
}

TEST(CrashCases, DocumentedCountIsCurrent) {
  std::ifstream in(std::string(BOOKSTORE_SOURCE_DIR) + "/docs/failure-model.md");
  std::ostringstream page;
  page << in.rdbuf();
  const std::string expected = std::to_string(all_cases().size()) + " crashes";
  EXPECT_NE(page.str().find(expected), std::string::npos)
      << "docs/failure-model.md does not contain: " << expected;
}

}  // namespace
}  // namespace bookstore::crash_points
