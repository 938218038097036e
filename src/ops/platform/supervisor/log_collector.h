#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "base/clock.h"
#include "platform/os/fd.h"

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

// Default size at which a log file is rotated.
inline constexpr uint64_t kLogFileBytesMax = 8 * 1024 * 1024;
// Longer lines are split, which bounds the memory used for a service's output.
inline constexpr size_t kLogLineBytesMax = 16 * 1024;

// An append-only file that is renamed to NAME.1, replacing the previous one, before it would exceed
// `bytes_max`. Write errors are ignored, so a full disk loses lines but does not stop the platform.
// Not thread-safe.
class RotatingFile {
 public:
  RotatingFile(std::filesystem::path path, uint64_t bytes_max);
  void append(std::string_view text);

 private:
  void reopen();

  std::filesystem::path path_;
  uint64_t bytes_max_ = 0;
  uint64_t size_ = 0;
  Fd file_;
};

// Collects the output of supervised services. Writes each line to FOLDER/<service>.log and,
// prefixed with the service name, to FOLDER/platform.log and optionally the terminal. Only flush()
// and the destructor wait for the writes, and only briefly, so a blocked destination loses lines
// but does not stop supervision. Thread-safe.
class LogCollector {
 public:
  explicit LogCollector(std::filesystem::path folder, uint64_t file_bytes_max = kLogFileBytesMax);

  // Appends raw output of a service. An incomplete line is buffered until its newline arrives.
  void append(const std::string& service, std::string_view bytes);
  // Writes a supervisor message to the service's log. It does not affect last_line().
  void note(const std::string& service, std::string_view line);
  // Also writes subsequent lines to `fd`, which must stay open. Call it at most once.
  void echo_to(int fd, bool coloured);
  // Waits until the lines so far are in the files, for at most kLogFlushTimeoutMs.
  void flush() { files_.flush(); }
  // Returns the service's latest non-empty line, even if incomplete, or "" if there is none.
  std::string last_line(const std::string& service) const;
  // Returns the line that best explains why `service` exited: the latest one that is not routine
  // (as the messages of a shutdown are), or "" if there is none. Call it after each exit; it
  // forgets the line, so that it is not attributed to the next run.
  std::string take_failure_line(const std::string& service);

 private:
  struct Service {
    std::string partial;  // incomplete last line
    std::string last_line;
    std::string last_error_line;
  };
  void record_line(const std::string& name, Service& service, std::string_view line);
  void write_line(const std::string& name, const std::string& line);

  BackgroundWriter files_;
  mutable std::mutex mutex_;  // guards everything below
  std::map<std::string, Service> services_;
  std::optional<BackgroundWriter> terminal_;
};

}  // namespace bookstore::platform
