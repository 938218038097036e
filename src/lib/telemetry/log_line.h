#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "telemetry/log.h"

// Internal interface between log.cc and throttle.cc. All functions are thread-safe.
namespace bookstore::telemetry {

// Returns true if `level` is at or above the minimum log level.
bool should_log(Level level);
// Formats the part of a line after time, level and service, such as "event=pool_exhausted
// waiting=3".
std::string format_event(std::string_view event, std::initializer_list<Field> fields);
// Writes a line whose `text` was produced by format_event().
void write_event(Level level, const std::string& text);
// Discards all throttling state, so that lines suppressed in one test do not affect the next.
void reset_throttling();

}  // namespace bookstore::telemetry
