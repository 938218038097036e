#pragma once

#include <cstdint>
#include <string>

namespace bookstore::base {

// Durations and time points in milliseconds. Wall time is UTC and can jump, so it is used for
// timestamps. Steady time is monotonic and local to a process, so it is used to measure intervals.
using DurationMs = int64_t;
using WallMs = int64_t;    // Milliseconds since 1970-01-01T00:00:00Z.
using SteadyMs = int64_t;  // Milliseconds since an arbitrary origin.

// Source of the current time. It is injected so that tests and the simulator can control time.
// Implementations are thread-safe.
class Clock {
 public:
  virtual ~Clock() = default;
  virtual WallMs wall_ms() const = 0;
  virtual SteadyMs steady_ms() const = 0;
};

// The production clock, backed by std::chrono::system_clock and std::chrono::steady_clock.
class SystemClock final : public Clock {
 public:
  WallMs wall_ms() const override;
  SteadyMs steady_ms() const override;
};

// Formats a time as RFC 3339 in UTC with milliseconds, such as "2026-11-22T14:05:09.123Z".
std::string format_rfc3339(WallMs time_ms);

// A calendar date and time of day in UTC.
struct CivilTime {
  int year;
  int month;  // 1..12
  int day;    // 1..31
  int hour;
  int minute;
  int second;
};
// Converts a wall time to calendar fields, dropping the milliseconds.
CivilTime civil_from_wall(WallMs time_ms);
// Converts calendar fields, which must be in range, to a wall time. Ignores leap seconds.
WallMs wall_from_civil(const CivilTime& civil);

}  // namespace bookstore::base
