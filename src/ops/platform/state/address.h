#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

namespace bookstore::platform {

// The HTTP address of an orchestrator, as given to command-line tools.
struct Address {
  std::string host;
  uint16_t port = 80;
};
// Parses "[http://]HOST[:PORT][/]" and maps localhost to 127.0.0.1. Returns InvalidArgument for any
// other form.
absl::StatusOr<Address> parse_address(const std::string& url);

}  // namespace bookstore::platform
