#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

namespace bookstore::platform {

// Where an orchestrator listens.
struct Address {
  std::string host;
  uint16_t port = 80;
};
// "http://HOST[:PORT]" with nothing after it but a slash, or "HOST:PORT".
absl::StatusOr<Address> parse_address(const std::string& url);

}  // namespace bookstore::platform
