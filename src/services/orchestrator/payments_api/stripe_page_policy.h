#pragma once

#include <string>
#include <string_view>

namespace bookstore::orchestrator {

// Returns the Content-Security-Policy `policy` with the sources that Stripe.js, the Payment Element
// and 3-D Secure need (https://docs.stripe.com/security/guide#content-security-policy). It omits
// those for the Address Element and for Link, which the shop does not use.
std::string with_stripe_sources(std::string_view policy);

}  // namespace bookstore::orchestrator
