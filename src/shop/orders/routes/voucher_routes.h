#pragma once

#include "api/call.h"

namespace bookstore::order_routes {

// Adds the routes under /admin/v1/vouchers. Anyone who knows a code can redeem it, so reading needs
// the same scope as writing, and the audit log records a voucher's id and never its code.
void add_voucher_routes(api::Routes& routes);

}  // namespace bookstore::order_routes
