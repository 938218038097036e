#pragma once

#include <string>

#include "absl/status/status.h"

namespace bookstore::cli {

// The exit codes of every command. docs/operations.md has the same table.
enum ExitCode : int {
  kExitSuccess = 0,
  kExitFailure = 1,      // the command failed or was refused, or the shop is unhealthy
  kExitCheckFailed = 2,  // an invariant is violated, or fitted weights are not better
  kExitUnavailable = 3,  // the shop is stopped, unreachable or overloaded; retry later
  kExitNoSuchOrder = 4,
  kExitIncomplete = 5,  // no problem was found, but not every check could run
  kExitUsage = 64,      // EX_USAGE of <sysexits.h>
};

// The table above, for --help.
inline constexpr char kExitCodeHelp[] =
    "Exit codes: 0 success, 1 failed or refused, 2 check failed, 3 shop unavailable,\n"
    "4 no such order, 5 some checks could not run, 64 invalid command line.";

// Returns an error that ends the command with `code`. Any other error ends it with kExitFailure.
absl::Status exit_error(ExitCode code, const std::string& message);
// Gives Unavailable and DeadlineExceeded the code kExitUnavailable, and returns any other status
// unchanged. Use it only for calls to the shop, because a local file error is Unavailable too.
absl::Status mark_unavailable(const absl::Status& status);

// What a command returns: an exit code, or a status that the program prints if it is an error.
struct Outcome {
  Outcome(int code) : exit_code(code) {}  // NOLINT(google-explicit-constructor)
  Outcome(const absl::Status& status);    // NOLINT(google-explicit-constructor)

  // Prints the error, if any, to stderr and returns the exit code.
  int report() const;

  int exit_code = kExitSuccess;
  std::string error;
};

}  // namespace bookstore::cli
