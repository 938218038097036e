#pragma once

#include <filesystem>
#include <string>

#include "cli/recovery/backup_folder.h"
#include "cli/recovery/recovery_target.h"
#include "platform/config/settings.h"

namespace bookstore::cli {

// The Debian package's script that installs a recovered shop and starts it.
inline constexpr char kPackageTakeOver[] = "/usr/lib/bookstore/take-over.sh";

struct RestoreOptions {
  // A repository or the folder of a dump. If empty, `database` has been restored by other means.
  std::filesystem::path backup;
  std::filesystem::path state;
  std::filesystem::path key;    // if empty, the state folder's platform key
  std::string database;         // external database; if empty, a new embedded one
  bool replace = false;         // the state folder's database and key may be moved aside
  bool without_key = false;     // the key is lost; `up --reset-key` must follow
  bool new_cluster = false;     // no executor of the external database still has its log
  bool take_over = false;       // otherwise the copy is a drill
  RecoveryTarget target;        // in a repository
  platform::Settings settings;  // valid options of `up`: the address, and access to the repository
};

struct RestoreResult {
  std::string orders_until;  // RFC 3339: the restored point, or else the time of the newest order
  int64_t orders = 0;
  bool checkout_closed = false;  // until `reconcile` has run
  bool drill = false;
  bool packaged = false;  // installed for the Debian package, and not in the state folder
};

// Restores a shop into the stopped platform's state folder, without starting it. An error changes
// nothing unless the complete database was being installed, or an external one was being changed.
// After such an error or a crash, `up` refuses the folder until a repeated call has succeeded.
// Never deletes an earlier database, key or setting.
absl::StatusOr<RestoreResult> run_restore(const RestoreOptions& options,
                                          const BackupContext& context);

}  // namespace bookstore::cli
