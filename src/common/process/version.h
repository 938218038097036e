#pragma once

#include <string>

namespace bookstore::process {

// Returns the release number, e.g. "1.0.0".
std::string release();
// Returns the CMake variable BOOKSTORE_REVISION, or else the abbreviated commit. It is empty if the
// variable was not set and the source was not a git repository.
std::string revision();
// Returns both for --version and the log, e.g. "1.0.0 (80b2caa)".
std::string version();

}  // namespace bookstore::process
