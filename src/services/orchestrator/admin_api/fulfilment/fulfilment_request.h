#pragma once

#include <string>

#include "checkout/api/field_reader.h"
#include "fulfilment/plan.h"

// Reads the bodies of the fulfilment routes. Invalid fields are recorded in the reader.
namespace bookstore::orchestrator {

fulfilment::ShipmentRequest read_shipment_request(checkout::FieldReader& reader);
// A preview needs no reason.
fulfilment::RefundRequest read_refund_request(checkout::FieldReader& reader, bool preview);
std::string read_provider_refund_id(checkout::FieldReader& reader);
// Returns nullopt if the field is absent or is not a boolean, which is also recorded as an error.
std::optional<bool> read_optional_flag(checkout::FieldReader& reader, std::string_view name);

}  // namespace bookstore::orchestrator
