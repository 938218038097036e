#include "telemetry/throttle.h"

#include <mutex>

#include "telemetry/log_line.h"

namespace bookstore::telemetry {
namespace {

struct Shared {
  std::mutex mutex;  // Guards `table`. Not held while a line is written.
  ThrottleTable table;
};

// The state is never destroyed, because threads may log during static destruction.
Shared& shared() {
  static Shared& instance = *new Shared;
  return instance;
}

std::string with_more(std::string text, uint64_t more) {
  if (more > 0) text += " suppressed=" + std::to_string(more);
  return text;
}

}  // namespace

ThrottleTable::Span& ThrottleTable::span_of(const std::string& id, base::SteadyMs now_ms) {
  if (const auto found = spans_.find(id); found != spans_.end()) return found->second;
  if (spans_.size() >= spans_max_) {
    std::erase_if(spans_, [now_ms](const auto& entry) {
      return entry.second.ends_ms <= now_ms && entry.second.swallowed == 0;
    });
  }
  return spans_[spans_.size() < spans_max_ ? id : ""];
}

std::optional<uint64_t> ThrottleTable::offer(const std::string& id, base::DurationMs every_ms,
                                             int lines, const Line& line, base::SteadyMs now_ms) {
  Span& span = span_of(id, now_ms);
  if (span.written == 0 || span.ends_ms <= now_ms) {
    const uint64_t more = span.swallowed;
    span = {.ends_ms = now_ms + every_ms, .every_ms = every_ms, .written = 1, .last = {}};
    return more;
  }
  if (span.written < lines) {
    ++span.written;
    return 0;
  }
  ++span.swallowed;
  span.last = line;
  return std::nullopt;
}

std::vector<ThrottleTable::Due> ThrottleTable::take_due(Spans spans, base::SteadyMs now_ms) {
  std::vector<Due> due;
  for (auto entry = spans_.begin(); entry != spans_.end();) {
    Span& span = entry->second;
    if (spans == Spans::kOver && span.ends_ms > now_ms) {
      ++entry;
    } else if (span.swallowed == 0) {
      entry = spans_.erase(entry);
    } else {
      due.push_back({std::move(span.last), span.swallowed - 1});
      // The flushed line counts as the first line of the next window.
      span = {
          .ends_ms = now_ms + span.every_ms, .every_ms = span.every_ms, .written = 1, .last = {}};
      ++entry;
    }
  }
  return due;
}

Throttle::Throttle(std::string_view event, std::string_view key, base::DurationMs every_ms,
                   int lines)
    : event_(event),
      id_(std::string(event) + " " + std::string(key)),
      every_ms_(every_ms),
      lines_(lines) {}

void Throttle::log(Level level, std::initializer_list<Field> fields) const {
  if (!worth_a_line(level)) return;
  const ThrottleTable::Line line{level, format_event(event_, fields)};
  std::optional<uint64_t> more;
  {
    const std::lock_guard lock(shared().mutex);
    more = shared().table.offer(id_, every_ms_, lines_, line, base::SystemClock().steady_ms());
  }
  if (more) write_event(level, with_more(line.text, *more));
}

void flush_throttled(Spans spans) {
  std::vector<ThrottleTable::Due> due;
  {
    const std::lock_guard lock(shared().mutex);
    due = shared().table.take_due(spans, base::SystemClock().steady_ms());
  }
  for (const auto& [line, more] : due) write_event(line.level, with_more(line.text, more));
}

void forget_throttled() {
  const std::lock_guard lock(shared().mutex);
  shared().table = ThrottleTable();
}

}  // namespace bookstore::telemetry
