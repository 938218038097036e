#pragma once

#include <sys/types.h>

#include <filesystem>

#include "absl/status/status.h"

namespace bookstore::platform {

// Changes the owner of `path` and of everything in it. `path` itself may be a symbolic link, so
// only trusted users may be able to replace it. Links below it, symbolic or hard, are left alone,
// because the folder's previous owner may have created them.
absl::Status change_owner(const std::filesystem::path& path, uid_t uid, gid_t gid);

// Lets `group` open files in `folder` by name, without listing it. Does nothing if all users can.
absl::Status allow_search(const std::filesystem::path& folder, gid_t group);

}  // namespace bookstore::platform
