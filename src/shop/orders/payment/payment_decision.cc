#include "orders/payment/payment_decision.h"

#include <algorithm>

#include "orders/cards/card_budget.h"
#include "orders/order.h"

namespace bookstore::orders {

PaymentDecision decide_payment(const PaymentFacts& facts) {
  switch (facts.authorisation) {
    case Authorisation::kAuthorised:
      return {facts.needs_review ? State::kInReview : State::kSubmitting};
    case Authorisation::kDeclined:
      return {State::kRejected, std::string(decline_reason(facts.decline_code)), true};
    case Authorisation::kUnavailable:
      return {State::kRejected, std::string(kReasonUnavailable)};
    case Authorisation::kPending:
    case Authorisation::kActionRequired:
      break;
  }
  if (facts.expired) return {State::kRejected, std::string(kReasonPaymentAbandoned)};
  return {};
}

base::DurationMs payment_poll_delay_ms(int64_t calls) {
  constexpr base::DurationMs kFirstMs = 1'000, kLongestMs = 30'000;
  return std::min(kFirstMs << (std::clamp<int64_t>(calls, 1, 6) - 1), kLongestMs);
}

}  // namespace bookstore::orders
