#pragma once

#include <string>
#include <vector>

namespace bookstore::configuration {

// Returns the names of the BOOKSTORE_* variables in `environment`, which has the form of
// environ(7), that no program, script or test of the project reads and that Kubernetes has not
// injected. The options of all services count as known, because services often share an
// environment.
std::vector<std::string> unknown_variables(const char* const* environment);

}  // namespace bookstore::configuration
