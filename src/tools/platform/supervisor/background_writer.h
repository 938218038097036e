#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "base/clock.h"

namespace bookstore::platform {

inline constexpr size_t kQueuedLogBytesMax = 4 * 1024 * 1024;
inline constexpr base::DurationMs kLogFlushTimeoutMs = 1'000;

// Passes log lines to a destination that may block, such as a paused terminal or a stalled file
// system, on a thread of its own. Drops lines while the queue is full, and then writes their number
// in their place. Thread-safe.
class BackgroundWriter {
 public:
  // Must own what it uses, because a blocked call outlives the writer.
  using Sink = std::function<void(const std::string& service, const std::string& line)>;

  explicit BackgroundWriter(Sink sink, size_t bytes_max = kQueuedLogBytesMax);
  // Calls flush(), and abandons the remaining lines and the thread if that fails.
  ~BackgroundWriter();

  // Never waits for the sink.
  void add(const std::string& service, std::string line);
  // Waits until all lines are written. Returns false if the timeout passes first.
  bool flush(base::DurationMs timeout_ms = kLogFlushTimeoutMs);

 private:
  struct Queue;

  const std::shared_ptr<Queue> queue_;
  std::thread thread_;
};

}  // namespace bookstore::platform
