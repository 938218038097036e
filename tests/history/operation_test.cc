#include "tests/history/operation.h"

#include <gtest/gtest.h>

#include <sstream>

#include "tests/harness/assert_ok.h"

namespace bookstore::history {
namespace {

constexpr char kLine[] =
    R"({"client":1,"op":"submit","order":"ord_1","call_ns":100,"return_ns":180,"ok":true,"state":"accepted"})";

absl::StatusOr<History> read(const std::string& text, size_t max_operations = kMaxOperations) {
  std::istringstream lines(text);
  return read_history(lines, max_operations);
}

std::string parse_error(const std::string& second_line) {
  return std::string(read(std::string(kLine) + "\n" + second_line + "\n").status().message());
}

std::string line_with(const std::string& from, const std::string& to) {
  std::string line = kLine;
  const size_t at = line.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return line.replace(at, from.size(), to);
}

TEST(HistoryFile, OperationsRoundTrip) {
  const std::vector<Operation> operations = {
      {7, OpType::kSubmit, 100, 180, true, orders::State::kAccepted, 1},
      {8, OpType::kSubmit, 100, 190, false, std::nullopt, 2},
      {8, OpType::kCancel, 200, std::nullopt, false, std::nullopt, 3},
      {9, OpType::kRead, 200, 210, true, std::nullopt, 4},
      {9, OpType::kRead, 220, 230, true, orders::State::kNeedsAttention, 5},
  };
  std::string text;
  for (const Operation& operation : operations) text += format_operation("ord_1", operation) + "\n";
  const auto history = read(text);
  ASSERT_OK(history);
  EXPECT_EQ(history->operations, operations.size());
  EXPECT_EQ(history->orders.at("ord_1"), operations);
  EXPECT_EQ(
      format_operation("ord_1", {1, OpType::kSubmit, 100, 180, true, orders::State::kAccepted}),
      kLine);
}

TEST(HistoryFile, ErrorNamesLineAndField) {
  EXPECT_EQ(parse_error("[1]"), "line 2: not a JSON object");
  EXPECT_EQ(parse_error(line_with("\"op\":\"submit\"", "\"op\":\"buy\"")),
            "line 2: 'op' must be one of submit, read, cancel");
  EXPECT_EQ(parse_error(line_with("100", "\"100\"")),
            "line 2: 'call_ns' must be a non-negative integer");
  EXPECT_EQ(parse_error(line_with("180", "99")), "line 2: 'return_ns' is before 'call_ns'");
  EXPECT_EQ(parse_error(line_with("\"return_ns\":180,", "")), "line 2: 'return_ns' is missing");
  EXPECT_EQ(parse_error(line_with("true", "1")), "line 2: 'ok' must be true or false");
  EXPECT_EQ(parse_error(line_with("accepted", "unknown")),
            "line 2: 'state' cannot be unknown after a successful submit or cancel");
  EXPECT_EQ(parse_error(line_with("accepted", "submitting")),
            "line 2: 'state' must be one of unknown, accepted, executing, completed, failed, "
            "needs_attention, canceled");
  EXPECT_EQ(parse_error(line_with("ord_1", "")), "line 2: 'order' must be a non-empty string");
  EXPECT_EQ(parse_error(std::string(2'000, 'x')), "line 2 is longer than 1000 characters");
  // A line that was truncated because the recorder was killed.
  EXPECT_EQ(parse_error(std::string(kLine).substr(0, 40)).substr(0, 8), "line 2: ");
}

TEST(HistoryFile, RejectsEmptyAndOversizedHistories) {
  EXPECT_EQ(read("").status().message(), "the history is empty");
  const std::string three = std::string(kLine) + "\n" + kLine + "\n" + kLine;
  EXPECT_OK(read(three, 3));
  EXPECT_TRUE(absl::IsResourceExhausted(read(three, 2).status()));
}

}  // namespace
}  // namespace bookstore::history
