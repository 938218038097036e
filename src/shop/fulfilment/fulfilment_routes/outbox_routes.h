#pragma once

#include "orchestrator/admin_api/admin_router.h"

// The admin routes of the outbox (docs/integrations.md). `context` must outlive the server.
namespace bookstore::orchestrator {

// GET /admin/v1/changes
void add_change_feed_route(AdminRouter& router, const RouteContext& context);
// /admin/v1/messages: lists, shows and retries e-mails and webhook deliveries.
void add_message_routes(AdminRouter& router, const RouteContext& context);
// /admin/v1/webhooks: lists, creates and deletes endpoints.
void add_webhook_endpoint_routes(AdminRouter& router, const RouteContext& context);

}  // namespace bookstore::orchestrator
