#pragma once

#include "base/clock.h"
#include "base/random.h"
#include "payment/provider.h"

namespace bookstore::payment {

// Checks the behaviour of an Provider and its ledger that the payment service relies on, and
// reports each violation as a failure of the running test. Uses Stripe's test payment methods and
// new order ids.
void check_intent_provider_contract(Provider& provider, ProviderLedger& ledger,
                                    const base::Clock& clock, base::Random& random);

}  // namespace bookstore::payment
