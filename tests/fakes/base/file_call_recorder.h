#pragma once

#include <cerrno>
#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::base {

// Records the fsync(), rename() and link() calls of the constructing thread while it exists.
// Include this header in exactly one source file of a test binary, and link the binary with
// "LINKER:--wrap=fsync,--wrap=rename,--wrap=link".
struct FileCallRecorder {
  FileCallRecorder() { current = this; }
  ~FileCallRecorder() { current = nullptr; }
  FileCallRecorder(const FileCallRecorder&) = delete;
  FileCallRecorder& operator=(const FileCallRecorder&) = delete;

  // In call order: "fsync file of N bytes", "fsync directory NAME", "rename to NAME" and
  // "link to NAME", where NAME is the last path component.
  std::vector<std::string> calls;
  // If not 0, fsync() fails with this errno.
  int fsync_error = 0;

  static inline thread_local FileCallRecorder* current = nullptr;
};

}  // namespace bookstore::base

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): the linker's names.
extern "C" {

int __real_fsync(int fd);
int __real_rename(const char* from, const char* to);
int __real_link(const char* from, const char* to);

int __wrap_fsync(int fd) {
  namespace fs = std::filesystem;
  auto* recorder = bookstore::base::FileCallRecorder::current;
  if (recorder == nullptr) return __real_fsync(fd);
  const fs::path path = "/proc/self/fd/" + std::to_string(fd);
  recorder->calls.push_back(
      fs::is_directory(path) ? "fsync directory " + fs::read_symlink(path).filename().string()
                             : "fsync file of " + std::to_string(fs::file_size(path)) + " bytes");
  if (recorder->fsync_error == 0) return __real_fsync(fd);
  errno = recorder->fsync_error;
  return -1;
}

int __wrap_rename(const char* from, const char* to) {
  if (auto* recorder = bookstore::base::FileCallRecorder::current)
    recorder->calls.push_back("rename to " + std::filesystem::path(to).filename().string());
  return __real_rename(from, to);
}

int __wrap_link(const char* from, const char* to) {
  if (auto* recorder = bookstore::base::FileCallRecorder::current)
    recorder->calls.push_back("link to " + std::filesystem::path(to).filename().string());
  return __real_link(from, to);
}

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
