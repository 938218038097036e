#pragma once

#include <string>
#include <vector>

#include "causality/history.h"

namespace bookstore::cli {

// Draws the space-time diagram of `orders timeline`: one column per host, one row per event, and
// time running downwards. A receive event has an arrow from the sending host. `events` must be in
// causal order.
std::string draw_timeline_diagram(const std::vector<causality::Event>& events, bool coloured);

}  // namespace bookstore::cli
