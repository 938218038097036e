#include "tests/history/check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace bookstore::history {
namespace {

using testing::HasSubstr;

const std::filesystem::path kData =
    std::filesystem::path(BOOKSTORE_SOURCE_DIR) / "tests/history/data";

History stored(const std::string& name) {
  std::ifstream file(kData / (name + ".jsonl"));
  EXPECT_TRUE(file) << name;
  const auto history = read_history(file);
  EXPECT_TRUE(history.ok()) << history.status();
  return history.value_or(History());
}

TEST(Check, AcceptsLinearizableHistories) {
  int good = 0;
  for (const auto& entry : std::filesystem::directory_iterator(kData)) {
    const std::string name = entry.path().stem();
    if (!name.starts_with("good_")) continue;
    ++good;
    const Report report = check(stored(name));
    EXPECT_EQ(report.verdict, Verdict::kLinearizable) << name << "\n" << describe(report, false);
    EXPECT_EQ(exit_code(report), 0);
  }
  EXPECT_GE(good, 4);
}

// A non-linearizable history file with the lines and message of its expected counterexample.
struct Impossible {
  const char* name;
  std::vector<size_t> lines;
  const char* sentence;
};

class ImpossibleHistory : public testing::TestWithParam<Impossible> {};

TEST_P(ImpossibleHistory, ReportsMinimalCounterexample) {
  const Report report = check(stored(GetParam().name));
  EXPECT_EQ(report.verdict, Verdict::kViolation);
  EXPECT_EQ(exit_code(report), 2);
  ASSERT_EQ(report.contradictions.size(), 1u);
  std::vector<size_t> lines;
  for (const Call& call : report.contradictions[0].calls) lines.push_back(call.line);
  EXPECT_EQ(lines, GetParam().lines) << describe(report, false);
  EXPECT_THAT(report.contradictions[0].sentence, HasSubstr(GetParam().sentence));
}

INSTANTIATE_TEST_SUITE_P(
    Files, ImpossibleHistory,
    testing::Values(Impossible{"bad_lost_after_a_restart", {2, 4}, "cannot follow the first"},
                    Impossible{"bad_stale_read", {3, 5}, "cannot follow the first"},
                    Impossible{"bad_failed_submit_took_effect", {2}, "no submit could have"},
                    Impossible{"bad_canceled_without_cancel", {3}, "no cancel could have"},
                    Impossible{"bad_canceled_twice", {2, 3}, "have no valid linearization"},
                    Impossible{"bad_completed_after_abort", {3, 4}, "cannot follow the first"}),
    [](const auto& story) { return std::string(story.param.name); });

TEST(Check, DescribesViolationAsTable) {
  EXPECT_EQ(describe(check(stored("bad_stale_read")), false),
            "VIOLATION in ord_1: the second response cannot follow the first\n"
            "line  client  op    from ms  to ms  response\n"
            "3     1       read  0.000    0.400  completed\n"
            "5     2       read  1.000    1.400  executing\n"
            "\n"
            "6 operations on 1 orders: NOT linearizable, 1 orders with violations\n");
}

TEST(Check, SearchLimitGivesUndecided) {
  const History history = stored("good_overlapping_calls");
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
  std::vector<Call>& calls = history.orders["ord_1"];
  calls.push_back(
      {.op = Op::kSubmit, .return_ns = 5, .ok = true, .state = orders::State::kAccepted});
  for (int64_t round = 1; round <= 1'000; ++round) {
    for (uint64_t client = 0; client < 16; ++client) {
      calls.push_back({client, Op::kRead, 10 * round, 10 * round + 9, true,
                       orders::State::kAccepted, calls.size() + 1});
    }
  }
  calls.push_back({.call_ns = 20'000, .return_ns = 20'001, .ok = true, .line = calls.size() + 1});
  const Report report = check(history);
  EXPECT_EQ(report.verdict, Verdict::kViolation);
  EXPECT_LT(report.steps, 40u * calls.size());
  ASSERT_EQ(report.contradictions.size(), 1u);
  EXPECT_EQ(report.contradictions[0].calls.size(), 2u);
}

}  // namespace
}  // namespace bookstore::history
