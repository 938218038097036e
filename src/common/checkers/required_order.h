#pragma once

#include <string>
#include <vector>

#include "causality/history.h"

namespace bookstore::checkers {

// Checks that one order's events, from all services, have the required happens-before relations:
// for example, the billing check precedes the card check, every check result precedes the outcome,
// and the commit decision precedes Commit at inventory and payment (full list: docs/protocol.md
// V1). Returns one message per violation, or an empty vector if there is none. `events` must be
// complete, because missing events cause false results.
std::vector<std::string> find_order_violations(const std::vector<causality::Event>& events);

}  // namespace bookstore::checkers
