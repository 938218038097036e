#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bookstore::http {

// A host name or IP address and a TCP port. An IPv6 host is stored without brackets.
struct Address {
  std::string host;
  int port = 0;
};

// Parses HOST:PORT, such as "127.0.0.1:7102", "db.internal:0" or "[::1]:80". Returns nullopt if the
// text is malformed. Does not resolve the host.
std::optional<Address> parse_address(std::string_view text);

}  // namespace bookstore::http
