#pragma once

#include <memory>
#include <string>

#include "order_executor/storage/posix_disk.h"

namespace bookstore::bench {

// A Disk in a temporary folder under `parent`, for the WAL benchmarks. The destructor deletes the
// folder.
class ScratchDisk {
 public:
  static absl::StatusOr<ScratchDisk> make(const std::string& parent);
  ScratchDisk(ScratchDisk&& other) noexcept;
  ScratchDisk& operator=(ScratchDisk&&) = delete;
  ~ScratchDisk();

  order_executor::Disk& disk() { return *disk_; }
  // Evicts the folder's files from the page cache, so that the next read goes to the disk.
  absl::Status drop_page_cache();

 private:
  ScratchDisk(std::string path, std::unique_ptr<order_executor::PosixDisk> disk)
      : path_(std::move(path)), disk_(std::move(disk)) {}

  std::string path_;  // Empty after a move.
  std::unique_ptr<order_executor::PosixDisk> disk_;
};

// Wraps a Disk and skips all syncs, to write a large log quickly. The wrapped Disk must outlive it.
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
