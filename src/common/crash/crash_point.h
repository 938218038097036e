#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/build_options.h"
#include "crash/durable_writes.h"

// Crash injection. A crash point lets a test kill the process with SIGKILL immediately before or
// after a durable write (docs/adr/0010-crash-points.md):
//
//   BOOKSTORE_CRASH_BEFORE(kClaim);
//   ... perform the write, and return if it fails ...
//   BOOKSTORE_CRASH_AFTER(kClaim);
//
// The argument must be listed in durable_writes.h. The _ONE variants take a DurableWrite
// expression, for code that performs one of several writes. The macros generate no code unless the
// build option BOOKSTORE_CRASH_POINTS is set, which release builds reject.
#ifdef BOOKSTORE_CRASH_POINTS
#define BOOKSTORE_CRASH_BEFORE_ONE(write) \
  ::bookstore::crash::hit_crash_point({write, ::bookstore::crash::CrashSide::kBefore})
#define BOOKSTORE_CRASH_AFTER_ONE(write) \
  ::bookstore::crash::hit_crash_point({write, ::bookstore::crash::CrashSide::kAfter})
#else
#define BOOKSTORE_CRASH_BEFORE_ONE(write) \
  do {                                    \
    if (false) static_cast<void>(write);  \
  } while (false)
#define BOOKSTORE_CRASH_AFTER_ONE(write) BOOKSTORE_CRASH_BEFORE_ONE(write)
#endif
#define BOOKSTORE_CRASH_BEFORE(write) \
  BOOKSTORE_CRASH_BEFORE_ONE(::bookstore::crash::DurableWrite::write)
#define BOOKSTORE_CRASH_AFTER(write) \
  BOOKSTORE_CRASH_AFTER_ONE(::bookstore::crash::DurableWrite::write)

namespace bookstore::crash {

enum class CrashSide : uint8_t { kBefore, kAfter };

// The position immediately before or after one durable write.
struct CrashPoint {
  DurableWrite write;
  CrashSide side;
  friend bool operator==(const CrashPoint&, const CrashPoint&) = default;
};

// Returns the name of a crash point, such as "claim.before".
std::string name_of(CrashPoint point);
// Returns the crash point with the given name, or nullopt if there is none.
std::optional<CrashPoint> parse_crash_point(std::string_view name);
// Returns both crash points of every durable write.
std::vector<CrashPoint> all_crash_points();

// One step of a crash plan: crash when `point` is reached for the `hit_count`-th time. Each process
// counts separately, starting when it first reads the plan.
struct CrashPlanStep {
  CrashPoint point;
  int hit_count = 1;
};
// Parses a crash plan, which has one "point[:hit_count]" per line. Empty lines and lines that start
// with '#' are skipped, but changing a comment still resets the hit counts. Returns nullopt if a
// line is malformed.
std::optional<std::vector<CrashPlanStep>> parse_crash_plan(std::string_view text);

// Executes the crash plan that a test writes to the file `plan` in a shared folder. The steps are
// armed one at a time, in order. The process that triggers step N (counted from 1) creates the file
// `fired-N` exclusively and durably, then kills itself. Each step therefore fires exactly once,
// across all processes and restarts. Thread-safe.
class CrashInjector {
 public:
  explicit CrashInjector(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Records that `point` was reached. Does not return if this triggers the armed step. Rereads the
  // plan file on every call, and CHECK-fails if it is malformed.
  void hit(CrashPoint point);

  static std::filesystem::path plan_file(const std::filesystem::path& folder);
  static std::filesystem::path fired_file(const std::filesystem::path& folder, size_t number);

 private:
  // Counts a hit and returns true if it triggers the armed step, whose 1-based index is stored in
  // `number`.
  bool should_crash(CrashPoint point, size_t& number);

  const std::filesystem::path folder_;
  std::mutex mutex_;            // Guards the members below.
  std::string plan_;            // The plan text as last read.
  std::map<size_t, int> hits_;  // Hits so far, by step number.
};

#ifdef BOOKSTORE_CRASH_POINTS
// Calls hit() on the process-wide CrashInjector, whose folder is given by the environment variable
// BOOKSTORE_CRASH_FOLDER. Does nothing if the variable is not set.
void hit_crash_point(CrashPoint point);
#endif

}  // namespace bookstore::crash
