#pragma once

#include <string>
#include <string_view>

#include "documents/shop.h"
#include "fulfilment/record.h"
#include "json/fwd.h"

// The receipt of a completed order. All functions are pure and thread-safe.
namespace bookstore::documents {

// Returns the schema Receipt of openapi.json. An anonymised order has no `buyer` and no
// `shipping_address`.
json::Object receipt_json(const Shop& shop, const fulfilment::Record& record);

// Returns a printable page in `language`, or in `record.language` if that is empty. The shop's
// default language replaces one without texts.
std::string receipt_html(const Shop& shop, const fulfilment::Record& record,
                         std::string_view language = {});

// Return the schemas Seller and PostalAddress of openapi.json.
json::Object seller_json(const shop::Seller& seller);
json::Object postal_address_json(const orders::ShippingAddress& recipient);

}  // namespace bookstore::documents
