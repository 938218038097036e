#include "bench/raft/etcd_baseline.h"

#include <cstdio>

#include "absl/strings/str_cat.h"

namespace bookstore::bench {

absl::StatusOr<CoreCost> measure_etcd_raft(const std::string& program, const CoreWorkload& workload,
                                           double seconds) {
  const std::string command = absl::StrCat("exec '", program, "' ", workload.name, " ", seconds);
  // NOLINTNEXTLINE(bugprone-command-processor): the user names the program to run.
  FILE* output = ::popen(command.c_str(), "r");
  CoreCost cost;
  // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): the count is checked.
  const bool read = output != nullptr && std::fscanf(output, "%lf %lf %lf", &cost.entries_per_s,
                                                     &cost.allocations, &cost.allocated_bytes) == 3;
  const int status = output == nullptr ? -1 : ::pclose(output);
  if (read && status == 0) return cost;
  return absl::UnavailableError(
      absl::StrCat("etcd/raft was not measured: ", command, " exited with status ", status));
}

}  // namespace bookstore::bench
