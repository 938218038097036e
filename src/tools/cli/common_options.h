#pragma once

#include <span>
#include <string>

#include "cli/admin_client.h"

namespace CLI {
class App;
class Validator;
}  // namespace CLI

// Options that several commands share.
namespace bookstore::cli {

// Adds --state, --url, --token-file and the options for the connection to --url.
void add_admin_options(CLI::App& command, AdminOptions& admin);

// Adds --wait, which accepts "90", "90s", "5m" or "1h".
void add_wait_option(CLI::App& command, int& wait_s, const std::string& description);

// Accepts a real number in [min, max]. Unlike CLI::Range, it rejects "nan".
CLI::Validator real_range(double min, double max);

// Lets the commands of `app` take the addresses and credentials of a remote shop from the
// environment, as in BOOKSTORE_DATABASE for --database, and gives each command with --database the
// option --database-password-file. The variables are ignored if `arguments` selects a local
// platform with --state, and by `up`, which would store them. Call it after all commands are added.
void add_remote_shop_variables(CLI::App& app, std::span<const char* const> arguments);

// Parses the command line and runs the selected command, which sets `exit_code`. Returns that code,
// 0 after printing the help, or EX_USAGE (64) after printing a usage error. Several commands use 2
// for a failed check.
int run_command_line(CLI::App& app, int argc, const char* const* argv, const int& exit_code);

// Prints the name of each BOOKSTORE_* variable that nothing reads to stderr.
void warn_of_unknown_variables();

}  // namespace bookstore::cli
