#pragma once

namespace bookstore::cli {

// Parses the command line of `./bookstore`, runs one command and returns its exit code.
int run(int argc, const char* const* argv);

}  // namespace bookstore::cli
