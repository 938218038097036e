#include "process/command_line.h"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>

#include "process/version.h"

namespace bookstore::process {
namespace {

constexpr int kExitWrongOption = 2;

CLI::Option* add_option(CLI::App& app, const Option& option) {
  if (option.name == "config") {
    // CLI11 2.1 reads the file before the environment, so the variable is passed as the default.
    const char* const variable = std::getenv("BOOKSTORE_CONFIG");
    const std::string file = variable == nullptr ? "" : variable;
    return app.set_config("--config", file, option.help, !file.empty());
  }
  if (option.type.kind == OptionType::Kind::kFlag) return app.add_flag("--" + option.name);
  const auto error_of = [&option](const std::string& value) -> std::string {
    if (value.empty() && option.required) return "the value is empty";
    if (value == option.default_value) return "";  // which may be empty
    return value_error(option.type, value);
  };
  const std::string bounds = describe_bounds(option.type);
  return app.add_option("--" + option.name)
      ->type_name(option.type.value_name + (bounds.empty() ? "" : " (" + bounds + ")"))
      ->default_str(option.default_value)
      ->required(option.required)
      ->check(CLI::Validator(error_of, ""));
}

void store_values(const CLI::App& app, Options& options) {
  for (const Option& option : options.declarations()) {
    const CLI::Option* const parsed = app.get_option("--" + option.name);
    if (parsed->count() == 0) continue;
    if (option.type.kind == OptionType::Kind::kFlag)
      options.set(option.name, parsed->as<bool>() ? "true" : "false");
    else if (option.type.kind != OptionType::Kind::kText || !parsed->as<std::string>().empty())
      options.set(option.name, parsed->as<std::string>());
  }
}

}  // namespace

std::optional<int> parse_command_line(Program& program, int argc, const char* const* argv) {
  CLI::App app(program.description, program.name);
  app.allow_config_extras(CLI::config_extras_mode::error);
  app.set_version_flag("--version", program.name + " " + version());
  app.get_formatter()->column_width(36);
  for (const Option& option : program.options.declarations())
    add_option(app, option)->description(option.help)->envname(variable_name(option.name));
  try {
    app.parse(argc, argv);
    store_values(app, program.options);
    return std::nullopt;
  } catch (const CLI::Success& success) {  // --help, --version
    return app.exit(success);
  } catch (const CLI::ParseError& error) {
    std::fprintf(stderr, "%s: %s\n", program.name.c_str(), error.what());
    return kExitWrongOption;
  }
}

}  // namespace bookstore::process
