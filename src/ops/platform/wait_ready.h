#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/health_issue.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/supervisor/log_collector.h"
#include "platform/supervisor/signals.h"
#include "platform/supervisor/supervisor.h"
#include "terminal/console.h"

namespace bookstore::platform {

using FailingChecks = std::map<std::string, base::HealthIssue>;  // by the name of the check

// Reads /readyz on a loopback port. The result is empty if the service does not respond within 1 s.
FailingChecks failing_checks(uint16_t port, const base::Clock& clock);

// Returns true if /readyz returns 200, or if every check has been run and checkout is closed: by a
// breaker override, by the executors, by failing writes, by an unusable payment provider, or as
// `known_closed` states. A closed shop must still start, or it could never be reopened.
bool has_started(uint16_t port, bool known_closed, const base::Clock& clock);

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
