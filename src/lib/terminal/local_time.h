#pragma once

#include <optional>
#include <string>

#include "base/clock.h"

namespace bookstore::terminal {

// "2026-03-14 18:00", also with a T between and with seconds: this machine's time, or with a Z at
// the end UTC. Empty: no such moment, or a day without its hour.
std::optional<base::WallMs> read_local_time(const std::string& text);
// "2026-03-14 18:00"
std::string format_local_time(base::WallMs time_ms);

}  // namespace bookstore::terminal
