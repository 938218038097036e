#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"

// File descriptor use of this process. The functions are thread-safe.
namespace bookstore::telemetry {

// Returns the soft limit RLIMIT_NOFILE.
int64_t descriptor_limit();
// Returns the number of open descriptors, or the limit if none is free for counting them.
int64_t open_descriptors();

// Returns true if `descriptor` is in the highest eighth of the limit, which gRPC listeners leave to
// files, outgoing connections and /readyz. The kernel assigns the lowest free number, so a new
// descriptor is in the reserve only if all others are in use.
bool is_reserved_descriptor(int descriptor);
// Returns true if no descriptor outside the reserve is free.
bool descriptors_exhausted();

// Logs `accept_failed` when a listener starts to fail and `accept_resumed` when it has recovered,
// once per episode. Not thread-safe.
class AcceptLog {
 public:
  explicit AcceptLog(std::string listen) : listen_(std::move(listen)) {}

  void failed(std::string_view error, base::SteadyMs now_ms);
  // Ends the episode unless a failure is less than a second old, because successes and failures
  // alternate at the limit.
  void accepted(base::SteadyMs now_ms);

 private:
  const std::string listen_;
  std::optional<base::SteadyMs> last_failure_ms_;  // Empty outside an episode.
};

}  // namespace bookstore::telemetry
