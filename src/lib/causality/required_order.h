#pragma once

#include <string>
#include <vector>

#include "causality/history.h"

namespace bookstore::causality {

// The partial order that every order's events must have (docs/protocol.md V1). Each sentence that
// comes back names a pair that breaks it; empty: all hold. Of a history with missing events nothing
// can be said: give complete ones.
std::vector<std::string> broken_order(const std::vector<Event>& events);

}  // namespace bookstore::causality
