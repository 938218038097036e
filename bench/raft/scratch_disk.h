#pragma once

#include <memory>
#include <string>

#include "order_executor/storage/posix_disk.h"

namespace bookstore::bench {

// A folder of its own below `parent` that goes with this value.
class ScratchDisk {
 public:
  static absl::StatusOr<ScratchDisk> make(const std::string& parent);
  ScratchDisk(ScratchDisk&& other) noexcept;
  ScratchDisk& operator=(ScratchDisk&&) = delete;
  ~ScratchDisk();

  order_executor::Disk& disk() { return *disk_; }
  // What was read or written has to come from the disk again.
  absl::Status forget_cached_pages();

 private:
  ScratchDisk(std::string path, std::unique_ptr<order_executor::PosixDisk> disk)
      : path_(std::move(path)), disk_(std::move(disk)) {}

  std::string path_;  // empty: moved away
  std::unique_ptr<order_executor::PosixDisk> disk_;
};

// Another disk whose syncs are left out, to make a large log quickly.
class UnsyncedDisk final : public order_executor::Disk {
 public:
  explicit UnsyncedDisk(order_executor::Disk& disk) : disk_(disk) {}
  absl::StatusOr<std::vector<std::string>> list() override { return disk_.list(); }
  absl::StatusOr<std::unique_ptr<order_executor::DiskFile>> create(
      const std::string& name) override;
  absl::StatusOr<std::unique_ptr<order_executor::DiskFile>> open(const std::string& name) override;
  absl::Status rename(const std::string& from, const std::string& to) override {
    return disk_.rename(from, to);
  }
  absl::Status remove(const std::string& name) override { return disk_.remove(name); }
  absl::Status sync_directory() override { return absl::OkStatus(); }

 private:
  order_executor::Disk& disk_;
};

}  // namespace bookstore::bench
