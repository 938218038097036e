#pragma once

#include <ostream>

#include "tests/conformance/raft/runner.h"

namespace bookstore::raft_conformance {

// Prints conformance results as a table (file, commands, passed, first difference) with a total.
void print_table(const Results& results, std::ostream& out);
// Prints the same results as JSON.
void print_json(const Results& results, std::ostream& out);

}  // namespace bookstore::raft_conformance
