#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <span>
#include <string>

#include "cli/exit_code.h"
#include "cli/shop.h"

namespace bookstore::cli {

// The groups of ShopOptions that a command accepts. Combine them with |.
enum SharedOptions : unsigned {
  kNoOptions = 0,
  kJson = 1 << 0,
  kState = 1 << 1,
  kUrl = 1 << 2,       // with --token-file, --ca-file and --allow-plain-http
  kDatabase = 1 << 3,  // with --database-password-file
  kMembers = 1 << 4,   // with --certificates and --plaintext
  kPayment = 1 << 5,
  // kUrl as an alternative to kDatabase or kMembers. Shop::url is empty unless it is to be used.
  kOrUrl = 1 << 6,

  kUsesApi = kJson | kState | kUrl,
  kUsesDatabase = kJson | kState | kDatabase,
  kUsesCluster = kJson | kState | kMembers,
  kUsesAllServices = kUsesDatabase | kMembers | kPayment,
};

// The parser of the program. It declares the shared options, reads them from the environment, as in
// BOOKSTORE_DATABASE for --database, and turns a command's outcome into the exit code. It ignores
// the variables if --state selects a local platform. Not thread-safe.
class CommandLine {
 public:
  using Action = std::function<Outcome(Shop&)>;

  CommandLine();

  // Adds a command that runs `action` unless one of its own subcommands is selected. Without an
  // action, it requires a subcommand. The caller adds the command's own options to the result.
  CLI::App* add(CLI::App* parent, const std::string& name, const std::string& summary,
                unsigned shared = kNoOptions, Action action = nullptr);
  // Likewise for a top-level command, whose summary and help group are in tools/help.txt.
  CLI::App* add(const std::string& name, unsigned shared = kNoOptions, Action action = nullptr);

  // Returns storage for a command's own options, which lives as long as this object.
  template <class Arguments>
  Arguments& make() {
    return *static_cast<Arguments*>(storage_.emplace_back(std::make_shared<Arguments>()).get());
  }

  // Runs the selected command and returns its exit code. Call it once.
  int run(int argc, const char* const* argv);
  // Returns true if the running command line itself, not the environment, has the option --`name`.
  bool has_option(const std::string& name) const;
  // Call it before using the state folder as the shop. Returns a usage error that suggests the
  // option `alternative` if a variable names a shop and the command line does not select one.
  absl::Status check_local_fallback(const std::string& alternative) const;
  CLI::App& root() { return root_; }

 private:
  void read_variables(CLI::App& command) const;
  void choose_url_or_direct_access();
  absl::Status check_target(const CLI::App& command, unsigned shared) const;

  CLI::App root_{"Runs and administers a bookstore.", "bookstore"};
  std::span<const char* const> arguments_;
  Shop shop_;
  std::vector<std::shared_ptr<void>> storage_;
  int exit_code_ = kExitSuccess;
};

// The values of a duration option, in the syntax of process::parse_duration().
struct DurationRange {
  const char* min = "0s";
  const char* max = "1d";
  const char* default_unit = "s";  // of a number without a unit
};
// Adds an option that accepts "250ms", "90s", "5m", "1h" or "7d".
CLI::Option* add_duration(CLI::App& command, const std::string& name, base::DurationMs& value_ms,
                          const std::string& description, DurationRange range = {});

// The reason for an action on an order or a breaker.
struct ActionNote {
  std::string reason;

  void declare(CLI::App& command, bool reason_required);
  json::Object request_body() const;
};

// Accepts a real number in [min, max]. Unlike CLI::Range, it rejects "nan".
CLI::Validator real_range(double min, double max);

// Parses the command line and runs the selected command, which sets `exit_code`. Returns that code,
// 0 after printing the help, or kExitUsage after printing a usage error.
int run_command_line(CLI::App& app, int argc, const char* const* argv, const int& exit_code);

}  // namespace bookstore::cli
