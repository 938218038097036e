#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "crypto/secret.h"

namespace bookstore::keys {

inline constexpr size_t kPlatformKeySize = 32;
inline constexpr size_t kKeyVersionsMax = 16;
inline constexpr char kPlatformKeyVariable[] = "BOOKSTORE_PLATFORM_KEY";

// The secret that the orchestrators of one shop share (docs/adr/0066). It has two parts:
// - The versions sign everything that authenticates. They are rotated and retired.
// - The lookup key hashes values that are only indexes, such as idempotency keys. It never changes,
//   so that stored hashes stay valid. It is derived from version 1 but does not reveal it.
// Const methods are thread-safe.
class PlatformKey {
 public:
  struct Version {
    uint32_t number = 0;
    base::WallMs signs_from_ms = 0;  // The version verifies signatures before this time too.
    crypto::Secret key;
  };

  // Makes `first`, which must have kPlatformKeySize bytes, version 1.
  explicit PlatformKey(const crypto::Secret& first);
  // Parses the output of to_text(), or 64 hex digits, which are version 1. Returns nullopt for any
  // other input, including a truncated one.
  static std::optional<PlatformKey> parse(std::string_view text);
  // Returns the contents of a key file: a line "lookup HEX", a line "version NUMBER SIGNS_FROM_MS
  // HEX" for each version, and a line "end".
  crypto::Secret to_text() const;

  // Returns a 32-byte key for `purpose` that is the same after every rotation.
  crypto::Secret lookup_key(std::string_view purpose) const;
  // Never empty, and ordered by number.
  const std::vector<Version>& versions() const { return versions_; }
  // Returns null if the version is unknown or retired.
  const Version* find(uint32_t number) const;
  // Returns the newest version whose time has come, or the oldest if there is none.
  const Version& signing_version(base::WallMs now_ms) const;

  // Adds `key`, which must have kPlatformKeySize bytes, as the newest version. Returns
  // FAILED_PRECONDITION if there are kKeyVersionsMax versions.
  absl::Status add_version(crypto::Secret key, base::WallMs signs_from_ms);
  // Deletes a version. Returns FAILED_PRECONDITION unless it exists and a newer one signs.
  absl::Status retire(uint32_t number, base::WallMs now_ms);

 private:
  PlatformKey() = default;

  crypto::Secret lookup_;
  std::vector<Version> versions_;
};

// Selects whether load_platform_key() fails or creates the key file when it does not exist.
enum class IfMissing { kFail, kCreate };

// Returns true if BOOKSTORE_PLATFORM_KEY is set and not empty.
bool platform_key_is_in_environment();
// Loads the platform key from BOOKSTORE_PLATFORM_KEY if that is set, and otherwise from `file`.
// With IfMissing::kCreate, a missing file is created with a random key; concurrent callers all get
// the same key. Returns FAILED_PRECONDITION if the key is missing or malformed, or if the file
// fails is_private_file() or is owned by neither this user nor root. Root may read any user's
// file.
absl::StatusOr<PlatformKey> load_platform_key(const std::filesystem::path& file,
                                              IfMissing if_missing);
// Like load_platform_key(), but ignores the environment and never creates the file.
absl::StatusOr<PlatformKey> load_platform_key_file(const std::filesystem::path& file);

// Durably writes a new random key to `file` with mode 0600. If the file exists, keeps it and
// returns OK. Returns FAILED_PRECONDITION if it cannot be written. Concurrent calls are safe.
absl::Status create_key_file(const std::filesystem::path& file);

// Returns the first 4,096 bytes of a file that holds a secret. Applies the same file checks as
// load_platform_key_file().
absl::StatusOr<crypto::Secret> read_key_text(const std::filesystem::path& file);

// Loads a single key of 64 hex digits, such as the fraud key. Applies the same file checks as
// load_platform_key_file().
absl::StatusOr<crypto::Secret> load_key_file(const std::filesystem::path& file);
// Parses 64 hex digits with an optional trailing newline. Returns nullopt for any other input.
std::optional<crypto::Secret> parse_key(std::string_view text);

// Derives a 32-byte key with HKDF. `purpose` is a fixed label, such as "customer token"; different
// labels give independent keys. CHECK-fails unless `key` has kPlatformKeySize bytes.
crypto::Secret derive_key(const crypto::Secret& key, std::string_view purpose);

// Returns a fingerprint (64 hex digits) of the lookup key that reveals nothing about it. The
// database stores it to detect a process that was started with another shop's key.
std::string key_check_value(const PlatformKey& platform_key);

// Holds the platform key of a running process, whose versions can change at any time. Each
// `purpose` is a fixed label that selects an independent key. Thread-safe.
class KeyRing {
 public:
  // `clock` must outlive the ring.
  KeyRing(PlatformKey key, const base::Clock& clock);

  std::shared_ptr<const PlatformKey> current() const;
  // Returns FAILED_PRECONDITION, and keeps the current key, if `key` has another lookup key.
  absl::Status replace(PlatformKey key);

  // See PlatformKey::lookup_key(). It must not be used for anything that authenticates.
  crypto::Secret lookup_key(std::string_view purpose) const {
    return current()->lookup_key(purpose);
  }
  // Returns the HMAC-SHA256 (32 bytes) of `message` under the version that signs now.
  std::string hmac(std::string_view purpose, std::string_view message) const;
  // Returns "v<version>.<fields>.<hex HMAC-SHA256 of everything before the last dot>".
  std::string sign(std::string_view purpose, std::string_view fields) const;
  // Returns the fields, as a view into `token`, if sign() produced it with a version that is not
  // retired. Compares the HMAC in constant time.
  std::optional<std::string_view> verify(std::string_view purpose, std::string_view token) const;

 private:
  const base::Clock& clock_;
  mutable std::mutex mutex_;  // Guards key_.
  std::shared_ptr<const PlatformKey> key_;
};

}  // namespace bookstore::keys
