#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"

// What a pgBackRest repository contains, and how far it can be recovered. Pure functions.
namespace bookstore::platform {

// PostgreSQL's default, and the only size that continuous backup supports.
inline constexpr uint64_t kWalSegmentBytes = uint64_t{16} << 20;
// With less free space than this, the server keeps only a few segments of WAL.
inline constexpr uint64_t kLowDiskMib = 1024;

inline constexpr size_t kPgBackRestOutputBytesMax = size_t{32} << 20;

// Returns the cause in pgBackRest's error output as one line of ASCII.
std::string summarise_pgbackrest_error(std::string_view output);

struct WalSegment {
  uint32_t timeline = 0;
  uint64_t number = 0;  // its first LSN divided by kWalSegmentBytes
};
// Parses 24 hex digits, optionally followed by "-CHECKSUM". Returns nullopt for other files.
std::optional<WalSegment> parse_wal_segment(std::string_view name);

struct BaseBackup {
  std::string label;
  base::WallMs started_ms = 0, finished_ms = 0;  // whole seconds
  WalSegment first, last;                        // the WAL that makes it consistent
  uint64_t database_bytes = 0, stored_bytes = 0;
};

struct RepositoryInfo {
  std::string system_id;  // of the database, in decimal
  int postgres_version = 0;
  std::string archive_id;           // the folder of the WAL
  std::vector<BaseBackup> backups;  // oldest first; may be empty
};
// Parses the output of `info --output=json`. Returns the errors of Repository::info().
absl::StatusOr<RepositoryInfo> parse_repository_info(std::string_view text);

struct WalFile {
  std::string name;
  base::WallMs stored_ms = 0;  // when it reached the repository
  uint64_t bytes = 0;          // 0 for a folder
};
// Parses the output of `repo-ls --output=json`. Omits empty and unfinished files.
absl::StatusOr<std::vector<WalFile>> parse_repository_listing(std::string_view text);

// The WAL that follows a base backup on its timeline.
struct WalChain {
  uint64_t end = 0;              // number of the first missing segment
  uint64_t newest = 0;           // number of the newest segment
  base::WallMs stored_ms = 0;    // of the segment before `end`; no recoverable commit is later
  bool consistent = false;       // the backup can be restored
  uint32_t newest_timeline = 0;  // in the whole repository

  bool has_gap() const { return newest > end; }
};
WalChain follow_wal(const BaseBackup& backup, const std::vector<WalFile>& files);

// One inspection of a repository and of the server that archives to it.
struct BackupObservation {
  std::optional<WalSegment> archived;  // the server's last success, read before the repository
  std::optional<BaseBackup> backup;    // the newest
  bool has_files = false;              // of that backup
  WalChain chain;
  WalSegment written;  // the server's position, read after the repository
  base::WallMs now_ms = 0;
};

// By segment number: a time up to which all commits are in that segment or an earlier one.
using WalTimes = std::map<uint64_t, base::WallMs>;

enum class BackupProblem {
  kNone,
  kGap,         // only a new base backup makes later commits recoverable
  kSuperseded,  // the repository has WAL that the server has not written
};
struct BackupAssessment {
  std::optional<base::WallMs> recoverable_ms;  // all commits up to this time can be restored
  BackupProblem problem = BackupProblem::kNone;
  bool base_backup_due = false;
};
BackupAssessment assess_backup(const BackupObservation& seen, const WalTimes& times,
                               base::DurationMs interval_ms);

}  // namespace bookstore::platform
