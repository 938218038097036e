// LD_PRELOAD library for the slow-disk fault. Delays every fdatasync() of a process by the number
// of milliseconds in the file STATE/NAME.slow, while that exists.
#include <dlfcn.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <string>

// The build hides symbols by default, and a hidden function would not replace that of libc.
extern "C" [[gnu::visibility("default")]] int fdatasync(int file) {
  static const auto sync = reinterpret_cast<int (*)(int)>(dlsym(RTLD_NEXT, "fdatasync"));
  static const char* const data = std::getenv("BOOKSTORE_DATA");
  static const std::string marker = data != nullptr ? std::string(data) + ".slow" : "";
  useconds_t delay_ms = 0;
  if (!marker.empty() && std::ifstream(marker) >> delay_ms) usleep(delay_ms * 1'000);
  return sync(file);
}
