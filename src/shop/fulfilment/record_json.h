#pragma once

#include "fulfilment/record.h"
#include "json/json.h"

namespace bookstore::fulfilment {

// Returns the admin API's Fulfilment object (schemas.json) of a completed order. It contains the
// operators' refund reasons, restocking, disputes and unmatched refunds, which are not for buyers.
// `now_ms` determines the actions that each refund allows.
json::Object fulfilment_json(const Record& record, base::WallMs now_ms);

// Returns {currency, minor} for an amount in the order's currency.
json::Object money_json(const Record& record, int64_t amount_minor);

}  // namespace bookstore::fulfilment
