#pragma once

#include <filesystem>
#include <string>

#include "cli/recovery/backup_folder.h"

namespace bookstore::cli {

struct BackupOptions {
  std::filesystem::path folder;
  std::filesystem::path state;
  std::string database;      // if empty, the database of the state folder
  bool verify_only = false;  // check an existing backup
  bool quick = false;        // verify by reading the archive, without loading it into a database
};

// Writes and verifies a backup, or only verifies one, and prints the result. The folder appears
// only once the backup is complete, verified and durable. Returns AlreadyExists if it is not empty.
absl::StatusOr<BackupManifest> run_backup(const BackupOptions& options,
                                          const BackupContext& context);

}  // namespace bookstore::cli
