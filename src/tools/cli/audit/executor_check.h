#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "cli/audit/audit.h"

namespace bookstore::cli {

// Finds the leader through `members` (HOST:PORT or a DNS name), and returns whether checkout is
// closed and which of `orders` the leader's log lacks. Waits a few seconds for an election.
ExecutorFindings check_executor(std::vector<std::string> members,
                                const std::set<std::string>& orders, const base::Clock& clock,
                                base::Random& random);

}  // namespace bookstore::cli
