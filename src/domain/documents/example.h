#pragma once

#include <memory>

#include "documents/shop.h"
#include "fulfilment/record.h"
#include "json/json.h"

// An invented shop and order that set every variable. Templates are checked against them, so the
// known variables are exactly those that variables.h produces. All functions are pure.
namespace bookstore::documents {

Shop example_shop(std::shared_ptr<const Templates> templates);

// A completed gift order with a voucher, two tax rates, a partial shipment, a refund and a
// withdrawal.
fulfilment::Record example_record();

// Return the variables of each format text and of each document, by name. No array is empty.
json::Object example_format_variables();
json::Object example_variables(std::shared_ptr<const Templates> templates);

}  // namespace bookstore::documents
