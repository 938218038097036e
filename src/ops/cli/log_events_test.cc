// Checks that the log events that `logs --why` interprets are logged somewhere in src/.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "base/file.h"
#include "cli/orders/event_descriptions.h"

namespace bookstore::cli {
namespace {

// Returns the concatenated source files of src/, without tests.
std::string product_source_text() {
  std::string text;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(BOOKSTORE_SOURCE_DIR "/src")) {
    const std::string path = entry.path();
    if (path.ends_with(".cc") && !path.ends_with("_test.cc")) text += base::read_file(path).value();
  }
  return text;
}

// Returns every substring of `text` that lies between `open` and the next `close`.
std::vector<std::string> substrings_between(const std::string& text, const std::string& open,
                                            char close) {
  std::vector<std::string> found;
  for (size_t at = text.find(open); at != std::string::npos; at = text.find(open, at)) {
    at += open.size();
    found.push_back(text.substr(at, text.find(close, at) - at));
  }
  return found;
}

class LogEventsTest : public testing::Test {
 protected:
  // Returns true if a single log statement names `event` and all of `fields`.
  bool is_logged(const std::string& event, const std::vector<std::string>& fields = {}) const {
    const auto any_call_names = [&](const char* call, const std::vector<std::string>& names) {
      return std::ranges::any_of(substrings_between(source_, call, ';'), [&](const auto& code) {
        return std::ranges::all_of(names, [&](const std::string& name) {
          return code.find('"' + name + '"') != std::string::npos;
        });
      });
    };
    std::vector<std::string> names = fields;
    names.push_back(event);
    // OutageLog takes only the event names and adds the fields itself.
    return any_call_names("telemetry::log(", names) ||
           any_call_names("telemetry::Throttle(", names) || any_call_names("OutageLog(", {event});
  }

  const std::string source_ = product_source_text();
};

TEST_F(LogEventsTest, EveryMessageTemplateMatchesALogStatement) {
  for (const auto& [event, message] : log_message_templates()) {
    if (event == kSupervisorNote) continue;
    EXPECT_TRUE(is_logged(event, substrings_between(message, "{", '}')))
        << event << ": " << message;
  }
}

TEST_F(LogEventsTest, EveryComparedEventNameIsLogged) {
  for (const char* comparison : {"line.event == \"", "line.event != \""}) {
    for (const std::string& event : substrings_between(source_, comparison, '"'))
      EXPECT_TRUE(is_logged(event)) << event;
  }
}

TEST_F(LogEventsTest, EveryFieldThatIsReadByNameIsLogged) {
  for (const std::string& field : substrings_between(source_, "line.field(\"", '"')) {
    if (field == "suppressed") continue;  // added by Throttle
    EXPECT_NE(source_.find("{\"" + field + "\", "), std::string::npos) << field;
  }
}

TEST(LogEvents, EndOfLeadershipIsShownForEveryOrder) {
  const auto line = parse_log_line(
      "executor", "ts=2026-12-20T03:00:01.000Z level=info event=leadership_ended term=2 led_ms=90");
  ASSERT_TRUE(line.has_value());
  EXPECT_TRUE(is_relevant(*line, "ord_1"));
  EXPECT_EQ(describe(*line), "is no longer the leader, after 90 ms");
}

}  // namespace
}  // namespace bookstore::cli
