#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/backup/contents.h"

// Where the recovery of a continuous backup starts and ends (docs/adr/0120). Pure functions.
namespace bookstore::cli {

struct RecoveryTarget {
  std::optional<base::WallMs> time_ms;  // empty: the newest point
  std::string base_backup;              // a label; empty: the newest one before the time
  bool accept_wal_gap = false;          // the recovery may end before the newest WAL
};

// Parses a time such as "2026-12-26 14:05+02" or "2026-12-26T12:05:30.250Z". Returns nullopt
// without an offset, because a new machine often has another time zone than its operator.
std::optional<base::WallMs> parse_recovery_time(std::string text);

// `backups` is sorted by time. Returns an error that lists the possible choices if none fits.
absl::StatusOr<platform::BaseBackup> choose_base_backup(
    const std::vector<platform::BaseBackup>& backups, const RecoveryTarget& target);

// Returns true if a recovery that ended at the WAL position `end_lsn` replayed all of `segment`.
bool has_replayed_segment(uint64_t end_lsn, uint64_t segment);

// Returns the reason and the remedy for a failed recovery from PostgreSQL's log, or "" if unknown.
std::string explain_recovery_failure(std::string_view log);

}  // namespace bookstore::cli
