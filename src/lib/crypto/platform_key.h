#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "crypto/secret.h"

namespace bookstore::crypto {

// The platform key is the 32-byte master secret shared by the processes of one installation of the
// bookstore (the platform). Keys for specific purposes, such as encrypting stored cards and signing
// customers' bearer tokens, are derived from it.
inline constexpr size_t kPlatformKeySize = 32;
inline constexpr char kPlatformKeyVariable[] = "BOOKSTORE_PLATFORM_KEY";

// Selects whether load_platform_key() fails or creates the key file when it does not exist.
enum class IfMissing { kFail, kCreate };

// Loads the platform key, as 64 hex digits, from BOOKSTORE_PLATFORM_KEY if that is set, and
// otherwise from `file`. With IfMissing::kCreate, a missing file is created with a random key;
// concurrent callers all get the same key. Returns FAILED_PRECONDITION if the key is missing or
// malformed, or if the file is accessible to other users or is owned by neither this user nor root.
absl::StatusOr<Secret> load_platform_key(const std::filesystem::path& file, IfMissing if_missing);

// Durably writes a new random key to `file` with mode 0600. If the file exists, keeps it and
// returns OK. Returns FAILED_PRECONDITION if it cannot be written. Concurrent calls are safe.
absl::Status create_key_file(const std::filesystem::path& file);

// Loads another secret in the same format, such as the admin token. Applies the same file checks as
// load_platform_key(), but ignores the environment and never creates the file.
absl::StatusOr<Secret> load_key_file(const std::filesystem::path& file);
// Parses 64 hex digits with an optional trailing newline. Returns nullopt for any other input.
std::optional<Secret> parse_key(std::string_view text);

// Derives a 32-byte key with HKDF. `purpose` is a fixed label, such as "customer token"; different
// labels give independent keys. CHECK-fails unless `platform_key` has kPlatformKeySize bytes.
Secret derive_key(const Secret& platform_key, std::string_view purpose);

// Returns a fingerprint (64 hex digits) that reveals nothing about the key. The database stores it
// to detect a process that was started with a different key.
std::string key_check_value(const Secret& platform_key);

}  // namespace bookstore::crypto
