#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/clock.h"
#include "keys/platform_key.h"

namespace bookstore::keys {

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
