#pragma once

#include <memory>
#include <string>

#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// Implements Disk on a POSIX directory. Holds an exclusive flock(2), so that two executors never
// share a log.
class PosixDisk final : public Disk {
 public:
  // Opens and locks `path`. Creates it with mode 0700 if it is missing, but not its parents.
  // Returns FailedPrecondition if it is already locked.
  static absl::StatusOr<std::unique_ptr<PosixDisk>> open_directory(const std::string& path);
  ~PosixDisk() override;
  PosixDisk(const PosixDisk&) = delete;
  PosixDisk& operator=(const PosixDisk&) = delete;

  absl::StatusOr<std::vector<std::string>> list() override;
  absl::StatusOr<std::unique_ptr<DiskFile>> create(const std::string& name) override;
  absl::StatusOr<std::unique_ptr<DiskFile>> open(const std::string& name) override;
  void prefetch(const std::string& name) override;
  absl::Status rename(const std::string& from, const std::string& to) override;
  absl::Status remove(const std::string& name) override;
  absl::Status sync_directory() override;
  Space space() const override;

 private:
  PosixDisk(std::string path, int directory, int lock)
      : path_(std::move(path)), directory_(directory), lock_(lock) {}
  absl::StatusOr<std::unique_ptr<DiskFile>> open_file(const std::string& name, int flags);

  const std::string path_;
  const int directory_;  // File descriptor.
  const int lock_;       // File descriptor of the lock file.
};

// Returns the kernel's boot id, or an empty string if it is unavailable. Steady clock readings are
// comparable only within one boot.
std::string boot_id();

}  // namespace bookstore::order_executor
