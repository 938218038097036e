#pragma once

#include "base/ip_address.h"

namespace bookstore::covers {

// Whether an address belongs to the internet at large. Whoever may name addresses for this machine
// to ask must not reach what only this machine can: itself, its network, its cloud's own services.
bool is_public(const base::IpAddress& address);

}  // namespace bookstore::covers
