#pragma once

#include <string>

#include "absl/status/status.h"
#include "ids/ids.h"
#include "orchestrator/admin_api/admin_router.h"
#include "orchestrator/route_context.h"

// The routes that manage fraud detection (docs/fraud.md). They forward to the fraud service, and
// respond with 503 `fraud_service_unavailable` while it or its database is unavailable.
namespace bookstore::orchestrator {

inline constexpr char kLabelImportPath[] = "/admin/v1/fraud/labels/import";

// Registers the routes for an order's assessment and label, and to list and import labels.
void add_fraud_label_routes(AdminRouter& router, const RouteContext& context);
// Registers the routes for the block and allow lists.
void add_fraud_list_routes(AdminRouter& router, const RouteContext& context);
// Registers the routes that list, promote and demote models.
void add_fraud_model_routes(AdminRouter& router, const RouteContext& context);

// Records the finding of the reviewer `by` as the order's label. Returns FAILED_PRECONDITION,
// with a message for the reviewer, if the label is refused. Blocks.
absl::Status record_review_label(const RouteContext& context, const http::Exchange& exchange,
                                 const ids::OrderId& order_id, bool is_fraud,
                                 const std::string& by);

// Labels a disputed order as a chargeback, unless it already has a fraud label. If `disputed` is
// false, withdraws a label that this function has stored. Idempotent. Blocks.
absl::Status update_dispute_label(const RouteContext& context, const ids::OrderId& order_id,
                                  bool disputed);

}  // namespace bookstore::orchestrator
