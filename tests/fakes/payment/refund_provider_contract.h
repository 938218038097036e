#pragma once

#include "base/clock.h"
#include "base/random.h"
#include "payment/provider.h"
#include "payment/refunds/refund_provider.h"

namespace bookstore::payment {

// Captures a new intent, checks the behaviour of its refunds that the payment service relies on,
// and reports each violation as a failure of the running test.
void check_refund_provider_contract(Provider& intents, RefundProvider& provider,
                                    ProviderLedger& ledger, const base::Clock& clock,
                                    base::Random& random);

}  // namespace bookstore::payment
