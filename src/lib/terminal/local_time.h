#pragma once

#include <optional>
#include <string>

#include "base/clock.h"

namespace bookstore::terminal {

// Parses a time on the command line, such as "2026-03-14 18:00". Seconds and a 'T' separator are
// optional. The time is local, or UTC with a trailing 'Z'. Returns nullopt for an invalid date or a
// date without a time.
std::optional<base::WallMs> parse_local_time(const std::string& text);
// Formats the time in the local zone, e.g. "2026-03-14 18:00".
std::string format_local_time(base::WallMs time_ms);

}  // namespace bookstore::terminal
