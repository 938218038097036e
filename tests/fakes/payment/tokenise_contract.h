#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "rpc/client.h"

namespace bookstore::payment {

// Contract test for the behaviour of Payment.Tokenise that checkout relies on. It runs against the
// real service and against each fake, so that tests cannot pass with a fake where the service would
// fail. Returns one message per violation, or an empty vector if `payment` satisfies the contract.
std::vector<std::string> tokenise_contract_violations(rpc::Client& payment,
                                                      const base::Clock& clock,
                                                      base::Random& random);

}  // namespace bookstore::payment
