#include "platform/state/state_dir.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstdio>

#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "keys/platform_key.h"
#include "terminal/text.h"

namespace bookstore::platform {
namespace {

// Enough for a new database, its write-ahead log and some orders.
constexpr uint64_t kFreeBytesMin = 256ull * 1024 * 1024;

absl::Status make_folder(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  errno = error.value();
  if (error) return base::file_error("cannot create the folder", path);
  return absl::OkStatus();
}

std::optional<pid_t> read_pid(int fd) {
  std::array<char, 32> text{};
  const ssize_t size = pread(fd, text.data(), text.size(), 0);
  pid_t pid = 0;
  if (size <= 0 || std::from_chars(text.data(), text.data() + size, pid).ec != std::errc())
    return std::nullopt;
  return pid;
}

}  // namespace

// An inaccessible path is not canonicalised; create() reports the error.
StateDir::StateDir(const std::filesystem::path& path) {
  std::error_code error;
  const std::filesystem::path absolute = std::filesystem::absolute(path, error);
  path_ = std::filesystem::weakly_canonical(absolute, error);
  if (error) path_ = absolute;
}

absl::Status StateDir::create() const {
  BOOKSTORE_RETURN_IF_ERROR(make_folder(path_));
  BOOKSTORE_RETURN_IF_ERROR(make_folder(logs()));
  if (access(path_.c_str(), W_OK | X_OK) != 0) return base::file_error("cannot write to", path_);
  struct statvfs disk {};
  if (statvfs(path_.c_str(), &disk) != 0)
    return base::file_error("cannot read the free disk space of", path_);
  const uint64_t free_bytes = static_cast<uint64_t>(disk.f_bavail) * disk.f_frsize;
  if (free_bytes < kFreeBytesMin)
    return absl::ResourceExhaustedError(
        "the disk of " + path_.string() + " is full: " + terminal::format_bytes(free_bytes) +
        " are free and " + terminal::format_bytes(kFreeBytesMin) + " are needed");
  return absl::OkStatus();
}

std::string StateDir::short_name() const {
  base::ByteWriter hash;
  hash.u64(base::hash64(path_.string()));
  return base::to_hex(hash.bytes()).substr(0, 12);
}

absl::StatusOr<StateLock> StateLock::take(const StateDir& state) {
  // Any user who can read the file could lock it.
  Fd file(open(state.lock().c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file.open()) return base::file_error("cannot open", state.lock());
  if (flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    const std::optional<pid_t> pid = read_pid(file.get());
    return absl::AlreadyExistsError("this platform is already running (process " +
                                    (pid.has_value() ? std::to_string(*pid) : "unknown") +
                                    "); './bookstore down' stops it");
  }
  if (ftruncate(file.get(), 0) != 0 || dprintf(file.get(), "%d\n", getpid()) < 0)
    return base::file_error("cannot write", state.lock());
  return StateLock(std::move(file));
}

absl::Status check_lock_readable(const StateDir& state) {
  if (access(state.lock().c_str(), R_OK) == 0 || errno != EACCES) return absl::OkStatus();
  return absl::PermissionDeniedError("cannot read " + state.lock().string() +
                                     "; run this command as the user who started the platform");
}

std::optional<pid_t> running_supervisor(const StateDir& state) {
  const Fd file(open(state.lock().c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.open()) return std::nullopt;
  if (flock(file.get(), LOCK_SH | LOCK_NB) == 0) return std::nullopt;
  return read_pid(file.get());
}

absl::Status ensure_key_file(const std::filesystem::path& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) == 0) {
    if ((status.st_mode & 077) != 0)
      return absl::PermissionDeniedError("other users can read the key file " + path.string() +
                                         "; chmod 600 it, and replace the key if it was exposed");
    return absl::OkStatus();
  }
  return keys::create_key_file(path);
}

}  // namespace bookstore::platform
