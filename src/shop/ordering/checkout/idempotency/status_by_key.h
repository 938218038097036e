#pragma once

#include <string>
#include <string_view>

#include "base/deadline.h"
#include "checkout/api/response.h"
#include "checkout/idempotency/hmac_keys.h"
#include "keys/customer_token.h"
#include "orders/store.h"
#include "postgres/pool.h"

namespace bookstore::checkout {

// The credentials and context of a lookup by key.
struct KeyLookup {
  std::string_view idempotency_key;
  std::string_view recovery_secret;  // Empty if the header was missing.
  std::string_view customer_id;      // From a verified customer token. Empty if none was sent.
  std::string trace_id;
  base::WallMs now_ms = 0;
};

// Returns the status of the purchase made with an Idempotency-Key, for a client that missed the
// checkout's response. The result is 200 with the current order, the stored rejection, 409
// `in_progress` or `order_lost`, or 404 `no_such_purchase` if nothing was ordered and the request
// may be sent again. A missing or malformed key, one under 16 characters, or a malformed secret
// yields 400, and a database error 503. Read-only; blocks on the database.
//
// The key alone yields only the order's status, or `order_declined` in place of the stored
// rejection. The details need the token of the order's customer or the checkout's Recovery-Secret.
// The secret also yields the customer token of the missed response, and expires with that token.
Response status_by_key(postgres::Pool& pool, const HmacKeys& keys,
                       const keys::CustomerTokens& tokens, const KeyLookup& lookup,
                       base::Deadline deadline);

}  // namespace bookstore::checkout
