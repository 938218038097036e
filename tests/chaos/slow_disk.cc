// LD_PRELOAD library for slow disks. Delays every sync of an executor or of PostgreSQL by the
// number of milliseconds in the file STATE/NAME.slow, while that exists. Syncs stall for as long
// as the number is negative.
#include <sys/syscall.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

namespace {

int sync_after_delay(long system_call, int file) {
  const char* const data = std::getenv("BOOKSTORE_DATA");
  std::error_code ignored;
  // PostgreSQL runs in STATE/postgres/data.
  std::filesystem::path folder =
      data != nullptr ? data : std::filesystem::current_path(ignored).parent_path();
  folder += ".slow";
  const auto read_delay_ms = [&folder] {
    int value = 0;
    std::ifstream(folder) >> value;
    return value;
  };
  int delay_ms = 0;
  while ((delay_ms = read_delay_ms()) < 0)
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  std::this_thread::sleep_for(std::chrono::milliseconds(delay_ms));
  return static_cast<int>(syscall(system_call, file));
}

}  // namespace

// The build hides symbols by default, and a hidden function would not replace that of libc.
extern "C" [[gnu::visibility("default")]] int fdatasync(int file) {
  return sync_after_delay(SYS_fdatasync, file);
}

extern "C" [[gnu::visibility("default")]] int fsync(int file) {
  return sync_after_delay(SYS_fsync, file);
}
