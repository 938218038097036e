#pragma once

#include <optional>

#include "checkout/context.h"
#include "checkout/payment/card_facts.h"
#include "checkout/validation/step_runner.h"

namespace bookstore::checkout {

struct RegisteredMethod {
  std::optional<CardFacts> card;
  // With `card`, its outputs have the token and payment's events. Otherwise it is the report of the
  // whole validation: the provider has no such card, or is unavailable.
  ValidationReport report;
};

// Reads the request's payment method through the payment service, which sends nothing to the card's
// issuer. Blocks at most until `input.deadline`.
RegisteredMethod register_payment_method(Context& context, const ValidationInput& input);

}  // namespace bookstore::checkout
