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

namespace bookstore::platform {

// Asks `ready` until it says yes. CANCELLED when the user wants to stop; FAILED_PRECONDITION with
// the service's error line if it exits instead; DEADLINE_EXCEEDED.
absl::Status wait_for_service(const std::string& service, const std::function<bool()>& ready,
                              const Supervisor& supervisor, const LogBook& logs, StopSignal& stop,
                              const base::Clock& clock, base::Deadline deadline);

absl::Status wait_for_postgres(const PrivatePostgres& database, const Supervisor& supervisor,
                               const LogBook& logs, StopSignal& stop, const base::Clock& clock,
                               base::Deadline deadline);

}  // namespace bookstore::platform
