#pragma once

#include <string>
#include <vector>

#include "causality/history.h"

namespace bookstore::cli {

// A space-time diagram for a terminal: a column a host, a row an event, time downwards; an arrow on
// the row of a receive comes from the host whose message it was. `events` are causally sorted.
std::string draw_space_time(const std::vector<causality::Event>& events, bool coloured);

}  // namespace bookstore::cli
