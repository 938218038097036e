#pragma once

#include "absl/status/status.h"
#include "base/deadline.h"
#include "ids/ids.h"
#include "postgres/pool.h"

namespace bookstore::outbox {

// Queues an `order_link` e-mail to the address of the order. The link is created when the e-mail is
// sent, so no token is stored. Queues at most one e-mail per order in each five-minute period, and
// none while another is pending. Blocks on the database. Thread-safe.
absl::Status queue_order_link(postgres::Pool& pool, const ids::OrderId& order_id,
                              base::Deadline deadline);

}  // namespace bookstore::outbox
