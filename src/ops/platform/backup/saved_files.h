#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "platform/config/settings.h"
#include "platform/state/state_dir.h"
#include "postgres/connection.h"

// The keys and settings in a continuous backup. They are one encrypted row in the server's database
// `postgres`, so each recoverable point has the files of its time (docs/adr/0119).
namespace bookstore::platform {

// Contents by relative path:
//   platform.key, fraud.key, admin.token
//   bookstore.toml, settings/OPTION/...   with `up`: its options, and the files that they name
//   etc/..., etc.permissions              with the Debian package: /etc/bookstore
using SavedFiles = std::map<std::string, std::string>;

// These read the files of a shop. They fail if a key is missing or the files exceed 32 MiB.
absl::StatusOr<SavedFiles> collect_state_files(const StateDir& state, const Settings& settings);
absl::StatusOr<SavedFiles> collect_package_files(const std::filesystem::path& folder);

// `server` is the superuser's connection to the database `postgres`.
absl::Status store_saved_files(postgres::Connection& server, const SavedFiles& files,
                               const std::string& passphrase, base::Deadline deadline);
// Returns DataLoss if the passphrase does not decrypt the files.
absl::StatusOr<SavedFiles> load_saved_files(postgres::Connection& server,
                                            const std::string& passphrase, base::Deadline deadline);

// Writes `files` to the existing state folder. In bookstore.toml, options then name the copies
// under settings/. The backup-* options, and those of missing files, are removed.
absl::Status install_saved_files(const SavedFiles& files, const StateDir& state);

}  // namespace bookstore::platform
