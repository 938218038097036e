#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "json/json.h"
#include "platform/postgres/dump.h"
#include "platform/state/state_dir.h"
#include "postgres/connection.h"
#include "terminal/console.h"

// The format of a backup, and the steps that `backup` and `restore` share. A backup is a folder
// with a pg_dump archive and a manifest. It contains neither the platform key nor the Raft log.
namespace bookstore::cli {

inline constexpr char kBackupArchive[] = "database.dump";
inline constexpr char kBackupManifest[] = "manifest.json";

// A summary of a database, which is compared after each load of its archive.
struct DatabaseContents {
  int64_t tables = 0;
  int64_t schema_version = 0;             // newest migration; 0 if it is not a shop's database
  std::string cluster_id;                 // empty if there is none
  std::string key_check;                  // keys::key_check_value(); empty if there is none
  std::map<std::string, int64_t> orders;  // number of orders by state

  int64_t order_count() const;
  friend bool operator==(const DatabaseContents&, const DatabaseContents&) = default;
};

struct BackupManifest {
  std::string snapshot_time;     // RFC 3339, by the database's clock
  int64_t postgres_version = 0;  // major version of pg_dump
  std::string sha256;            // of the archive, in hexadecimal
  DatabaseContents contents;
  std::string schema_checksums;  // postgres::applied_schema_checksums(); empty if not recorded

  friend bool operator==(const BackupManifest&, const BackupManifest&) = default;
};

json::Object manifest_json(const BackupManifest& manifest);
// Returns DataLoss for a damaged manifest and FailedPrecondition for an unknown format.
absl::StatusOr<BackupManifest> parse_manifest(std::string_view text);

// What every step needs. The steps block, and return Cancelled on a stop signal.
struct BackupContext {
  terminal::Console& console;
  platform::StopSignal& stop;
  const base::SystemClock clock = {};

  // Returns the deadline of one statement, which may read or rewrite every order.
  base::Deadline deadline() const;
  // Opens a connection without the server-side timeouts and planner settings of the services.
  absl::StatusOr<std::unique_ptr<postgres::Connection>> connect(const std::string& url) const;
  // Runs `step` under a progress bar of `tables` tables.
  absl::Status with_progress(
      const std::string& description, int64_t tables,
      const std::function<absl::Status(const platform::DumpPrograms::OnTable&)>& step) const;
};

absl::StatusOr<DatabaseContents> read_contents(postgres::Connection& connection,
                                               base::Deadline deadline);

// Returns the SHA-256 of the archive in `folder`, in hexadecimal.
absl::StatusOr<std::string> archive_checksum(const std::filesystem::path& folder,
                                             platform::StopSignal& stop);

// Reads the manifest in `folder`. Returns DataLoss if the archive does not have its checksum.
absl::StatusOr<BackupManifest> open_backup(const std::filesystem::path& folder,
                                           platform::StopSignal& stop);

// Returns FailedPrecondition if the backup in `folder` was made with other schema files.
absl::Status check_backup_schema(const std::filesystem::path& folder,
                                 const BackupManifest& manifest);

using DatabaseWork = std::function<absl::Status(const std::string& url)>;

// Calls `work` with the database of a platform. If the platform is stopped, its embedded server
// runs for the duration of the call.
absl::Status with_platform_database(const platform::StateDir& state, const BackupContext& context,
                                    const DatabaseWork& work);

// Calls `work` with a temporary database under /tmp into which the backup has been loaded.
absl::Status with_backup_database(const std::filesystem::path& folder,
                                  const BackupManifest& manifest, const BackupContext& context,
                                  const DatabaseWork& work);

// Loads the backup into the empty database at `url`, in one transaction. Returns DataLoss if the
// result differs from the manifest.
absl::Status load_backup(const std::filesystem::path& folder, const BackupManifest& manifest,
                         const std::string& url, const BackupContext& context);

// Returns a message that states how many orders the backup holds, and up to which time.
std::string describe_backup(const BackupManifest& manifest);

}  // namespace bookstore::cli
