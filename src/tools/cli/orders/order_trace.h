#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "telemetry/log_parser.h"

namespace bookstore::cli {

using telemetry::kSupervisorNote;
using telemetry::LogLine;
using telemetry::parse_log_line;

// This file builds the trace that `logs --why` prints to explain the outcome of one order.
//
// Returns true if the line may belong in the order's trace: it names this order, or it names no
// order and is a warning that can delay orders or a platform-wide event such as a database
// recovery.
bool is_relevant(const LogLine& line, std::string_view order_id);

// An event of an order's timeline, which holds the events that all services recorded for the order
// with vector clocks. The API returns them in causal order.
struct ClockEvent {
  std::string host;  // vector clock host, e.g. "executor-1.3" for one run of executor 1
  std::string text;  // event label, e.g. "prepared"
  std::string time;  // RFC 3339; empty unless the order record has a timestamp for this event
};

// One row of the trace that `logs --why` prints.
struct TraceLine {
  std::string time;  // RFC 3339; empty for most timeline events
  std::string service;
  std::string text;  // description, with the service as its implied subject
  bool warning = false;
};

// Merges an order's timeline events and log lines into one trace. Events keep their causal order
// and log lines their time order. Where possible, a line follows the event that it explains.
std::vector<TraceLine> build_trace(const std::vector<ClockEvent>& events,
                                   std::vector<LogLine> lines);

// Returns the time of day, e.g. "06:36:02", of an RFC 3339 timestamp. Does not validate `time`:
// returns up to 8 characters from offset 11, and throws std::out_of_range if `time` has fewer than
// 11.
std::string time_of_day(const std::string& time);

// Returns one message per service that was unavailable according to `lines`, listing each outage:
// "inventory, from 06:36:02 to 06:36:07".
std::vector<std::string> describe_outages(std::vector<LogLine> lines);

}  // namespace bookstore::cli
