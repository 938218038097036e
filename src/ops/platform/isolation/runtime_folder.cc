#include "platform/isolation/runtime_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "base/file.h"

namespace bookstore::platform {

std::filesystem::path RuntimeFolder::path_for(const StateDir& state) {
  const std::filesystem::path root = geteuid() == 0 && access("/run", W_OK) == 0 ? "/run" : "/tmp";
  return root / ("bookstore-" + state.short_name() + "-services");
}

absl::StatusOr<std::unique_ptr<RuntimeFolder>> RuntimeFolder::create(const StateDir& state) {
  const std::filesystem::path path = path_for(state);
  if (struct stat status{}; lstat(path.c_str(), &status) == 0) {
    if (status.st_uid != geteuid())
      return absl::PermissionDeniedError(path.string() + " is owned by another user; remove it");
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
  if (mkdir(path.c_str(), 0700) != 0) return base::file_error("cannot create", path);
  // systemd-tmpfiles does not delete old files in a locked folder.
  Fd lock(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  flock(lock.get(), LOCK_SH | LOCK_NB);
  return std::unique_ptr<RuntimeFolder>(new RuntimeFolder(path, std::move(lock)));
}

RuntimeFolder::~RuntimeFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace bookstore::platform
