#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"

// The options of a program: their declarations, validation and values. command_line.h parses them.
namespace bookstore::process {

// The values that an option accepts.
struct OptionType {
  enum class Kind {
    kText,  // an empty value, if `check` accepts it, selects the default
    kFile,
    kFolder,
    kFlag,      // "true" or "false"
    kInteger,   // from `min` to `max`
    kDuration,  // in the format of parse_duration(), from `min` to `max` milliseconds
    kChoice,    // one of the words in `value_name`, which are separated by '|'
    kList,      // comma-separated, or "none"
    kPeers,     // a list of the gRPC addresses that the program calls
  };

  Kind kind = Kind::kText;
  const char* value_name = "";  // in --help
  // An additional rule; may be null. Returns what is wrong with `value`, or "" if it is valid.
  std::string (*check)(const std::string& value) = nullptr;
  int64_t min = 0;  // inclusive, like `max`
  int64_t max = 0;

  bool is_path() const { return kind == Kind::kFile || kind == Kind::kFolder; }
};

// The option "key-file" is the flag --key-file, the key key-file in a configuration file and the
// environment variable BOOKSTORE_KEY_FILE.
struct Option {
  std::string name;
  OptionType type;
  std::string default_value;  // as on a command line; empty if there is none
  std::string help;
  bool required = false;
  bool secret = false;  // the value is never logged
};

// The declarations of a program's options, and their values. Using a name that is not declared, or
// reading a value as another type, is a bug and aborts. The const functions are thread-safe.
class Options {
 public:
  Options() = default;
  explicit Options(std::vector<Option> declarations) : declarations_(std::move(declarations)) {}

  const std::vector<Option>& declarations() const { return declarations_; }
  // For a default or a requirement that is known only at run time. Change it before parsing.
  Option& declaration(std::string_view name);

  // Stores `value`, which must have passed value_error(). Returns this object.
  Options& set(std::string_view name, std::string value);
  bool is_set(std::string_view name) const;

  // Each of these returns the value that was set, or else the default.
  std::string text(std::string_view name) const;
  bool flag(std::string_view name) const;
  int64_t integer(std::string_view name) const;
  size_t size(std::string_view name) const;  // of an integer option that cannot be negative
  base::DurationMs duration_ms(std::string_view name) const;
  std::vector<std::string> list(std::string_view name) const;

  // Returns the options that differ from their defaults, for logging and without the values of
  // secrets: "--threads=8 --database …".
  std::string summary() const;

 private:
  size_t index_of(std::string_view name) const;

  std::vector<Option> declarations_;
  std::map<size_t, std::string> values_;  // by index in `declarations_`
};

// Describes a service to Process.
struct Program {
  std::string name;         // name of the binary, in snake_case
  std::string description;  // one-line description for --help
  Options options;
  // Names of the environment variables that look like options but are none. Each gets a warning.
  std::vector<std::string> unknown_variables;
  // True if --listen serves public HTTP and not gRPC. /metrics, /healthz and /readyz are served
  // on --metrics-listen. Its default is the port of --listen + 1000 (any free port if that port
  // is 0), on loopback if this is true, and otherwise on the host of --listen.
  bool public_http = false;
};

// Returns what is wrong with `value`, or "" if it is valid. Reads no file.
std::string value_error(const OptionType& type, const std::string& value);

// Returns the bounds of an integer or a duration, such as "500ms to 30s", and otherwise "".
std::string describe_bounds(const OptionType& type);

// Maps "key-file" to "BOOKSTORE_KEY_FILE".
std::string variable_name(std::string_view option);

// Parses "250ms", "2s", "1m", "3h", "7d" or a number of milliseconds. Returns nullopt if invalid.
std::optional<base::DurationMs> parse_duration(const std::string& text);

}  // namespace bookstore::process
