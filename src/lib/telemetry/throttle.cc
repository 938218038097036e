#include "telemetry/throttle.h"

#include <mutex>

#include "telemetry/log_line.h"

namespace bookstore::telemetry {
namespace {

struct ThrottleState {
  std::mutex mutex;  // Guards `table`. Not held while a line is written.
  ThrottleTable table;
};

// The state is never destroyed, because threads may log during static destruction.
ThrottleState& throttle_state() {
  static ThrottleState& instance = *new ThrottleState;
  return instance;
}

std::string with_suppressed_count(std::string text, uint64_t suppressed) {
  if (suppressed > 0) text += " suppressed=" + std::to_string(suppressed);
  return text;
}

}  // namespace

ThrottleTable::Window& ThrottleTable::find_or_add_window(const std::string& id,
                                                         base::SteadyMs now_ms) {
  if (const auto found = windows_.find(id); found != windows_.end()) return found->second;
  if (windows_.size() >= max_windows_) {
    std::erase_if(windows_, [now_ms](const auto& entry) {
      return entry.second.end_ms <= now_ms && entry.second.suppressed == 0;
    });
  }
  return windows_[windows_.size() < max_windows_ ? id : ""];
}

std::optional<uint64_t> ThrottleTable::offer(const std::string& id, base::DurationMs window_ms,
                                             int max_lines, const Line& line,
                                             base::SteadyMs now_ms) {
  Window& window = find_or_add_window(id, now_ms);
  if (window.written == 0 || window.end_ms <= now_ms) {
    const uint64_t suppressed = window.suppressed;
    window = {.end_ms = now_ms + window_ms, .window_ms = window_ms, .written = 1, .last = {}};
    return suppressed;
  }
  if (window.written < max_lines) {
    ++window.written;
    return 0;
  }
  ++window.suppressed;
  window.last = line;
  return std::nullopt;
}

std::vector<ThrottleTable::PendingLine> ThrottleTable::take_due(FlushScope scope,
                                                                base::SteadyMs now_ms) {
  std::vector<PendingLine> due;
  for (auto entry = windows_.begin(); entry != windows_.end();) {
    Window& window = entry->second;
    if (scope == FlushScope::kExpired && window.end_ms > now_ms) {
      ++entry;
    } else if (window.suppressed == 0) {
      entry = windows_.erase(entry);
    } else {
      due.push_back({std::move(window.last), window.suppressed - 1});
      // The flushed line counts as the first line of the next window.
      window = {.end_ms = now_ms + window.window_ms,
                .window_ms = window.window_ms,
                .written = 1,
                .last = {}};
      ++entry;
    }
  }
  return due;
}

Throttle::Throttle(std::string_view event, std::string_view key, base::DurationMs window_ms,
                   int max_lines)
    : event_(event),
      id_(std::string(event) + " " + std::string(key)),
      window_ms_(window_ms),
      max_lines_(max_lines) {}

void Throttle::log(Level level, std::initializer_list<Field> fields) const {
  if (!should_log(level)) return;
  const ThrottleTable::Line line{level, format_event(event_, fields)};
  std::optional<uint64_t> suppressed;
  {
    const std::lock_guard lock(throttle_state().mutex);
    suppressed = throttle_state().table.offer(id_, window_ms_, max_lines_, line,
                                              base::SystemClock().steady_ms());
  }
  if (suppressed) write_event(level, with_suppressed_count(line.text, *suppressed));
}

void flush_throttled(FlushScope scope) {
  std::vector<ThrottleTable::PendingLine> due;
  {
    const std::lock_guard lock(throttle_state().mutex);
    due = throttle_state().table.take_due(scope, base::SystemClock().steady_ms());
  }
  for (const auto& [line, suppressed] : due)
    write_event(line.level, with_suppressed_count(line.text, suppressed));
}

void reset_throttling() {
  const std::lock_guard lock(throttle_state().mutex);
  throttle_state().table = ThrottleTable();
}

}  // namespace bookstore::telemetry
