#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "payment/provider.h"

namespace bookstore::payment {

// Returns the entries of the provider's ledger (ProviderLedger) that `intent` stands for, in the
// order of their keys. Pure.
//
//   requires_confirmation                                 none
//   requires_action, processing, requires_payment_method  ORDER:authorise open
//   requires_capture                                      ORDER:authorise approved
//   succeeded                                             the same, and ORDER:capture approved
//   canceled                                              ORDER:authorise closed
//
// The capture has the amount received, and the reason `refunded` if all of it was refunded.
std::vector<ProviderOperation> operations_of(const PaymentIntent& intent,
                                             const std::string& order_id,
                                             const std::string& key_hash, base::WallMs created_ms);

// Returns true if the intent was captured and the whole amount has been refunded.
bool is_fully_refunded(const PaymentIntent& intent);

}  // namespace bookstore::payment
