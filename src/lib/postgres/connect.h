#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"

extern "C" {
struct pg_conn;
}

namespace bookstore::postgres {

// `conninfo` names several servers: a primary and its standbys.
bool names_several_servers(const std::string& conninfo);

// A new session, owned by the caller, with the server that takes writes now. All that `conninfo`
// names are asked at once: a machine that is gone answers nothing at all, and whoever waited for it
// would never reach the next. Of two that take writes the one with the newer history is right: the
// other is a former primary that came back, and sells what is sold already. It is refused for as
// long as this process lives, also while the newer one is away.
absl::StatusOr<pg_conn*> connect_to_primary(const std::string& conninfo, const base::Clock& clock,
                                            base::Deadline deadline);

// One line of libpq's own text (several lines, no password in it).
std::string one_line(const char* message);
std::string connection_message(const pg_conn* connection);

}  // namespace bookstore::postgres
