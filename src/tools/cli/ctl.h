#pragma once

namespace bookstore::cli {

// Parses the command line of bookstorectl, the operator's tool for a running platform, runs one
// command and returns its exit code (CtlExit in cli/orders/orders_command.h).
int run_ctl(int argc, const char* const* argv);

}  // namespace bookstore::cli
