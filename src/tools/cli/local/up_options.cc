#include "cli/local/up_options.h"

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "configuration/option_table.h"
#include "platform/config/settings.h"

namespace bookstore::cli {
namespace {

constexpr char kStoredGroup[] = "Options that are stored in DIR/bookstore.toml for later starts";

using OptionKind = process::OptionType::Kind;

std::string lasting_help(const configuration::TableOption& option) {
  std::string help = option.help;
  if (option.type.kind == OptionKind::kList) help += "; repeatable";
  return *option.default_value == '\0' ? help : help + " (default: " + option.default_value + ")";
}

// Records the option in `options.changes`. Invalid values are usage errors.
void add_lasting_option(CLI::App& command, const configuration::TableOption& option,
                        platform::PlatformOptions& options) {
  const std::string name = option.name;
  const auto record = [&options, &option, name](std::vector<std::string> values) {
    if (option.type.kind == OptionKind::kList) std::erase(values, "none");
    if (option.type.is_path() && !values.front().empty())
      values = {std::filesystem::absolute(values.front()).string()};
    if (const std::string error = platform::setting_error(name, values); !error.empty())
      throw CLI::ValidationError("--" + name, error);
    // Without --own-model, --model only locates the pinned model, which is not a setting.
    if (name == "model" && !options.own_model)
      options.model = values.front();
    else
      options.changes[name] = std::move(values);
  };
  CLI::Option* added = nullptr;
  if (option.type.kind == OptionKind::kFlag) {
    added = command.add_flag_function("--" + name + ",!--no-" + name, [record](int64_t count) {
      record({count > 0 ? "true" : "false"});
    });
  } else if (option.type.kind == OptionKind::kList) {
    added = command.add_option_function<std::vector<std::string>>("--" + name, record)
                ->allow_extra_args(false);
  } else {
    added = command.add_option_function<std::string>(
        "--" + name, [record](const std::string& value) { record({value}); });
  }
  added->type_name(option.type.value_name)->description(lasting_help(option))->group(kStoredGroup);
  if (name == "failure-policy") added->envname("BOOKSTORE_FAILURE_POLICY");
}

void add_set_and_unset(CLI::App& command, platform::SettingChanges& changes) {
  const auto set = [&changes](const std::vector<std::string>& assignments) {
    for (const std::string& assignment : assignments) {
      const size_t equals = assignment.find('=');
      if (equals == std::string::npos || assignment.find('.') > equals)
        throw CLI::ValidationError("--set", "expected SERVICE.NAME=VALUE");
      changes[assignment.substr(0, equals)] = std::vector{assignment.substr(equals + 1)};
    }
  };
  const auto unset = [&changes](const std::vector<std::string>& names) {
    for (const std::string& name : names)
      if (!changes.emplace(name, std::nullopt).second && changes[name].has_value())
        throw CLI::ValidationError("--unset", name + " is also given a value");
  };
  command
      .add_option_function<std::vector<std::string>>(
          "--set", set, "option of a service, e.g. orchestrator.connections=4096 (repeatable)")
      ->allow_extra_args(false)
      ->type_name("SERVICE.NAME=VALUE")
      ->group(kStoredGroup);
  command
      .add_option_function<std::vector<std::string>>(
          "--unset", unset,
          "restore an option's default, e.g. model or orchestrator.connections (repeatable)")
      ->allow_extra_args(false)
      ->type_name("NAME")
      ->group(kStoredGroup);
}

}  // namespace

void add_up_options(CLI::App& command, platform::PlatformOptions& options) {
  // CLI11 handles options in the order of their declaration, and --model depends on this one.
  command.add_flag("--own-model", options.own_model,
                   "allow a --model other than the pinned one, and store it");
  for (const configuration::TableOption& option : configuration::option_table())
    if (option.belongs_to(configuration::kUp)) add_lasting_option(command, option, options);
  add_set_and_unset(command, options.changes);
  command
      .add_option("--multilingual-model", options.multilingual_model,
                  "folder of the model for --multilingual (default: the downloaded one)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command.add_option("--owner", options.owner, "stop the platform when this process exits")
      ->check(CLI::PositiveNumber)
      ->type_name("PID");
  command.add_flag(
      "--fault-injection", options.fault_injection,
      "enable fault injection (kill, freeze, partition, slow down) at /console/faults; "
      "do not use in production");
  command.add_flag("--moved", options.moved,
                   "confirm that this state folder was moved or replaces the original, so that it "
                   "may use the original's database");
  command.add_flag("--reset-key", options.reset_key,
                   "continue with a new platform key after the key was lost; earlier idempotency "
                   "keys and customer tokens stop working");
}

}  // namespace bookstore::cli
