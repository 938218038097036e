#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "process/options.h"

// The options of the services and the lasting options of `./bookstore up` (docs/adr/0111). The
// tables are constant and static, and all functions are thread-safe.
namespace bookstore::configuration {

// The programs that have options. They are bits, so that an option can belong to several.
enum Programs : unsigned {
  kOrchestrator = 1 << 0,
  kVerification = 1 << 1,
  kFraud = 1 << 2,
  kSuggestions = 1 << 3,
  kInventory = 1 << 4,
  kPayment = 1 << 5,
  kExecutor = 1 << 6,
  // `up` stores the option in bookstore.toml, and passes it to the services of the same row.
  kUp = 1 << 7,
  kCheckers = kVerification | kFraud | kSuggestions,
  kAllServices = kUp - 1,
};

enum Trait : unsigned {
  kRequired = 1 << 0,
  // The value is never logged. `up` passes it in the environment, because arguments are visible to
  // all users.
  kSecret = 1 << 1,
  // `up` derives the value itself, and so rejects the option in --set.
  kSetByUp = 1 << 2,
  // Services do not inherit the variable from `up`: it describes a single process, or it would
  // bypass the checks of `up`'s own option.
  kNotInherited = 1 << 3,
  // For a file option of `up`: the service gets a copy that only its user can read.
  kPrivateCopy = 1 << 4,
};

// A row of the table. A name has several rows if it has another meaning or default in some program.
struct TableOption {
  const char* name;
  unsigned programs;
  process::OptionType type;
  const char* default_value;  // as on a command line; empty if there is none
  const char* help;           // for --help and docs/configuration.md
  unsigned traits = 0;

  bool belongs_to(Programs any) const { return (programs & any) != 0; }
  bool has(Trait trait) const { return (traits & trait) != 0; }
};

struct Service {
  Programs program;
  const char* role;  // its name in `up --set` and bookstore.toml
  const char* binary;
  const char* listen;  // the default of --listen
  const char* description;
};

// Maximum number of orchestrators that share one database and executor cluster on a host.
inline constexpr int kOrchestratorsMax = 8;

std::span<const TableOption> option_table();
std::span<const Service> services();

// These two return null if there is no such option or service.
const TableOption* find_option(Programs program, std::string_view name);
const Service* find_service(std::string_view role);

// Returns the options of one program, with their defaults.
process::Options options_of(Programs program);

// Returns what process::Process needs to run one service. Reads the environment.
process::Program program_of(Programs service);

// Returns the names of the BOOKSTORE_* variables in `environment`, which has the form of
// environ(7), that no program, script or test of the project reads and that Kubernetes has not
// injected. The options of all services count as known, because services often share an
// environment.
std::vector<std::string> unknown_variables(const char* const* environment);

}  // namespace bookstore::configuration
