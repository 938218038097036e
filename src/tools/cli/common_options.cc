#include "cli/common_options.h"

#include <sysexits.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <map>

#include "base/status.h"
#include "configuration/option_table.h"
#include "postgres/connect.h"
#include "process/options.h"

namespace bookstore::cli {
namespace {

using CommandLine = std::span<const char* const>;

constexpr const char* kRemoteShopOptions[] = {
    "database", "url",     "token-file",   "ca-file",  "allow-plain-http",
    "members",  "payment", "certificates", "plaintext"};

bool has_option(CommandLine arguments, const std::string& name) {
  return std::ranges::any_of(arguments, [&](std::string_view argument) {
    return argument.substr(0, argument.find('=')) == "--" + name;
  });
}

void read_variable(CLI::App& command, const std::string& name, CommandLine arguments) {
  CLI::Option* const option = command.get_option_no_throw("--" + name);
  // A parent command and its subcommand may store this option in the same place.
  if (option == nullptr || has_option(arguments, name)) return;
  option->envname(process::variable_name(name));
}

void add_database_password_option(CLI::App& command) {
  const auto use = [](const std::string& file) {
    if (const absl::Status used = postgres::use_password_file(file); !used.ok())
      throw CLI::ValidationError("--database-password-file", base::str(used.message()));
  };
  command
      .add_option_function<std::string>("--database-password-file", use,
                                        "file with the password for --database")
      ->type_name("FILE");
}

}  // namespace

void add_admin_options(CLI::App& command, AdminOptions& admin) {
  command.add_option("--state", admin.state, "state folder of a local platform")
      ->capture_default_str()
      ->type_name("DIR");
  command.add_option("--url", admin.url, "URL of a remote platform (requires --token-file)")
      ->type_name("https://HOST[:PORT]");
  command.add_option("--ca-file", admin.ca_file, "trust these CAs instead of the system's")
      ->check(CLI::ExistingFile)
      ->type_name("FILE");
  command.add_flag("--allow-plain-http", admin.allow_plain_http,
                   "allow a remote http:// URL, which sends the token unencrypted");
  command.add_option("--token-file", admin.token_file, "file containing an operator's token")
      ->type_name("FILE");
}

void add_wait_option(CLI::App& command, int& wait_s, const std::string& description) {
  const std::map<std::string, int> units = {{"s", 1}, {"m", 60}, {"h", 3'600}};
  command.add_option("--wait", wait_s, description + ", e.g. 90s or 5m")
      ->capture_default_str()
      ->transform(CLI::AsNumberWithUnit(units).description(""))
      ->check(CLI::Range(0, 86'400).description(""))
      ->type_name("DURATION");
}

void add_remote_shop_variables(CLI::App& app, std::span<const char* const> arguments) {
  for (CLI::App* const command : app.get_subcommands([](CLI::App*) { return true; })) {
    if (command->get_name() == "up") continue;
    if (command->get_option_no_throw("--database") != nullptr)
      add_database_password_option(*command);
    // Accepts the executors' own form of the list, ID=HOST:PORT, which has the same variable.
    if (CLI::Option* const members = command->get_option_no_throw("--members"))
      members->transform([](const std::string& text) { return text.substr(text.find('=') + 1); });
    // CLI11 would also read and validate the variables of commands that are not selected.
    command->preparse_callback([command, arguments](size_t) {
      read_variable(*command, "database-password-file", arguments);
      // `backup --verify` reads only a folder.
      if (has_option(arguments, "state") || has_option(arguments, "verify")) return;
      for (const char* const name : kRemoteShopOptions) read_variable(*command, name, arguments);
    });
    add_remote_shop_variables(*command, arguments);
  }
}

CLI::Validator real_range(double min, double max) {
  const CLI::Range range(min, max);
  return {[range](std::string& text) {
            return std::isnan(std::strtod(text.c_str(), nullptr)) ? text + " is not a number"
                                                                  : range(text);
          },
          range.get_description()};
}

void warn_of_unknown_variables() {
  for (const std::string& name : configuration::unknown_variables(environ))
    std::fprintf(stderr, "WARNING: the variable %s is unknown and has no effect\n", name.c_str());
}

int run_command_line(CLI::App& app, int argc, const char* const* argv, const int& exit_code) {
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : EX_USAGE;
  }
  return exit_code;
}

}  // namespace bookstore::cli
