#pragma once

#include <filesystem>
#include <memory>

#include "absl/status/statusor.h"
#include "platform/os/fd.h"
#include "platform/state/state_dir.h"

namespace bookstore::platform {

// The folder for the services' sockets and other files that last only while the platform runs. It
// is under /run or /tmp, because the state folder's path may be too long for a socket address. The
// destructor deletes it.
class RuntimeFolder {
 public:
  // Creates an empty folder with mode 0700, replacing one that a killed platform left. Call it with
  // the state folder locked. Returns PermissionDenied if another user has created the path.
  static absl::StatusOr<std::unique_ptr<RuntimeFolder>> create(const StateDir& state);
  static std::filesystem::path path_for(const StateDir& state);
  ~RuntimeFolder();

  const std::filesystem::path& path() const { return path_; }

 private:
  RuntimeFolder(std::filesystem::path path, Fd lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  const std::filesystem::path path_;
  const Fd lock_;
};

}  // namespace bookstore::platform
