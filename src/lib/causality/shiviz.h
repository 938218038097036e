#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "causality/timeline.h"

namespace bookstore::causality {

// Writer and validator for the log format of ShiViz (https://github.com/DistributedClocks/shiviz),
// which draws an order's events as a space-time diagram. Line 1 is the regular expression for an
// event and line 2 the one for the delimiter between executions (one timeline each). Each event
// then takes two lines.
inline constexpr std::string_view kShivizParser = R"((?<host>\S*) (?<clock>{.*})\n(?<event>.*))";
inline constexpr std::string_view kShivizDelimiter = "=== (?<trace>.*) ===";
// Pseudo host whose only event describes what is missing from an incomplete timeline.
inline constexpr std::string_view kShivizCommentHost = "comment";

// Returns the first two lines of a log.
std::string shiviz_header();
// Returns one execution, including its delimiter. `label` must be unique within the log.
std::string shiviz_execution(std::string_view label, const Timeline& timeline);

struct ShivizExecution {
  std::string label;          // Empty if the log has no delimiters.
  std::vector<Event> events;  // In file order.
  // Texts of the events of kShivizCommentHost.
  std::vector<std::string> comments;
};

struct ShivizLog {
  std::vector<ShivizExecution> executions;
  // Errors that ShiViz would report, and causal inconsistencies that it would not detect, each with
  // a line number; at most 100. Empty if the log is valid.
  std::vector<std::string> errors;
};

// Parses a log that uses kShivizParser or ShiViz's default expression, and checks that:
// - every clock is strict JSON and includes its own host;
// - each host's own counters are 1, 2, 3, …;
// - clocks refer only to hosts and events that are in the log;
// - each clock covers the clocks of the events that it refers to;
// - execution labels are unique.
ShivizLog read_shiviz(std::string_view text);

}  // namespace bookstore::causality
