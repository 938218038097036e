#pragma once

#include <string>
#include <string_view>

#include "base/deadline.h"
#include "checkout/api/response.h"
#include "checkout/idempotency/hmac_keys.h"
#include "crypto/customer_token.h"
#include "orders/store.h"
#include "postgres/pool.h"

namespace bookstore::checkout {

// Returns the status of the purchase made with an Idempotency-Key, for a client that missed the
// checkout's response. The result is 200 with the current order, the stored rejection, 409
// `in_progress` or `order_lost`, or 404 `no_such_purchase` if nothing was ordered and the request
// may be sent again. A missing or malformed key, or one under 16 characters, yields 400, and a
// database error 503. Read-only; blocks on the database.
//
// For one day after the order was created, the response includes the customer token (the shopper's
// bearer token), as the missed response did. The client needs it to find or cancel the order, and
// the key is as secret as the token. The response contains no address.
Response status_by_key(postgres::Pool& pool, const HmacKeys& keys,
                       const crypto::CustomerTokens& tokens, std::string_view idempotency_key,
                       const std::string& trace_id, base::Deadline deadline);

}  // namespace bookstore::checkout
