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

// The Recovery-Secret header (ADR 62). A client sends it with a checkout, and again with the lookup
// by idempotency key if the response was lost. It proves that the lookup comes from the buyer,
// which the key does not: clients log keys and derive them from order numbers.

// The `detail` of the problem `recovery_secret_invalid`.
inline constexpr std::string_view kRecoverySecretHint =
    "Send 32 random bytes as 64 lowercase hexadecimal digits, such as the output of `openssl rand "
    "-hex 32`, that are unrelated to the Idempotency-Key.";

// Returns true if `secret` is empty (the header is optional) or has the required form: 64 lowercase
// hexadecimal digits, at least 10 of them different, that neither contain nor are part of
// `idempotency_key`. This rejects counters and padding, but cannot prove randomness. A random
// secret is rejected with a probability of about 1e-12.
bool valid_recovery_secret(std::string_view secret, std::string_view idempotency_key);

// Returns the 32 bytes that are stored in place of `secret`, or "" if it is empty. The result
// depends on the key, so that a secret that is used twice does not link two orders.
std::string recovery_hash(std::string_view secret, std::string_view idempotency_key);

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
