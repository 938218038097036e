#pragma once

#include <filesystem>
#include <memory>

#include "absl/status/statusor.h"

namespace bookstore::chaos {

// A 160 MiB tmpfs for disk-full tests. It is unmounted on destruction. Not thread-safe.
class SmallDisk {
 public:
  // Creates `folder` and mounts the tmpfs on it. Returns PermissionDenied if that fails; mounting
  // requires root.
  static absl::StatusOr<std::unique_ptr<SmallDisk>> mount(const std::filesystem::path& folder);
  ~SmallDisk();
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;

  // Writes a filler file until no space is left. Returns Unavailable on any other error.
  absl::Status fill();
  // Removes the filler file.
  void free_space();

 private:
  explicit SmallDisk(std::filesystem::path folder) : folder_(std::move(folder)) {}
  std::filesystem::path filler() const { return folder_ / "filler"; }

  const std::filesystem::path folder_;
};

}  // namespace bookstore::chaos
