#pragma once

#include "base/ip_address.h"

namespace bookstore::covers {

// Returns true if `address` is globally routable. Protects cover downloads against server-side
// request forgery (SSRF): an imported URL must not reach this host, its private network or cloud
// metadata services. Thread-safe.
bool is_public(const base::IpAddress& address);

}  // namespace bookstore::covers
