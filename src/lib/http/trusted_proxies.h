#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip_address.h"
#include "http/message.h"

namespace bookstore::http {

// Returns the network that counts as one client: an IPv4 address, or the /64 of an IPv6 address,
// because a subscriber can use any address in it.
base::IpAddress client_network(const base::IpAddress& address);
bool is_loopback(const base::IpAddress& address);

// The set of reverse proxies whose X-Forwarded-For header is trusted. The default is the loopback
// addresses. Immutable and thread-safe.
class TrustedProxies {
 public:
  TrustedProxies();
  // Parses a comma-separated list of networks or addresses, such as "127.0.0.0/8,::1,10.1.0.0/16".
  // An empty list trusts no proxy. Returns nullopt if an element is malformed.
  static std::optional<TrustedProxies> parse(std::string_view list);

  // Returns the client's IP address. This is the peer address unless the peer is a trusted proxy,
  // in which case it is the rightmost untrusted hop in X-Forwarded-For, or the leftmost hop if all
  // are trusted. Only the 32 rightmost hops are read. A malformed hop and everything to its left
  // are ignored, because they may be forged. A hop may have a port ("192.0.2.1:80",
  // "[2001:db8::1]:80").
  std::string client_address(const Request& request) const;
  // Returns true if a trusted proxy reports in X-Forwarded-Proto that the client used HTTPS.
  bool is_https(const Request& request) const;
  bool trusts(const base::IpAddress& address) const;

 private:
  explicit TrustedProxies(std::vector<base::IpNetwork> networks) : networks_(std::move(networks)) {}

  std::vector<base::IpNetwork> networks_;
};

}  // namespace bookstore::http
