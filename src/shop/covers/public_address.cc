#include "covers/public_address.h"

#include <algorithm>
#include <vector>

#include "base/check.h"

namespace bookstore::covers {
namespace {

// Returns the ranges of the IANA special-purpose address registries that IpAddress::is_local() does
// not cover: shared address space, protocol assignments, documentation, benchmarking, multicast and
// reserved ranges. Also includes the IPv6 prefixes that embed an arbitrary IPv4 address.
std::vector<base::IpNetwork> special_networks() {
  std::vector<base::IpNetwork> networks;
  for (const char* text :
       {"100.64.0.0/10",   "192.0.0.0/24",   "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15",
        "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/4",  "240.0.0.0/4",    "::/96",
        "64:ff9b::/96",    "64:ff9b:1::/48", "100::/64",     "2001::/23",      "2001:db8::/32",
        "2002::/16",       "3fff::/20",      "5f00::/16",    "fec0::/10",      "ff00::/8"}) {
    const auto network = base::IpNetwork::parse(text);
    BOOKSTORE_CHECK(network.has_value(), text);
    networks.push_back(*network);
  }
  return networks;
}

}  // namespace

bool is_public(const base::IpAddress& address) {
  static const std::vector<base::IpNetwork>& special = *new std::vector(special_networks());
  return !address.is_local() &&
         std::none_of(special.begin(), special.end(),
                      [&](const base::IpNetwork& network) { return network.contains(address); });
}

}  // namespace bookstore::covers
