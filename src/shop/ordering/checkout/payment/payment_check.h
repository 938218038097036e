#pragma once

#include <string>

#include "ids/ids.h"

namespace bookstore::checkout {

// A shopper's request for the status of an order's payment.
struct PaymentCheck {
  enum class SandboxChallenge { kNone, kPassed, kFailed };
  ids::OrderId order_id;
  SandboxChallenge sandbox_challenge = SandboxChallenge::kNone;
  std::string traceparent = {};
};

struct PaymentCheckResult {
  enum class Kind {
    kSeeOrder,        // The order's state is the result. If it still awaits payment, check again.
    kActionRequired,  // The shopper must complete a challenge.
    kPaymentUnavailable,
  };
  Kind kind = Kind::kSeeOrder;
  std::string client_secret = {};  // For kActionRequired. Must not be stored or logged.
};

}  // namespace bookstore::checkout
