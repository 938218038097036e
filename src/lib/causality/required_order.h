#pragma once

#include <string>
#include <vector>

#include "causality/history.h"

namespace bookstore::causality {

// Checks one order's events against the required happens-before relations (docs/protocol.md V1).
// Returns one message per violation, or an empty vector if there is none. `events` must be
// complete, because missing events cause false results.
std::vector<std::string> find_order_violations(const std::vector<Event>& events);

}  // namespace bookstore::causality
