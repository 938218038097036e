#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkout/pricing.h"
#include "json/fwd.h"
#include "money/money.h"
#include "orders/order.h"

// The JSON of lines and totals, which quotes, orders and order lists share. It only adds up stored
// parts, and never applies a rate or a price again.
namespace bookstore::checkout {

json::Object delivery_option_json(const selling::DeliveryOption& option,
                                  const std::string& currency);
json::Array lines_json(const std::vector<orders::Line>& lines, const std::string& currency);

// Adds `totals`, `delivery_days` and, if there is one, `voucher` to `order`.
void add_totals(json::Object& order, const std::vector<orders::Line>& lines,
                const money::Money& total, const orders::PriceTerms& terms);

// Returns the body of the response to POST /v1/quotes.
std::string quote_body(const PricedOrder& priced);

}  // namespace bookstore::checkout
