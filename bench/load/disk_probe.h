#pragma once

#include <atomic>
#include <filesystem>
#include <thread>

#include "bench/load/latency_histogram.h"

namespace bookstore::bench {

// Measures fdatasync latency on the disk of a folder while a benchmark runs. A background thread
// writes and syncs 4 KiB about every 50 ms, as a WAL would, from construction until stop(). Not
// thread-safe.
class DiskProbe {
 public:
  explicit DiskProbe(const std::filesystem::path& folder);
  ~DiskProbe();
  DiskProbe(const DiskProbe&) = delete;
  DiskProbe& operator=(const DiskProbe&) = delete;

  // Stops the thread and returns the latencies. The histogram is empty if the folder is not
  // writable.
  LatencyHistogram stop();

 private:
  void run();

  const std::filesystem::path file_;
  std::atomic<bool> stopping_{false};
  LatencyHistogram syncs_;  // Accessed only by the thread until it is joined.
  std::thread thread_;
};

}  // namespace bookstore::bench
