#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "payment/provider.h"

namespace bookstore::payment {

// The rules by which the simulated payment provider (sandbox.h) approves and declines cards.
// README.md in this folder lists the test cards. All functions are pure.

// A fault to inject into one step of a payment. Becomes a row of sandbox.fault; `kind` is the
// stored name of a FaultKind (sandbox_faults.h), such as "lost_before".
struct Fault {
  std::string_view step;
  std::string_view kind;
  int calls = 1;  // Number of calls affected.
  base::DurationMs delay_ms = 0;
};

// Validates a card as of `now_ms` and returns a provider token that ends in `token_suffix`, or a
// decline code. Accepts every valid card except the card processors' public test numbers
// (400000000000xxxx):
// - Declined here: …0127 and …0101 incorrect_cvc, …0069 expired_card, …0119 processing_error.
// - Declined at authorisation: …0002 card_declined, …9995 insufficient_funds, …9987 lost_card,
//   …9979 stolen_card.
//
// The number 4000 0099 NNxx xxxc (c: Luhn check digit) selects the fault scenario NN, from 01 to
// 15, for any digits x, so that many shoppers can run one scenario with distinct cards. The token
// encodes the scenario or the later decline code, so the sandbox stores no card numbers.
TokeniseResponse tokenise_card(const Card& card, std::string_view cvc, base::WallMs now_ms,
                               std::string_view token_suffix);

// Returns the code with which an authorisation of this token is declined, or an empty string if it
// is approved. A token that the sandbox did not issue yields "unknown_token".
std::string authorisation_decline_code(std::string_view provider_token);
// Returns the faults of the token's scenario, in static storage. Empty for an ordinary card.
std::span<const Fault> faults_of(std::string_view provider_token);

}  // namespace bookstore::payment
