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

// A line for what may happen a thousand times a second: the first is written at once, the others of
// the next `every_ms` are counted, and the last of them is written when that time is over, with how
// many more there were:
//
//   telemetry::Throttle("pool_exhausted", pool, 5'000)
//       .log(telemetry::Level::kWarning, {{"waiting", std::to_string(waiting)}});
//
//   … event=pool_exhausted waiting=1
//   … event=pool_exhausted waiting=64 more=1280        (five seconds later)
//
// So every event is in some line: the lines plus all their `more`. Each `key` of an event (a peer,
// a method; "" where there is one) is counted by itself. The counts are the process's, so this
// object may be made where it is needed. Where the single cases matter, because each names its
// order, allow `lines` of them instead of one. Any thread.
class Throttle {
 public:
  Throttle(std::string_view event, std::string_view key, base::DurationMs every_ms, int lines = 1);
  void log(Level level, std::initializer_list<Field> fields = {}) const;

 private:
  const std::string event_;
  const std::string id_;  // event and key
  const base::DurationMs every_ms_;
  const int lines_;
};

// Writes the last lines of the spans that are over, or of all. process::Process does it each second
// and when it ends; without it a count would wait for the next line of its event.
enum class Spans { kOver, kAll };
void flush_throttled(Spans spans);

// The rule alone, without clock and log. Bounded: at `spans_max` whatever is new shares one span.
class ThrottleTable {
 public:
  struct Line {
    Level level;
    std::string text;
  };
  struct Due {
    Line line;
    uint64_t more;
  };
  explicit ThrottleTable(size_t spans_max = 256) : spans_max_(spans_max) {}

  // Write the line now, with this many swallowed before it; nothing: it was swallowed.
  std::optional<uint64_t> offer(const std::string& id, base::DurationMs every_ms, int lines,
                                const Line& line, base::SteadyMs now_ms);
  std::vector<Due> take_due(Spans spans, base::SteadyMs now_ms);

 private:
  struct Span {
    base::SteadyMs ends_ms = 0;
    base::DurationMs every_ms = 0;
    int written = 0;
    uint64_t swallowed = 0;
    Line last;  // of those
  };
  Span& span_of(const std::string& id, base::SteadyMs now_ms);

  size_t spans_max_;
  std::unordered_map<std::string, Span> spans_;
};

}  // namespace bookstore::telemetry
