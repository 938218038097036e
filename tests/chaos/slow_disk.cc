// LD_PRELOAD library for the slow-disk fault. Delays every fdatasync() of a process by 150 ms while
// the file STATE/NAME.slow exists.
#include <dlfcn.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

extern "C" int fdatasync(int file) {
  static const auto sync = reinterpret_cast<int (*)(int)>(dlsym(RTLD_NEXT, "fdatasync"));
  static const char* const data = std::getenv("BOOKSTORE_DATA");
  static const std::string marker = data != nullptr ? std::string(data) + ".slow" : "";
  constexpr useconds_t kDelayUs = 150'000;
  if (!marker.empty() && access(marker.c_str(), F_OK) == 0) usleep(kDelayUs);
  return sync(file);
}
