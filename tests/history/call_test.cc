#include "tests/history/call.h"

#include <gtest/gtest.h>

#include <sstream>

namespace bookstore::history {
namespace {

constexpr char kCall[] =
    R"({"client":1,"op":"submit","order":"ord_1","call_ns":100,"return_ns":180,"ok":true,"state":"accepted"})";

absl::StatusOr<History> read(const std::string& text, size_t calls_max = kCallsMax) {
  std::istringstream lines(text);
  return read_history(lines, calls_max);
}

std::string complaint_about(const std::string& second_line) {
  return std::string(read(std::string(kCall) + "\n" + second_line + "\n").status().message());
}

std::string changed(const std::string& from, const std::string& to) {
  std::string line = kCall;
  const size_t at = line.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return line.replace(at, from.size(), to);
}

TEST(HistoryFile, OperationsRoundTrip) {
  const std::vector<Call> calls = {
      {7, Op::kSubmit, 100, 180, true, orders::State::kAccepted, 1},
      {8, Op::kSubmit, 100, 190, false, std::nullopt, 2},
      {8, Op::kCancel, 200, std::nullopt, false, std::nullopt, 3},
      {9, Op::kRead, 200, 210, true, std::nullopt, 4},
      {9, Op::kRead, 220, 230, true, orders::State::kNeedsAttention, 5},
  };
  std::string text;
  for (const Call& call : calls) text += write_call("ord_1", call) + "\n";
  const auto history = read(text);
  ASSERT_TRUE(history.ok()) << history.status();
  EXPECT_EQ(history->calls, calls.size());
  EXPECT_EQ(history->orders.at("ord_1"), calls);
  EXPECT_EQ(write_call("ord_1", {1, Op::kSubmit, 100, 180, true, orders::State::kAccepted}), kCall);
}

TEST(HistoryFile, ErrorNamesLineAndField) {
  EXPECT_EQ(complaint_about("[1]"), "line 2: not a JSON object");
  EXPECT_EQ(complaint_about(changed("\"op\":\"submit\"", "\"op\":\"buy\"")),
            "line 2: 'op' must be one of submit, read, cancel");
  EXPECT_EQ(complaint_about(changed("100", "\"100\"")),
            "line 2: 'call_ns' must be a non-negative integer");
  EXPECT_EQ(complaint_about(changed("180", "99")), "line 2: 'return_ns' is before 'call_ns'");
  EXPECT_EQ(complaint_about(changed("\"return_ns\":180,", "")), "line 2: 'return_ns' is missing");
  EXPECT_EQ(complaint_about(changed("true", "1")), "line 2: 'ok' must be true or false");
  EXPECT_EQ(complaint_about(changed("accepted", "unknown")),
            "line 2: 'state' cannot be unknown after a successful submit or cancel");
  EXPECT_EQ(complaint_about(changed("accepted", "submitting")),
            "line 2: 'state' must be one of unknown, accepted, executing, completed, failed, "
            "needs_attention, canceled");
  EXPECT_EQ(complaint_about(changed("ord_1", "")), "line 2: 'order' must be a non-empty string");
  EXPECT_EQ(complaint_about(std::string(2'000, 'x')), "line 2 is longer than 1000 characters");
  // A line that was truncated because the recorder was killed.
  EXPECT_EQ(complaint_about(std::string(kCall).substr(0, 40)).substr(0, 8), "line 2: ");
}

TEST(HistoryFile, RejectsEmptyAndOversizedHistories) {
  EXPECT_EQ(read("").status().message(), "the history is empty");
  const std::string three = std::string(kCall) + "\n" + kCall + "\n" + kCall;
  EXPECT_TRUE(read(three, 3).ok());
  EXPECT_TRUE(absl::IsResourceExhausted(read(three, 2).status()));
}

}  // namespace
}  // namespace bookstore::history
