#pragma once

#include "absl/status/statusor.h"
#include "orchestrator/route_context.h"
#include "outbox/mime.h"

namespace bookstore::orchestrator {

// An order link lets its holder cancel orders.
enum class OrderLink { kValid, kRedacted };

// Renders the e-mail of `message` from the current state of its order, which it reads through
// `pool`. The errors are those of outbox::MailComposer. Blocks. Thread-safe.
absl::StatusOr<outbox::Mail> compose_mail(const RouteContext& context, postgres::Pool& pool,
                                          const outbox::Message& message, OrderLink link);

}  // namespace bookstore::orchestrator
