#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "cli/recovery/backup_folder.h"
#include "cli/recovery/recovery_target.h"
#include "platform/backup/repository.h"
#include "platform/backup/saved_files.h"

namespace bookstore::cli {

struct RecoveryRequest {
  platform::RepositoryOptions repository;
  RecoveryTarget target;
  bool take_over = false;  // fail if the original still archives
};

struct RecoveredShop {
  std::string url;           // of the shop's database, for its owner
  base::WallMs time_ms = 0;  // of the last recovered commit
  platform::SavedFiles files;
};

// Recovers a continuous backup as the embedded database of the new folder `scratch`, calls `work`
// and stops the server. Prints its progress, blocks, and never writes to the repository. Returns
// DataLoss if the repository is damaged or the target was not reached, and Cancelled on a stop
// signal. After an error the caller must delete `scratch`, which may contain the passphrase.
absl::Status with_recovered_shop(const RecoveryRequest& request, const platform::StateDir& scratch,
                                 const BackupContext& context,
                                 const std::function<absl::Status(RecoveredShop)>& work);

// Returns true if `files` belong to a shop that the Debian package ran.
bool is_packaged_shop(const platform::SavedFiles& files);

// Returns the options with which `up` runs a drill of such a shop with its provider and its shop
// settings. `folder` has the installed `files`.
platform::SettingChanges packaged_shop_options(const platform::SavedFiles& files,
                                               const std::filesystem::path& folder);

}  // namespace bookstore::cli
