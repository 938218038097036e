#pragma once

#include <map>
#include <string>
#include <string_view>

#include "cli/orders/order_trace.h"

namespace bookstore::cli {

// The process whose life or work a clock's host is: "executor-1.3" → "executor", "orchestrator-1#2"
// → "orchestrator", "orchestrator-2" and "fraud-1" as they are.
std::string service_of(const std::string& host);

// What an event means, for a person who has not read the code. Anything unknown is told by its own
// name and fields, so a new event needs no entry.
std::string words_of(const LogLine& line);
// Empty: not worth telling a person.
std::string words_of(const ClockEvent& event);

// Somebody got no answer.
bool tells_of_trouble(const ClockEvent& event);
// An event that tells of the whole platform, not of one order.
bool is_state_of_platform(std::string_view event);

// Returns the message templates of words_of() by log event name; "{name}" stands for a field.
// Tests compare them with the log statements.
std::map<std::string, std::string> log_message_templates();

}  // namespace bookstore::cli
