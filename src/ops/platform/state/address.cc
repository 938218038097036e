#include "platform/state/address.h"

#include <charconv>
#include <string_view>

namespace bookstore::platform {

absl::StatusOr<Address> parse_address(const std::string& url) {
  auto invalid = absl::InvalidArgumentError(
      "'" + url + "' is not a valid address; expected a form like http://127.0.0.1:8080");
  std::string_view rest = url;
  if (rest.starts_with("http://")) rest.remove_prefix(7);
  if (rest.ends_with('/')) rest.remove_suffix(1);
  Address address{.host = std::string(rest)};
  if (const size_t colon = rest.rfind(':'); colon != rest.npos) {
    address.host = std::string(rest.substr(0, colon));
    const std::string_view port = rest.substr(colon + 1);
    const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), address.port);
    if (error != std::errc() || end != port.data() + port.size() || address.port == 0)
      return invalid;
  }
  if (address.host.empty() || address.host.find_first_of("/?#@ ") != std::string::npos)
    return invalid;
  if (address.host == "localhost") address.host = "127.0.0.1";
  return address;
}

}  // namespace bookstore::platform
