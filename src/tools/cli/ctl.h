#pragma once

namespace bookstore::cli {

// Parses the command line of bookstorectl, runs one command and returns its exit code (CtlExit).
int run_ctl(int argc, const char* const* argv);

}  // namespace bookstore::cli
