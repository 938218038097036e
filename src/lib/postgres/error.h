#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace bookstore::postgres {

// Converts a database error to an absl::Status:
// - Unique violation: ALREADY_EXISTS. Other constraint violation: FAILED_PRECONDITION.
// - Serialization failure or deadlock: ABORTED (retry the whole transaction).
// - No connection, shutdown, too many connections or read-only server: UNAVAILABLE.
// - Cancellation, statement timeout or lock timeout: DEADLINE_EXCEEDED.
// - Invalid value: INVALID_ARGUMENT. Out of disk or memory: RESOURCE_EXHAUSTED.
// - Wrong password: UNAUTHENTICATED. Missing privilege: PERMISSION_DENIED. Otherwise INTERNAL.
//
// Messages never contain row or parameter values. They consist of the server's primary message
// (omitted for data errors, which quote the value), the SQLSTATE and the constraint name. If a
// commit returns UNAVAILABLE or DEADLINE_EXCEEDED, its outcome is unknown.
absl::Status make_status(std::string_view sqlstate, std::string_view primary_message,
                         std::string_view constraint);
// Returns DEADLINE_EXCEEDED for a commit that the synchronous standby did not confirm in time. The
// commit exists on the primary but may be lost in a failover.
absl::Status not_replicated();

// Logs and counts a stored value that cannot be used, and returns DATA_LOSS with the message
// "damaged row ID: COLUMN PROBLEM". `id` may be empty. Thread-safe.
absl::Status damaged_row_error(std::string_view id, std::string_view column,
                               std::string_view problem);
// Returns the number of calls of damaged_row_error() in this process.
uint64_t damaged_row_reads();

// Returns the five-character SQLSTATE, or empty if the error did not come from the server.
std::string sqlstate(const absl::Status& status);
// Returns true if the statement failed, without effect, because the server's disk is full.
bool disk_full(const absl::Status& status);
// Returns true if the server rolled the transaction back for a reason that may be specific to its
// statements, so that a subset of them may succeed.
bool was_rolled_back(const absl::Status& status);
// Returns the name of the violated constraint, or empty if there is none.
std::string constraint(const absl::Status& status);

}  // namespace bookstore::postgres
