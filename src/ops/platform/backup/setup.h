#pragma once

#include <filesystem>
#include <string>

#include "platform/backup/repository.h"
#include "platform/state/state_dir.h"
#include "terminal/console.h"

// The steps before a server archives to a repository. Errors state the remedy.
namespace bookstore::platform {

// Validates the --backup-* options of `up`. Writes nothing and does not access the repository.
absl::Status check_backup_options(const Settings& settings, const StateDir& state);

// Configures pgBackRest beside the data folder of `server`, which need not be running.
//
// On the first use of a location or passphrase, it creates the repository, or checks that the
// existing one belongs to this database; an error leaves the previous configuration in effect.
// Without backup-passphrase-file, it generates `default_passphrase`. Later calls do not access the
// repository, so they succeed during an outage and never create one on an empty mount point.
absl::StatusOr<Repository> set_up_repository(const Settings& settings, const LocalServer& server,
                                             const std::filesystem::path& default_passphrase,
                                             terminal::Console& console,
                                             const Repository::Cancelled& cancelled);

// Like Repository::info(), but returns FailedPrecondition for the repository of another database.
absl::StatusOr<RepositoryInfo> own_repository_info(const Repository& repository,
                                                   const Repository::Cancelled& cancelled);

// Returns the file that records the first use. Without it, set_up_repository() repeats that step.
std::filesystem::path first_use_record(const LocalServer& server);

}  // namespace bookstore::platform
