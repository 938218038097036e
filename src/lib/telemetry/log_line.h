#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "telemetry/log.h"

// What log.cc and throttle.cc give each other.
namespace bookstore::telemetry {

bool worth_a_line(Level level);
// "event=pool_exhausted waiting=3": what log() writes after time, level and service.
std::string format_event(std::string_view event, std::initializer_list<Field> fields);
void write_event(Level level, const std::string& text);
// The next line of every event is the first again: what one test swallowed is not the next one's.
void forget_throttled();

}  // namespace bookstore::telemetry
