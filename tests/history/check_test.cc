#include "tests/history/check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/harness/assert_ok.h"

namespace bookstore::history {
namespace {

using testing::HasSubstr;

const std::filesystem::path kData =
    std::filesystem::path(BOOKSTORE_SOURCE_DIR) / "tests/history/data";

History load_history(const std::string& name) {
  std::ifstream file(kData / (name + ".jsonl"));
  EXPECT_TRUE(file) << name;
  const auto history = read_history(file);
  EXPECT_OK(history);
  return history.value_or(History());
}

TEST(Check, AcceptsLinearizableHistories) {
  int good = 0;
  for (const auto& entry : std::filesystem::directory_iterator(kData)) {
    const std::string name = entry.path().stem();
    if (!name.starts_with("good_")) continue;
    ++good;
    const Report report = check(load_history(name));
    EXPECT_EQ(report.verdict, Verdict::kLinearizable) << name << "\n" << describe(report, false);
    EXPECT_EQ(exit_code(report), 0);
  }
  EXPECT_GE(good, 4);
}

// A non-linearizable history file with the lines and message of its expected counterexample.
struct BadHistory {
  const char* name;
  std::vector<size_t> lines;
  const char* message;
};

class BadHistoryTest : public testing::TestWithParam<BadHistory> {};

TEST_P(BadHistoryTest, ReportsMinimalCounterexample) {
  const Report report = check(load_history(GetParam().name));
  EXPECT_EQ(report.verdict, Verdict::kViolation);
  EXPECT_EQ(exit_code(report), 2);
  ASSERT_EQ(report.counterexamples.size(), 1u);
  std::vector<size_t> lines;
  for (const Operation& operation : report.counterexamples[0].operations)
    lines.push_back(operation.line);
  EXPECT_EQ(lines, GetParam().lines) << describe(report, false);
  EXPECT_THAT(report.counterexamples[0].message, HasSubstr(GetParam().message));
}

INSTANTIATE_TEST_SUITE_P(
    Files, BadHistoryTest,
    testing::Values(BadHistory{"bad_lost_after_a_restart", {2, 4}, "cannot follow the first"},
                    BadHistory{"bad_stale_read", {3, 5}, "cannot follow the first"},
                    BadHistory{"bad_failed_submit_took_effect", {2}, "no submit could have"},
                    BadHistory{"bad_canceled_without_cancel", {3}, "no cancel could have"},
                    BadHistory{"bad_canceled_twice", {2, 3}, "have no valid linearization"},
                    BadHistory{"bad_completed_after_abort", {3, 4}, "cannot follow the first"}),
    [](const auto& test_info) { return std::string(test_info.param.name); });

TEST(Check, DescribesViolationAsTable) {
  EXPECT_EQ(describe(check(load_history("bad_stale_read")), false),
            "VIOLATION in ord_1: the second response cannot follow the first\n"
            "line  client  op    from ms  to ms  response\n"
            "3     1       read  0.000    0.400  completed\n"
            "5     2       read  1.000    1.400  executing\n"
            "\n"
            "6 operations on 1 orders: NOT linearizable, 1 orders with violations\n");
}

TEST(Check, SearchLimitGivesUndecided) {
  const History history = load_history("good_overlapping_calls");
  for (const SearchLimits limits :
       {SearchLimits{.steps_max = 3}, SearchLimits{.memory_bytes_max = 3}}) {
    const Report report = check(history, limits);
    EXPECT_EQ(report.verdict, Verdict::kUndecided);
    EXPECT_EQ(report.undecided, std::vector<std::string>{"ord_1"});
    EXPECT_EQ(exit_code(report), 3);
  }
}

// Sixteen concurrent reads must cost about as much as sequential ones. A search without pruning
// would visit 2^16 subsets in each round.
TEST(Check, ConcurrentReadsTakeFewSteps) {
  History history;
  std::vector<Operation>& operations = history.orders["ord_1"];
  operations.push_back(
      {.op = OpType::kSubmit, .return_ns = 5, .ok = true, .state = orders::State::kAccepted});
  for (int64_t round = 1; round <= 1'000; ++round) {
    for (uint64_t client = 0; client < 16; ++client) {
      operations.push_back({client, OpType::kRead, 10 * round, 10 * round + 9, true,
                            orders::State::kAccepted, operations.size() + 1});
    }
  }
  operations.push_back(
      {.call_ns = 20'000, .return_ns = 20'001, .ok = true, .line = operations.size() + 1});
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::kViolation);
  EXPECT_LT(report.steps, 40u * operations.size());
  ASSERT_EQ(report.counterexamples.size(), 1u);
  EXPECT_EQ(report.counterexamples[0].operations.size(), 2u);
}

}  // namespace
}  // namespace bookstore::history
