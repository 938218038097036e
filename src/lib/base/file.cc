#include "base/file.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <system_error>

#include "absl/cleanup/cleanup.h"

namespace bookstore::base {
namespace {

// Creates a file with an unused name next to `path` and stores that name in `temporary`.
// Returns the file descriptor, or -1 with errno set.
int create_temporary_file(const std::filesystem::path& path, mode_t mode, std::string& temporary) {
  static std::atomic<uint64_t> counter = 0;
  for (;;) {
    temporary =
        path.string() + "." + std::to_string(getpid()) + "." + std::to_string(++counter) + ".tmp";
    const int fd = ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    if (fd >= 0 || errno != EEXIST) return fd;
  }
}

// Returns false with errno set on failure.
bool write_fully(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return false;
    bytes.remove_prefix(static_cast<size_t>(written));
  }
  return true;
}

}  // namespace

absl::Status sync_parent_directory(const std::filesystem::path& path) {
  const std::filesystem::path directory = path.has_parent_path() ? path.parent_path() : ".";
  const int fd = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return file_error("cannot sync", directory);
  const absl::Cleanup close_directory = [fd] { ::close(fd); };
  // EINVAL means that the file system does not support syncing directories.
  if (::fsync(fd) != 0 && errno != EINVAL) return file_error("cannot sync", directory);
  return absl::OkStatus();
}

absl::Status rename_durably(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (::rename(from.c_str(), to.c_str()) != 0)
    return file_error("cannot rename " + from.string() + " to", to);
  return sync_parent_directory(to);
}

absl::Status file_error(std::string_view action, const std::filesystem::path& path) {
  const int error = errno;
  const std::string message =
      std::string(action) + " " + path.string() + ": " + std::generic_category().message(error);
  if (error == ENOENT) return absl::NotFoundError(message);
  if (error == EEXIST) return absl::AlreadyExistsError(message);
  if (error == ENOSPC || error == EDQUOT) return absl::ResourceExhaustedError(message);
  if (error == EACCES || error == EPERM || error == EROFS)
    return absl::PermissionDeniedError(message);
  return absl::UnavailableError(message);
}

absl::StatusOr<std::string> read_file(const std::filesystem::path& path, size_t max_bytes) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return file_error("cannot read", path);
  const absl::Cleanup close_file = [fd] { ::close(fd); };
  std::string contents;
  char buffer[16 * 1024];
  for (;;) {
    const ssize_t size = ::read(fd, buffer, sizeof buffer);
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return file_error("cannot read", path);
    if (size == 0) return contents;
    if (static_cast<size_t>(size) > max_bytes - contents.size()) {
      return absl::InvalidArgumentError("cannot read " + path.string() + ": larger than " +
                                        std::to_string(max_bytes) + " bytes");
    }
    contents.append(buffer, static_cast<size_t>(size));
  }
}

absl::Status write_file(const std::filesystem::path& path, std::string_view contents,
                        const WriteFileOptions& options) {
  std::string temporary;
  const int fd = create_temporary_file(path, options.mode, temporary);
  if (fd < 0) return file_error("cannot write", path);
  absl::Status status;
  if (!write_fully(fd, contents) || (options.durable && ::fsync(fd) != 0))
    status = file_error("cannot write", path);
  if (::close(fd) != 0) status.Update(file_error("cannot write", path));
  if (status.ok()) {
    // Unlike rename(), link() fails if the destination exists.
    const int result = options.overwrite ? ::rename(temporary.c_str(), path.c_str())
                                         : ::link(temporary.c_str(), path.c_str());
    if (result != 0) status = file_error("cannot write", path);
  }
  if (!status.ok() || !options.overwrite) ::unlink(temporary.c_str());
  // The concurrent writer that created the file may not have synced the directory yet.
  if (options.durable && (status.ok() || absl::IsAlreadyExists(status))) {
    if (absl::Status synced = sync_parent_directory(path); !synced.ok()) return synced;
  }
  return status;
}

std::optional<uint64_t> free_space(const std::string& folder) {
  struct statvfs status {};
  if (::statvfs(folder.c_str(), &status) != 0) return std::nullopt;
  return static_cast<uint64_t>(status.f_bavail) * status.f_frsize;
}

std::string format_mebibytes(uint64_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

}  // namespace bookstore::base
