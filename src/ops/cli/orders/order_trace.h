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

// A period in which an operator had forced a circuit breaker open (an override), which blocks its
// calls. `logs --why` shows these when it explains an order. Times are log timestamps (RFC 3339),
// and both bounds are inclusive.
struct OverridePeriod {
  std::string peer, traffic_class;  // called service and kind of call, e.g. payment, execution
  std::string from;
  std::string until;  // empty if the override is still active

  bool overlaps(const std::string& begin, const std::string& end) const {
    return from <= end && (until.empty() || begin <= until);
  }
};

// Extracts the periods from the log lines about overrides. Every process logs each change at a
// slightly different time; these duplicates are merged.
std::vector<OverridePeriod> find_override_periods(std::vector<LogLine> lines);

// Removes the lines that result from an override, which would make a healthy service appear
// unavailable.
std::vector<LogLine> remove_override_lines(std::vector<LogLine> lines,
                                           const std::vector<OverridePeriod>& periods);

// Returns e.g. "payment/execution, from 06:36:02 to 06:36:07" or "…, since 06:36:02".
std::string to_text(const OverridePeriod& period);

}  // namespace bookstore::cli
