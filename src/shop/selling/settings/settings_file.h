#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "selling/payment_provider.h"
#include "selling/settings/settings.h"

// Reads the settings file (docs/selling.md) and the legal pages and logo beside it. Thread-safe.
namespace bookstore::selling {

// Returns the contents of a file, or NotFound if it does not exist.
using FileReader = std::function<absl::StatusOr<std::string>(const std::filesystem::path&)>;

// The default FileReader. It accepts only regular files of at most 256 KiB.
absl::StatusOr<std::string> read_owner_file(const std::filesystem::path& file);

// Reads `file`, or returns the example if `file` is empty. Every served country must have a tax
// rate at `now_ms`. If `provider` takes real money, all legal pages must exist, and neither they
// nor the seller may be the example's.
//
// All errors are InvalidArgument, in the form "FILE:LINE: FIELD: what to do".
absl::StatusOr<Settings> read_settings(const std::filesystem::path& file, PaymentProvider provider,
                                       base::WallMs now_ms,
                                       const FileReader& read = read_owner_file);

// The name of the settings file among example_files().
inline constexpr char kSettingsFileName[] = "shop.toml";

// Returns data/shop.example.toml and the example's legal pages by file name, as embedded at build
// time.
const std::map<std::string, std::string>& example_files();
const Settings& example_settings();

}  // namespace bookstore::selling
