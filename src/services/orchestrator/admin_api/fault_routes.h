#pragma once

#include <memory>
#include <string>

#include "api/call.h"
#include "base/concurrency/worker_pool.h"

namespace bookstore::orchestrator {

// Adds the fault injection API that `./bookstore up --fault-injection` enables. Requests are
// forwarded to the supervisor, which owns the service processes, at `fault_server`
// ("SECRET@127.0.0.1:PORT"). If that is empty, the routes return 403 `not_for_breaking`.
//
// Returns the forwarding threads, if any, which must outlive the server. The handlers cannot own
// them: a call keeps its handler alive, so the last call would destroy its own thread.
[[nodiscard]] std::unique_ptr<base::WorkerPool> add_fault_routes(api::Routes& routes,
                                                                 const std::string& fault_server);

}  // namespace bookstore::orchestrator
