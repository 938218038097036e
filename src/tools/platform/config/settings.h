#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/supervisor/subprocess.h"

// The lasting options of `up`, from its command line and its configuration file: their validation
// and effect. configuration/option_table.h declares them.
namespace bookstore::platform {

struct PlatformOptions;

// Values by option name, such as "http" or "orchestrator.queue". Only a list has other than one.
using Settings = std::map<std::string, std::vector<std::string>>;
// Changes to Settings. Nullopt removes the option, which restores its default.
using SettingChanges = std::map<std::string, std::optional<std::vector<std::string>>>;

// Returns what is wrong with `name`, or "" if it is an option of `up` or a service option
// ("SERVICE.NAME") that may be set.
std::string setting_name_error(const std::string& name);
// The same, but also validates the values.
std::string setting_error(const std::string& name, const std::vector<std::string>& values);

// Stores `settings`, which must be valid, in `options`, and sets the fields that depend on them.
void apply_settings(Settings settings, PlatformOptions& options);

Settings with_changes(Settings settings, const SettingChanges& changes);

// Passes the options that belong to the service `role`, such as "fraud", to its process. `settings`
// must be valid.
void forward_settings(const Settings& settings, const std::string& role, SubprocessSpec& child);

// Returns "name=value" for each option, separated by spaces and without secrets.
std::string describe_settings(const Settings& settings);

// Returns a message for each option that exposes the shop.
std::vector<std::string> exposure_warnings(const PlatformOptions& options);

}  // namespace bookstore::platform
