#pragma once

#include <string>

#include "absl/status/status.h"
#include "api/call.h"
#include "contracts/methods.h"
#include "ids/ids.h"
#include "postgres/pool.h"
#include "rpc/client.h"

namespace bookstore::order_routes {

// Adds the author `by` and the identifiers of each order to the labels. The fraud service reports
// the orders that do not exist. Blocks.
absl::Status complete_labels(postgres::Pool& pool, const std::string& by,
                             contracts::fraud::PutLabelsRequest& request);

// Records the finding of the reviewer `by` as the order's label. Returns FAILED_PRECONDITION,
// with a message for the reviewer, if the label is refused. Blocks.
absl::Status record_review_label(rpc::Client& fraud, const api::Call& call,
                                 const ids::OrderId& order_id, bool is_fraud,
                                 const std::string& by);

// Labels a disputed order as a chargeback, unless it already has a fraud label. If `fraud_claimed`
// is false, withdraws a label that this function has stored. Idempotent. Blocks.
absl::Status update_dispute_label(rpc::Client& fraud, postgres::Pool& pool,
                                  const ids::OrderId& order_id, bool fraud_claimed);

}  // namespace bookstore::order_routes
