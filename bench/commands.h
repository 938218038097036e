#pragma once

namespace bookstore::bench {

// Entry point of the bookstore_bench binary, which implements `./bookstore bench` and `./bookstore
// generate-catalogue`. Parses the command line, runs the subcommand and returns its exit code.
int run(int argc, const char* const* argv);

}  // namespace bookstore::bench
