#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "telemetry/log_parser.h"

namespace bookstore::cli {

using telemetry::kSupervisorNote;
using telemetry::LogLine;
using telemetry::parse_log_line;

// Whether the line may be part of an order's story: it names the order, or names none and tells of
// a state that all orders of that time were in ("the database is lost", and that it is back).
bool concerns(const LogLine& line, std::string_view order_id);

// An event of an order's timeline; they come causally sorted.
struct ClockEvent {
  std::string host;  // "executor-1.3" is a life of the service "executor"
  std::string text;
  std::string time;  // where the order's row knows it; else empty
};

struct StoryLine {
  std::string time;  // events have an order, and few of them a time
  std::string who;   // the service
  std::string text;  // a sentence without its subject
  bool warning = false;
};

// The events in their order, in words. Log lines stay in the order of their times, each behind the
// event that it explains, as far as that can be told.
std::vector<StoryLine> tell_story(const std::vector<ClockEvent>& events,
                                  std::vector<LogLine> lines);

// "06:36:02" of the time of a line.
std::string time_of_day(const std::string& time);

// Who did not answer meanwhile, with each time that it was away: "inventory, from 06:36:02 to
// 06:36:07".
std::vector<std::string> who_was_away(std::vector<LogLine> lines);

}  // namespace bookstore::cli
