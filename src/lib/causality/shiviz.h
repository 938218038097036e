#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "causality/timeline.h"

namespace bookstore::causality {

// The log format of ShiViz (https://github.com/DistributedClocks/shiviz): line 1 the regular
// expression of an event, line 2 that of the line between executions, then two lines an event.
inline constexpr std::string_view kShivizParser = R"((?<host>\S*) (?<clock>{.*})\n(?<event>.*))";
inline constexpr std::string_view kShivizDelimiter = "=== (?<trace>.*) ===";
// Says what is missing; a host of its own, that nobody else knows.
inline constexpr std::string_view kShivizCommentHost = "comment";

// The two lines at the top of a file.
std::string shiviz_header();
// One execution, with its delimiter. `label` is unique in a file.
std::string shiviz_execution(std::string_view label, const Timeline& timeline);

struct ShivizExecution {
  std::string label;          // empty in a log without delimiters
  std::vector<Event> events;  // in the order of the file
  std::vector<std::string> comments;
};

struct ShivizLog {
  std::vector<ShivizExecution> executions;
  // What ShiViz would refuse, and what is causally impossible though ShiViz loads it: each with the
  // number of its line. Empty: the log is sound.
  std::vector<std::string> problems;
};

// Reads a log as ShiViz does, with the parser line above or ShiViz's own default, and checks it:
// every clock strict JSON with its own host, own counters 1, 2, 3, …, every named host with lines,
// no number beyond them, labels unique; and each clock covers those of the events it names.
ShivizLog read_shiviz(std::string_view text);

}  // namespace bookstore::causality
