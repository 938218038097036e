#include "bench/raft/scratch_disk.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::bench {
namespace {

using order_executor::DiskFile;

class UnsyncedFile final : public DiskFile {
 public:
  explicit UnsyncedFile(std::unique_ptr<DiskFile> file) : file_(std::move(file)) {}
  absl::Status write(uint64_t offset, std::string_view bytes) override {
    return file_->write(offset, bytes);
  }
  absl::Status sync() override { return absl::OkStatus(); }
  absl::StatusOr<std::string> read(uint64_t offset, uint64_t size) override {
    return file_->read(offset, size);
  }
  absl::StatusOr<uint64_t> size() override { return file_->size(); }
  absl::Status truncate(uint64_t size) override { return file_->truncate(size); }
  absl::Status preallocate(uint64_t size) override { return file_->preallocate(size); }

 private:
  std::unique_ptr<DiskFile> file_;
};

}  // namespace

absl::StatusOr<ScratchDisk> ScratchDisk::make(const std::string& parent) {
  std::string path = absl::StrCat(parent, "/raft-bench-XXXXXX");
  if (::mkdtemp(path.data()) == nullptr) {
    return absl::UnavailableError(absl::StrCat("cannot create a folder for the log in ", parent,
                                               ": ", std::strerror(errno), "; choose another with ",
                                               "--folder"));
  }
  auto disk = order_executor::PosixDisk::open_directory(path);
  if (!disk.ok()) {
    std::filesystem::remove_all(path);
    return disk.status();
  }
  return ScratchDisk(std::move(path), *std::move(disk));
}

ScratchDisk::ScratchDisk(ScratchDisk&& other) noexcept
    : path_(std::exchange(other.path_, {})), disk_(std::move(other.disk_)) {}

ScratchDisk::~ScratchDisk() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

absl::Status ScratchDisk::drop_page_cache() {
  ::sync();  // Dirty pages cannot be dropped.
  for (const auto& entry : std::filesystem::directory_iterator(path_)) {
    const int file = ::open(entry.path().c_str(), O_RDONLY | O_CLOEXEC);
    if (file < 0) return absl::InternalError(absl::StrCat("open ", entry.path().string()));
    const int error = ::posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
    ::close(file);
    if (error != 0) return absl::InternalError(std::strerror(error));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<DiskFile>> UnsyncedDisk::create(const std::string& name) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk_.create(name));
  return std::make_unique<UnsyncedFile>(std::move(file));
}

absl::StatusOr<std::unique_ptr<DiskFile>> UnsyncedDisk::open(const std::string& name) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto file, disk_.open(name));
  return std::make_unique<UnsyncedFile>(std::move(file));
}

}  // namespace bookstore::bench
