#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "platform/os/fd.h"
#include "platform/supervisor/background_writer.h"

namespace bookstore::platform {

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
