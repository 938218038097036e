#include "cli/exit_code.h"

#include <cstdio>

#include "absl/strings/cord.h"
#include "base/status.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr char kExitCodePayload[] = "bookstore/exit_code";

absl::Status with_exit_code(absl::Status status, ExitCode code) {
  status.SetPayload(kExitCodePayload, absl::Cord(std::to_string(code)));
  return status;
}

}  // namespace

absl::Status exit_error(ExitCode code, const std::string& message) {
  return with_exit_code(absl::UnknownError(message), code);
}

absl::Status mark_unavailable(const absl::Status& status) {
  const bool unavailable = absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
  return unavailable ? with_exit_code(status, kExitUnavailable) : status;
}

Outcome::Outcome(const absl::Status& status) : error(base::str(status.message())) {
  if (status.ok()) return;
  const auto code = status.GetPayload(kExitCodePayload);
  exit_code = code ? std::stoi(std::string(*code)) : kExitFailure;
}

int Outcome::report() const {
  std::fflush(stdout);  // The error must follow the output if both go to one pipe.
  if (!error.empty()) terminal::fail(error);
  return exit_code;
}

}  // namespace bookstore::cli
