#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "platform/config/settings.h"
#include "platform/state/state_dir.h"

// The configuration file of a state folder, bookstore.toml (docs/adr/0068).
namespace bookstore::platform {

// Parses the text of the file. Returns InvalidArgument, with the line or key, if it is not TOML or
// a value has the wrong type. setting_error() validates names and values.
absl::StatusOr<Settings> parse_config(const std::string& text);

// Returns `text` with `changes` applied. All other lines are kept, unless a changed option is part
// of an inline table or a similar form; the text is then generated again without comments.
absl::StatusOr<std::string> edit_config(const std::string& text, const SettingChanges& changes);

// Applies the file in `options.state`, overridden by `options.changes`, to `options`. Without a
// file, applies the settings that endpoints.json records of the previous run. Writes nothing. An
// error names the file and key, or the command-line option.
absl::Status load_config(PlatformOptions& options);

// Writes `changes` to the file atomically and with mode 0600, creating it if necessary. The caller
// must hold the StateLock.
absl::Status update_config(const StateDir& state, const SettingChanges& changes);

// Stores the URL of an external database in the file; "" selects the embedded one.
absl::Status store_database(const StateDir& state, const std::string& external_url);

}  // namespace bookstore::platform
