#pragma once

#include <unistd.h>

#include <filesystem>
#include <string>
#include <utility>

namespace bookstore::platform {

// Owns a file descriptor and closes it on destruction. Move-only. Not thread-safe.
class Fd {
 public:
  Fd() = default;
  explicit Fd(int fd) : fd_(fd) {}
  Fd(Fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Fd& operator=(Fd&& other) noexcept {
    if (this != &other) {
      close();
      fd_ = std::exchange(other.fd_, -1);
    }
    return *this;
  }
  ~Fd() { close(); }

  int get() const { return fd_; }
  bool open() const { return fd_ >= 0; }
  // Returns a path to the open file that does not depend on the permissions of its ancestors.
  std::filesystem::path path() const { return "/proc/self/fd/" + std::to_string(fd_); }
  void close() {
    if (fd_ >= 0) ::close(std::exchange(fd_, -1));
  }

 private:
  int fd_ = -1;
};

}  // namespace bookstore::platform
