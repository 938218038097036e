#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Parser for the lines that telemetry/log.h writes, and for the notes that the supervisor (the
// process of `./bookstore up` that starts and restarts the services) inserts between them. All
// functions are thread-safe.
namespace bookstore::telemetry {

// Event name given to a supervisor note, "-- 2026-12-20T06:36:22.400Z killed by signal 9". A note
// has the level "warning" and a single field, "note".
inline constexpr std::string_view kSupervisorNote = "supervisor";

// One parsed log line.
struct LogLine {
  std::string time;     // RFC 3339, UTC, milliseconds; string order equals time order
  std::string service;  // Process name, such as "orchestrator-2".
  std::string level;    // "debug", "info", "warning" or "error"
  std::string event;
  std::string text;  // the rest of the line, still encoded: "method=Prepare ms=12"

  // Decodes `text` into field names and values, up to the first malformed field.
  std::map<std::string, std::string> fields() const;
  // Returns the decoded value of a field, or "" if it is absent.
  std::string field(const std::string& name) const;
  // Returns true if the level is "warning" or "error".
  bool warning() const { return level == "warning" || level == "error"; }
};

// Parses one line without its newline. `service` replaces the line's own service field, which does
// not distinguish replicas. Returns nullopt for other formats, such as PostgreSQL's.
std::optional<LogLine> parse_log_line(const std::string& service, std::string_view text);

// Returns the lines for which `keep` is true from all files in `directory`, file by file in
// unspecified order. The files are expected to be named <service>.log or <service>.log.1. Skips
// files that are unreadable or larger than 16 MiB, and platform.log, which duplicates the others.
// Blocks on file I/O.
std::vector<LogLine> read_log_directory(const std::filesystem::path& directory,
                                        const std::function<bool(const LogLine&)>& keep);

}  // namespace bookstore::telemetry
