#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "json/json.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {

// Hint appended to a message about an unresponsive process.
inline constexpr char kHungProcessHint[] = "the supervisor restarts a service that hangs for 60 s";

// The code of a /readyz warning that is expected on a private network. `status` shows it, but it
// does not make the platform unhealthy.
inline constexpr char kNoClientAddressCode[] = "no_client_address";

// The health of one process: its /readyz body, or the error of the request or of its gRPC health
// check. DEADLINE_EXCEEDED means that it hangs.
struct ProcessReadiness {
  std::string name;  // such as "fraud-2" or "orchestrator 127.0.0.1:8080"
  absl::StatusOr<json::Value> readyz;
};

// Queries every orchestrator and service of a local platform in parallel. Blocks for up to 2 s.
std::vector<ProcessReadiness> query_readiness(const platform::Endpoints& endpoints,
                                              const base::Clock& clock);

// The platform is healthy only if both lists are empty.
struct ReadinessSummary {
  std::vector<std::string> issues;       // one message per failed check
  std::vector<std::string> not_checked;  // checks that could not run, each with the cause
};

// Describes the results for `cluster status` and `cluster why`. Services that fail a check for the
// same reason share one message. Performs no I/O.
ReadinessSummary summarize_readiness(const std::vector<ProcessReadiness>& processes);

// Returns an error if an orchestrator's public listener does not serve requests within 1 s, which
// /readyz on its metrics listener does not show.
absl::Status check_public_listener(const platform::Endpoints& endpoints, int instance,
                                   const base::Clock& clock);

}  // namespace bookstore::cli
