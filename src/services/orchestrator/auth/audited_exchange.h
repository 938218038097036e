#pragma once

#include <memory>
#include <string>

#include "http/router.h"
#include "operators/audit_log.h"
#include "operators/authenticator.h"
#include "orchestrator/auth/route_access.h"
#include "orchestrator/route_context.h"

namespace bookstore::orchestrator {

// Returns the audit entry for a request, without a result. The target consists of the path
// parameters. The query and the body are omitted, because they may contain personal data. A
// parameter that contains a card number is masked.
operators::AuditEntry audit_entry_for(const RouteContext& context, const http::Request& request,
                                      const RouteAccess& access, const operators::Token& token);

// Returns an exchange that forwards to `exchange` and records `entry` before it responds. The
// result is "ok" for a 2xx status, "failed" for 4xx, and "unknown" for 5xx or no response, after
// which the action may have taken effect.
std::shared_ptr<http::Exchange> record_response(const RouteContext& context,
                                                std::shared_ptr<http::Exchange> exchange,
                                                operators::AuditEntry entry);

// These require an exchange from record_response(), which AdminRouter passes to every handler other
// than a GET handler. Call them before responding. Not thread-safe.

// Returns the name of the caller's token.
std::string token_name_of(http::Exchange& exchange);
// Appends `detail`, which must not contain personal data, to the target of the audit entry.
void extend_audit_target(http::Exchange& exchange, const std::string& detail);

}  // namespace bookstore::orchestrator
