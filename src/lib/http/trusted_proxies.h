#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip_address.h"
#include "http/message.h"

namespace bookstore::http {

// Whose word about a request's origin is believed. A value; by default this machine's own.
class TrustedProxies {
 public:
  TrustedProxies();
  // "127.0.0.0/8,::1,10.1.0.0/16": networks or addresses, separated by commas; "" trusts nobody.
  // Empty when one of them is neither.
  static std::optional<TrustedProxies> parse(std::string_view list);

  // Where the request comes from: the peer, or, where the peer is a trusted proxy, the right-most
  // hop of X-Forwarded-For that is none. A hop that is no address is believed as little as all that
  // stands left of it: whoever wrote it could have written anything there. A hop may carry a port
  // ("192.0.2.1:80", "[2001:db8::1]:80").
  std::string client_of(const Request& request) const;

 private:
  explicit TrustedProxies(std::vector<base::IpNetwork> networks) : networks_(std::move(networks)) {}
  bool trusts(const base::IpAddress& address) const;

  std::vector<base::IpNetwork> networks_;
};

}  // namespace bookstore::http
