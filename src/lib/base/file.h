#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

// Whole-file reads and atomic whole-file writes. All functions block and are thread-safe.
namespace bookstore::base {

inline constexpr size_t kDefaultMaxFileBytes = size_t{256} << 20;

// Returns the contents of `path`, which may also be a pipe or a file under /proc.
// Returns INVALID_ARGUMENT if there are more than `max_bytes`, or an error of file_error().
absl::StatusOr<std::string> read_file(const std::filesystem::path& path,
                                      size_t max_bytes = kDefaultMaxFileBytes);

struct WriteFileOptions {
  // Permission bits of the new file, before the umask is applied.
  mode_t mode = 0644;
  // If false, an existing file is kept. Exactly one of several concurrent writers succeeds.
  bool overwrite = true;
  // If false, fsync is skipped and a power failure can leave an empty or outdated file. Use this
  // only for files that are regenerated at startup.
  bool durable = true;
};

// Writes `contents` to `path` atomically: a reader sees the old file or the complete new one.
// Writes a temporary file in the same directory, syncs it, renames or links it to `path`, and syncs
// the directory. A symbolic link at `path` is replaced, not followed.
// Returns ALREADY_EXISTS if the file exists and `options.overwrite` is false, or another error of
// file_error(). After an error `path` is unchanged, unless only the directory sync failed.
absl::Status write_file(const std::filesystem::path& path, std::string_view contents,
                        const WriteFileOptions& options = {});

// Makes the creation, renaming or removal of `path` durable. Returns an error of file_error().
absl::Status sync_parent_directory(const std::filesystem::path& path);

// Calls rename(2) and syncs the directory of `to`. A directory replaces only an empty directory.
absl::Status rename_durably(const std::filesystem::path& from, const std::filesystem::path& to);

// Converts the current errno to a status with the message "<action> <path>: <strerror>". The code
// is NOT_FOUND, ALREADY_EXISTS, PERMISSION_DENIED (also for a read-only file system),
// RESOURCE_EXHAUSTED (disk full or quota exceeded), or UNAVAILABLE for any other errno.
absl::Status file_error(std::string_view action, const std::filesystem::path& path);

// Returns the bytes available to unprivileged processes on the file system that contains `folder`,
// or nullopt if statvfs() fails.
std::optional<uint64_t> free_space(const std::string& folder);

// Formats a size in whole mebibytes, rounded down, such as "12 MiB".
std::string format_mebibytes(uint64_t bytes);

}  // namespace bookstore::base
