#pragma once

#include <map>
#include <string>
#include <string_view>

#include "cli/orders/order_trace.h"

namespace bookstore::cli {

// Pure functions that turn log lines and timeline events into plain descriptions for `logs --why`,
// which explains the outcome of one order.
//
// Returns the service name for a vector clock host by removing the suffix that starts with '.' or
// '#', and the "-1" of the first executor or orchestrator: "executor-1.3" → "executor" and
// "orchestrator-1#2" → "orchestrator". "orchestrator-2" and "fraud-1" are unchanged.
std::string service_of(const std::string& host);

// Describes a log line for an operator. An unknown event is described by its name and fields, so a
// new event needs no entry here.
std::string describe(const LogLine& line);
// Describes a timeline event. Returns "" for an event that is omitted from the trace.
std::string describe(const ClockEvent& event);

// Returns true if the event is a call that failed or was blocked by a circuit breaker.
bool is_failed_call(const ClockEvent& event);
// Returns true if the log event can affect every order in flight, e.g. a database outage.
bool is_platform_event(std::string_view event);

// Returns the message templates of describe() by log event name; "{name}" stands for a field. Tests
// compare them with the log statements.
std::map<std::string, std::string> log_message_templates();

}  // namespace bookstore::cli
