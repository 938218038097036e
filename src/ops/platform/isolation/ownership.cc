#include "platform/isolation/ownership.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "base/file.h"
#include "platform/os/fd.h"

namespace bookstore::platform {
namespace {

constexpr int kFolderDepthMax = 8;  // Deeper files keep their owner.

// Works on descriptors, so that an entry cannot be replaced by a link after it has been checked.
// Returns false with errno set on failure.
bool change_owner_of(const Fd& file, uid_t uid, gid_t gid, int depth) {
  struct stat status {};
  if (!file.open()) return depth > 0 && errno == ENOENT;
  if (fstat(file.get(), &status) != 0) return false;
  const bool folder = S_ISDIR(status.st_mode);
  if (!folder && depth > 0 && (!S_ISREG(status.st_mode) || status.st_nlink > 1)) return true;
  if (fchownat(file.get(), "", uid, gid, AT_EMPTY_PATH) != 0) return false;
  if (!folder || depth == kFolderDepthMax) return true;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(file.path(), error), end; !error && entry != end;
       entry.increment(error)) {
    const Fd child(
        openat(file.get(), entry->path().filename().c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
    if (!change_owner_of(child, uid, gid, depth + 1)) return false;
  }
  errno = error.value();
  return !error;
}

}  // namespace

absl::Status change_owner(const std::filesystem::path& path, uid_t uid, gid_t gid) {
  if (change_owner_of(Fd(open(path.c_str(), O_PATH | O_CLOEXEC)), uid, gid, 0))
    return absl::OkStatus();
  return base::file_error("cannot change the owner of", path);
}

absl::Status allow_search(const std::filesystem::path& folder, gid_t group) {
  struct stat status {};
  if (stat(folder.c_str(), &status) == 0 &&
      ((status.st_mode & S_IXOTH) != 0 ||
       (chmod(folder.c_str(), (status.st_mode & S_IRWXU) | S_IXGRP) == 0 &&
        chown(folder.c_str(), static_cast<uid_t>(-1), group) == 0)))
    return absl::OkStatus();
  return base::file_error("cannot change the permissions of", folder);
}

}  // namespace bookstore::platform
