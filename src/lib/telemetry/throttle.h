#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "telemetry/log.h"

namespace bookstore::telemetry {

// Rate-limits a log event that can occur thousands of times per second. The first occurrence is
// logged immediately and opens a window of `window_ms`. Occurrences beyond `max_lines` in the
// window are suppressed. After the window, their count is logged with the next occurrence or, if
// flush_throttled() runs first, with the last suppressed one:
//
//   telemetry::Throttle("pool_exhausted", pool, 5'000)
//       .log(telemetry::Level::kWarning, {{"waiting", std::to_string(waiting)}});
//
//   … event=pool_exhausted waiting=1
//   … event=pool_exhausted waiting=64 suppressed=1280        (five seconds later)
//
// Every occurrence is thus either logged or counted in a `suppressed` field. The state is
// process-wide, so a Throttle can be a temporary. Thread-safe.
class Throttle {
 public:
  // Each `key` of an event, such as a peer or a method, is limited separately; it may be empty.
  // `max_lines` is the number of lines logged per window. Raise it if individual occurrences
  // matter, for example because each names an order.
  Throttle(std::string_view event, std::string_view key, base::DurationMs window_ms,
           int max_lines = 1);
  void log(Level level, std::initializer_list<Field> fields = {}) const;

 private:
  const std::string event_;
  const std::string id_;  // Event name and key.
  const base::DurationMs window_ms_;
  const int max_lines_;
};

// Selects the windows that flush_throttled() flushes: those that have ended, or all.
enum class FlushScope { kExpired, kAll };
// Logs the last suppressed line of each selected window. process::Process calls this every second
// and at exit. Otherwise a count would not be logged until its event occurs again. Thread-safe.
void flush_throttled(FlushScope scope);

// The rate-limiting logic of Throttle, without clock or I/O. Memory is bounded: once there are
// `max_windows` windows, all new ids share one. Not thread-safe.
class ThrottleTable {
 public:
  struct Line {
    Level level;
    std::string text;
  };
  // A line to log now, and the number of other lines that were suppressed in its window.
  struct PendingLine {
    Line line;
    uint64_t suppressed;
  };
  explicit ThrottleTable(size_t max_windows = 256) : max_windows_(max_windows) {}

  // Records an occurrence of `id`. Returns nullopt if the line is suppressed. Otherwise the caller
  // must log it, and the result is the number of suppressed lines to report with it.
  std::optional<uint64_t> offer(const std::string& id, base::DurationMs window_ms, int max_lines,
                                const Line& line, base::SteadyMs now_ms);
  // Ends the selected windows and returns the last suppressed line of each that has one.
  std::vector<PendingLine> take_due(FlushScope scope, base::SteadyMs now_ms);

 private:
  struct Window {
    base::SteadyMs end_ms = 0;
    base::DurationMs window_ms = 0;
    int written = 0;
    uint64_t suppressed = 0;
    Line last;  // The most recent suppressed line.
  };
  Window& find_or_add_window(const std::string& id, base::SteadyMs now_ms);

  size_t max_windows_;
  std::unordered_map<std::string, Window> windows_;
};

}  // namespace bookstore::telemetry
