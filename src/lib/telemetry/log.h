#pragma once

#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace bookstore::telemetry {

// The process-wide structured logger, which writes one line of key=value fields per event.
enum class Level { kDebug, kInfo, kWarning, kError };

// Parses "debug", "info", "warning" or "error". Returns nullopt for any other text.
std::optional<Level> parse_level(std::string_view text);

// The name and value of a log field.
using Field = std::pair<std::string_view, std::string>;

// Sets the service name and minimum level. Call once at startup, before creating threads. Lines
// logged earlier have no service field.
void init_log(std::string service, Level level);

// Writes one line to stderr synchronously:
//   ts=2026-11-22T14:05:09.123Z level=info service=fraud event=listening address=127.0.0.1:7102
// `event` is a constant snake_case name, and variable data goes into `fields`. Fields with empty
// values are omitted. Never log secrets, and use only the debug level on the path of a successful
// order. Thread-safe.
void log(Level level, std::string_view event, std::initializer_list<Field> fields = {});

// Redirects lines to `sink`, or back to stderr if it is null, and resets rate limiting
// (telemetry/throttle.h). `sink` runs on the logging thread under the logger's lock, so it must not
// log.
void set_log_sink(std::function<void(const std::string& line)> sink);

}  // namespace bookstore::telemetry
