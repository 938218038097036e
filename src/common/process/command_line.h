#pragma once

#include <optional>

#include "process/options.h"

namespace bookstore::process {

// Validates and sets `program.options` from the arguments, the --config file (TOML or INI) and the
// environment, in that order of precedence. Returns nullopt if the process should continue.
// Otherwise returns the exit code: 0 after printing --help or --version, 2 after printing an error
// to stderr.
std::optional<int> parse_command_line(Program& program, int argc, const char* const* argv);

}  // namespace bookstore::process
