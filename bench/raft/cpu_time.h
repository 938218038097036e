#pragma once

#include <time.h>

namespace bookstore::bench {

// Returns the CPU time of the calling thread in seconds. Unlike wall time, it excludes other load
// on the host.
inline double thread_cpu_s() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

}  // namespace bookstore::bench
