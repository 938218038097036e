#include "telemetry/log_parser.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <utility>

#include "telemetry/log.h"

namespace bookstore::telemetry {
namespace {

// Generates text that is rich in the characters that need quoting or escaping.
rc::Gen<std::string> log_values() {
  return rc::gen::container<std::string>(
      rc::gen::oneOf(rc::gen::elementOf(std::string(" \"\\=\nn")), rc::gen::arbitrary<char>()));
}

// Applies the writer's only lossy step: control characters other than newline become '?'.
std::string without_control_characters(std::string value) {
  for (char& c : value) {
    if (c != '\n' && (static_cast<unsigned char>(c) < ' ' || c == 0x7f)) c = '?';
  }
  return value;
}

RC_GTEST_PROP(LogParser, WrittenLineRoundTrips, ()) {
  const std::array<std::string, 4> levels = {"debug", "info", "warning", "error"};
  const std::string level = *rc::gen::elementOf(levels);
  const std::string event = "event_" + *log_values();
  const std::string first = *log_values(), second = *log_values();

  std::string written;
  init_log(*rc::gen::element<std::string>("", "fraud"), Level::kDebug);
  set_log_sink([&](const std::string& text) { written = text; });
  // A field may have the same name as a part of the line's header.
  log(*parse_level(level), event, {{"reason", first}, {"level", second}});
  set_log_sink(nullptr);
  init_log("", Level::kInfo);

  std::map<std::string, std::string> expected;
  if (!first.empty()) expected["reason"] = without_control_characters(first);
  if (!second.empty()) expected["level"] = without_control_characters(second);
  const auto line = parse_log_line("fraud-2", written);
  RC_ASSERT(line.has_value());
  RC_ASSERT(written.starts_with("ts=" + line->time + " "));
  RC_ASSERT(line->service == "fraud-2");
  RC_ASSERT(line->level == level);
  RC_ASSERT(line->event == without_control_characters(event));
  RC_ASSERT(line->fields() == expected);
}

TEST(LogParser, QuotedValuesAreDecoded) {
  const auto line = parse_log_line(
      "fraud", R"(ts=T level=error service=fraud event=x why="a \"b\" = c\\d" order_id=ord_1)");
  ASSERT_TRUE(line.has_value());
  EXPECT_EQ(line->field("why"), R"(a "b" = c\d)");
  EXPECT_EQ(line->field("order_id"), "ord_1");
  EXPECT_EQ(line->field("service"), "");
}

TEST(LogParser, TruncatedValueKeepsItsPrefix) {
  EXPECT_EQ(parse_log_line("fraud", R"(ts=T level=info event=x why="a b)").value().field("why"),
            "a b");
}

TEST(LogParser, SupervisorNoteIsAWarning) {
  const auto line = parse_log_line("payment", "-- 2026-12-20T03:00:01.000Z killed by signal 9");
  ASSERT_TRUE(line.has_value());
  EXPECT_EQ(line->time, "2026-12-20T03:00:01.000Z");
  EXPECT_EQ(line->event, kSupervisorNote);
  EXPECT_TRUE(line->warning());
  EXPECT_EQ(line->field("note"), "killed by signal 9");
}

TEST(LogParser, OtherFormatsAreRejected) {
  for (const char* text : {"", "LOG:  database system is ready", "ts=T level=info", "event=\"x",
                           "-- ", "-- a note without a time"}) {
    EXPECT_FALSE(parse_log_line("postgres", text).has_value()) << text;
  }
}

}  // namespace
}  // namespace bookstore::telemetry
