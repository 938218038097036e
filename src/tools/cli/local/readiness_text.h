#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "json/fwd.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {

// Hint appended to a message about an unresponsive process.
inline constexpr char kHungProcessHint[] =
    "hung processes are not restarted automatically: find the pid with './bookstore status' and "
    "kill -9 it to force a restart";

// Queries /readyz of each orchestrator (HTTP API server), blocking up to 1 s for each, and returns
// one message per reason why it rejects orders or is degraded. An empty result means that all are
// healthy. Used by `cluster status` and `cluster why`, because orders can be rejected while the
// executor cluster is healthy.
std::vector<std::string> readiness_issues(const platform::Endpoints& endpoints,
                                          const base::Clock& clock);

// As above, for the /readyz body of one orchestrator. `orchestrator` is its name in the messages.
std::vector<std::string> readiness_issues(const std::string& orchestrator,
                                          const json::Value& readyz);

}  // namespace bookstore::cli
