#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "configuration/option_table.h"
#include "platform/supervisor/subprocess.h"

// The lasting options of `up`, from its command line and its configuration file: their validation
// and effect. configuration/option_table.h declares them.
namespace bookstore::platform {

struct PlatformOptions;

// Values by option name, such as "http" or "orchestrator.queue". Only a list has other than one.
using Settings = std::map<std::string, std::vector<std::string>>;
// Changes to Settings. Nullopt removes the option, which restores its default.
using SettingChanges = std::map<std::string, std::optional<std::vector<std::string>>>;

// Returns the option that is named "NAME" or "SERVICE.NAME", or null.
const configuration::TableOption* find_setting(const std::string& name);
// Returns the options of `up` in `settings`, which must be valid, with their defaults.
process::Options options_of_up(const Settings& settings);
// Reads the file of the option `name`. Returns InvalidArgument if other users can access it.
absl::StatusOr<std::string> read_secret_file(const Settings& settings, std::string_view name);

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

// The options of `up` for the shop settings, e-mail and the payment provider, which go to the
// orchestrators and to payment. No error quotes a key.

// Validates the options together, and the files that they name, before any service starts. Returns
// a line that describes the provider and the settings, or InvalidArgument.
absl::StatusOr<std::string> check_selling_options(const Settings& settings, base::WallMs now_ms);

// Returns true if the options, which must be valid, select Stripe's live mode.
bool is_live_mode(const Settings& settings);
// Returns true in live mode if the options neither name a repository nor declare an external
// backup.
bool lacks_backup(const Settings& settings);

}  // namespace bookstore::platform
