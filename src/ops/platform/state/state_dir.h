#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "platform/os/fd.h"

namespace bookstore::platform {

// Returns the path of fraud detection's key, which is in the same folder as the platform key.
inline std::filesystem::path fraud_key_beside(const std::filesystem::path& platform_key) {
  return platform_key.parent_path() / "fraud.key";
}

// Paths in the state folder, which holds all data of one platform (the processes that `./bookstore
// up` runs): database, Raft logs, service logs, keys and endpoints. Immutable.
class StateDir {
 public:
  explicit StateDir(const std::filesystem::path& path);

  // Creates the folders. Fails if they are not writable or less than 256 MiB of disk space is free.
  absl::Status create() const;

  const std::filesystem::path& path() const { return path_; }
  std::filesystem::path logs() const { return path_ / "logs"; }
  std::filesystem::path config_file() const { return path_ / "bookstore.toml"; }
  std::filesystem::path endpoints() const { return path_ / "endpoints.json"; }
  std::filesystem::path status() const { return path_ / "status.json"; }
  std::filesystem::path key_file() const { return path_ / "platform.key"; }
  std::filesystem::path fraud_key_file() const { return fraud_key_beside(key_file()); }
  std::filesystem::path admin_token_file() const { return path_ / "admin.token"; }
  std::filesystem::path certificates() const { return path_ / "certificates"; }
  std::filesystem::path lock() const { return path_ / "lock"; }
  // The embedded database, or a symbolic link to it (docs/adr/0003).
  std::filesystem::path database() const { return path_ / "postgres"; }
  // Identifies the original of this folder; see state/original_folder.h.
  std::filesystem::path location_file() const { return path_ / "location"; }
  // Exists from the first change that `restore` makes until it has succeeded.
  std::filesystem::path restore_marker() const { return path_ / "restore.incomplete"; }
  // Exists in a restore drill. `up` reads it before the database has started.
  std::filesystem::path drill_marker() const { return path_ / "drill"; }
  std::filesystem::path passphrase_file() const { return path_ / "backup.passphrase"; }
  // Returns a stable hash of the path (12 hex digits), used to name the Raft cluster and resources
  // outside the folder.
  std::string short_name() const;

 private:
  std::filesystem::path path_;
};

// An exclusive flock on a state folder, held by its supervisor. The kernel releases it when the
// process exits.
class StateLock {
 public:
  // Takes the lock without blocking. Returns AlreadyExists, with the holder's process ID, if it is
  // held.
  static absl::StatusOr<StateLock> take(const StateDir& state);

 private:
  explicit StateLock(Fd file) : file_(std::move(file)) {}
  Fd file_;
};

// Returns PermissionDenied if the folder belongs to another user, so that running_supervisor()
// cannot detect its platform.
absl::Status check_lock_readable(const StateDir& state);

// Returns the process that holds the folder's StateLock, or nullopt if no platform is running.
std::optional<pid_t> running_supervisor(const StateDir& state);

// Creates a key file (32 random bytes in hex, mode 0600) unless it exists. Used for the secret key
// that the services share and for the admin token. Returns PermissionDenied if other users can
// access an existing file.
absl::Status ensure_key_file(const std::filesystem::path& path);

}  // namespace bookstore::platform
