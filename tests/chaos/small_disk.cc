#include "tests/chaos/small_disk.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <vector>

#include "absl/strings/str_cat.h"
#include "platform/os/fd.h"

namespace bookstore::chaos {

absl::StatusOr<std::unique_ptr<SmallDisk>> SmallDisk::mount(const std::filesystem::path& folder) {
  std::error_code failure;
  std::filesystem::create_directories(folder, failure);
  if (!failure && ::mount("bookstore-chaos", folder.c_str(), "tmpfs", MS_NOSUID | MS_NODEV,
                          "size=160m,mode=0700") == 0) {
    return std::unique_ptr<SmallDisk>(new SmallDisk(folder));
  }
  return absl::PermissionDeniedError(
      absl::StrCat("cannot mount a tmpfs (", strerror(errno), "); mounting requires root"));
}

SmallDisk::~SmallDisk() {
  umount2(folder_.c_str(), MNT_DETACH);
}

absl::Status SmallDisk::fill() {
  const platform::Fd file(open(filler().c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600));
  const std::vector<char> zeros(1 << 20);
  // Halves the write size repeatedly, because tmpfs allocates whole pages.
  for (size_t piece = zeros.size(); file.open() && piece > 0; piece /= 2) {
    while (write(file.get(), zeros.data(), piece) > 0) {
    }
  }
  if (file.open() && errno == ENOSPC) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrCat("cannot fill ", filler().string(), ": ", strerror(errno)));
}

void SmallDisk::free_space() {
  std::error_code ignored;
  std::filesystem::remove(filler(), ignored);
}

}  // namespace bookstore::chaos
