#include "rpc/grpc_logging.h"

#include <grpc/support/log.h>

#include <cstdlib>

#include "absl/synchronization/mutex.h"

namespace bookstore::rpc {

void silence_grpc_log() {
  static const bool done = [] {
    // Debian builds absl with deadlock detection enabled. On gRPC's internal locks it costs 2% of a
    // checkout's total CPU time.
    absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
    if (std::getenv("GRPC_VERBOSITY") == nullptr) gpr_set_log_function([](gpr_log_func_args*) {});
    return true;
  }();
  (void)done;
}

}  // namespace bookstore::rpc
