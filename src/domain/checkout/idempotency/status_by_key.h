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

// What became of the purchase under an Idempotency-Key, for a page that was closed before the
// answer came: the order as it is now, the refusal that was answered, `in_progress`, or
// `no_such_purchase` when nothing was ordered and the form may be sent again. Changes nothing. As
// the answer that was missed, it brings the customer's token, for a day: without it that page could
// neither cancel the order nor find it again. The key is as good a secret as the token. No address.
// Blocks in the database.
Answer report_purchase(postgres::Pool& pool, const Keys& keys, const crypto::CustomerTokens& tokens,
                       std::string_view idempotency_key, const std::string& trace_id,
                       base::Deadline deadline);

}  // namespace bookstore::checkout
