#pragma once

#include <string>

namespace bookstore::process {

// Returns the build version for --version and the log, e.g. "0.1.0 (80b2caa)". The commit is
// omitted if the source was not a git repository.
std::string version();

}  // namespace bookstore::process
