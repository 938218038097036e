#pragma once

#include <string>

namespace bookstore::process {

// Of the build: "0.1.0 (80b2caa)"; without the commit where it was not built from a repository.
std::string version();

}  // namespace bookstore::process
