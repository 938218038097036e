#pragma once

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/supervisor/log_collector.h"
#include "platform/supervisor/signals.h"
#include "platform/supervisor/supervisor.h"
#include "terminal/console.h"

namespace bookstore::platform {

// Returns a message with the exit status and the error line, or "" if the service has not exited.
std::string start_failure(const ServiceView& view);

// Calls `ready` every 25 ms on the calling thread until it returns true; used at start-up to wait
// for a supervised service. Returns Cancelled on a stop signal, FailedPrecondition with the
// service's error line if it exits, or DeadlineExceeded.
absl::Status wait_for_service(const std::string& service, const std::function<bool()>& ready,
                              const Supervisor& supervisor, const LogCollector& logs,
                              StopSignal& stop, const base::Clock& clock, base::Deadline deadline);

// Waits until the embedded PostgreSQL accepts writes, and prints the progress of a recovery to
// `console` unless it is null. Each replayed WAL file extends the deadline. Returns the errors of
// wait_for_service(), and FailedPrecondition if another server is running on the same data.
absl::Status wait_for_postgres(const EmbeddedPostgres& database, const Supervisor& supervisor,
                               const LogCollector& logs, StopSignal& stop, const base::Clock& clock,
                               base::Deadline deadline, terminal::Console* console = nullptr);

}  // namespace bookstore::platform
