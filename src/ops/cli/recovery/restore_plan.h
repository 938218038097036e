#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "cli/recovery/restore.h"
#include "crypto/secret.h"
#include "platform/backup/repository.h"
#include "platform/backup/saved_files.h"

// The steps of run_restore() and the state that they share. They block and are not thread-safe.
namespace bookstore::cli {

// The executors' data directories in a state folder that contain a log.
struct ExecutorLogs {
  std::vector<std::filesystem::path> own;
  std::vector<std::filesystem::path>
      foreign;  // of another shop, such as one that a first `up` created
  // This shop's logs that a restore of another shop moved aside, by their original path.
  std::map<std::filesystem::path, std::filesystem::path> replaced;
};

struct RestorePlan {
  const RestoreOptions& options;
  const BackupContext& context;
  const platform::StateDir state{options.state};
  // Holds the new embedded database until it is complete.
  const platform::StateDir scratch{state.path() / "restore.part"};
  const std::string timestamp = std::to_string(context.clock.wall_ms());

  // The checks set these.
  std::optional<BackupManifest> manifest;
  std::optional<platform::RepositoryOptions> repository;
  platform::SavedFiles files;        // from the repository
  platform::SettingChanges changes;  // to bookstore.toml
  bool stops_archiving = false;      // a dump replaces a database that had a repository
  DatabaseContents contents;
  bool loaded = false;                    // the external database already has the data
  std::optional<crypto::Secret> new_key;  // set if the state folder does not have the key yet
  bool had_database = false;              // the state folder had an embedded database
  bool leaves_external = false;           // the embedded database replaces an external one
  ExecutorLogs logs;

  // For the report.
  std::string overrides;
  std::string tokens;        // names of the active tokens in the restored database
  std::string retired_keys;  // comma-separated versions, from the restored audit log
  RestoreResult result{.checkout_closed = !options.new_cluster, .drill = !options.take_over};

  bool external() const { return !options.database.empty(); }
  // Identifies the backup and its target, so that a repeated restore recognises its own work.
  std::string marker() const;
};

// Returns an empty set if the folder cannot be read.
std::set<std::filesystem::path> folder_entry_names(const std::filesystem::path& folder);

// Checks the source, the key and the target. Changes nothing.
absl::Status check_restore(RestorePlan& plan);
// Makes the checks that need the database at `url`, recovered from a repository, and `plan.files`.
absl::Status check_recovered_shop(RestorePlan& plan, const std::string& url);

// Switches the state folder to the restored database, keys and options.
absl::Status install_restored_shop(const RestorePlan& plan);
// Runs a step of kPackageTakeOver on the scratch folder. An error has the script's output.
absl::Status run_package_script(const RestorePlan& plan, const char* step);

// Reads from the restored database what print_restore_result() prints after the installation.
absl::Status read_restore_result(RestorePlan& plan, postgres::Connection& connection);
void print_restore_result(const RestorePlan& plan);

}  // namespace bookstore::cli
