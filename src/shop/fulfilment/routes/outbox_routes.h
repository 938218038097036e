#pragma once

#include "api/call.h"
#include "fulfilment/routes/mail.h"
#include "keys/platform_key.h"

namespace bookstore::fulfilment_routes {

// Adds the admin routes of the change feed, the messages and the webhook endpoints
// (docs/integrations.md). `platform_key` encrypts the endpoints' secrets and must outlive the
// server.
void add_outbox_routes(api::Routes& routes, const Mailer& mailer,
                       const keys::KeyRing& platform_key);

}  // namespace bookstore::fulfilment_routes
