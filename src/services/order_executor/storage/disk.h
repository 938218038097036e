#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace bookstore::order_executor {

// An open file on a Disk. Writes survive a crash only after a successful sync(). After a failed
// sync(), the durable contents are unknown.
class DiskFile {
 public:
  virtual ~DiskFile() = default;
  // Writes all of `bytes` or returns an error. Extends the file as needed.
  virtual absl::Status write(uint64_t offset, std::string_view bytes) = 0;
  // Makes the contents and the size durable.
  virtual absl::Status sync() = 0;
  // Reads `size` bytes, or fewer at the end of the file.
  virtual absl::StatusOr<std::string> read(uint64_t offset, uint64_t size) = 0;
  virtual absl::StatusOr<uint64_t> size() = 0;
  virtual absl::Status truncate(uint64_t size) = 0;
  // Allocates space up to `size` bytes. Unwritten ranges read as zeros.
  virtual absl::Status preallocate(uint64_t size) = 0;
};

// File system interface for the executor's data directory, implemented by PosixDisk and, in tests,
// SimulatedDisk. Creating, renaming or removing a file survives a crash only after
// sync_directory(). Calls block. Errors include NotFound for a missing file and ResourceExhausted
// for a full disk.
//
// Thread-safe, provided that each file and each name is used by one thread at a time.
class Disk {
 public:
  virtual ~Disk() = default;
  virtual absl::StatusOr<std::vector<std::string>> list() = 0;
  // Creates a file, or truncates an existing one.
  virtual absl::StatusOr<std::unique_ptr<DiskFile>> create(const std::string& name) = 0;
  virtual absl::StatusOr<std::unique_ptr<DiskFile>> open(const std::string& name) = 0;
  // Hints that the whole file will be read soon. Errors are ignored.
  virtual void prefetch(const std::string& /*name*/) {}
  // Replaces `to` if it exists.
  virtual absl::Status rename(const std::string& from, const std::string& to) = 0;
  virtual absl::Status remove(const std::string& name) = 0;
  virtual absl::Status sync_directory() = 0;

  struct Space {
    uint64_t free_bytes = UINT64_MAX;  // UINT64_MAX if unknown.
    std::string folder;                // Path, for messages.
  };
  virtual Space space() const { return {}; }
};

}  // namespace bookstore::order_executor
