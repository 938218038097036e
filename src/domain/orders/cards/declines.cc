#include "orders/cards/declines.h"

#include <algorithm>
#include <array>

#include "orders/order.h"

namespace bookstore::orders {
namespace {

constexpr auto kPlatformFailures =
    std::to_array<std::string_view>({"", "aborted", "aborted_by_operator", "amount_differs",
                                     kReasonCanceled, "canceled_by_operator", "capture_declined",
                                     kReasonLost, "out_of_stock", "unknown_book", "unknown_token"});

// Codes that help a buyer to correct the form or are as unspecific as card_declined.
constexpr auto kDeclineCodesForBuyers = std::to_array<std::string_view>(
    {"authentication_failed", "do_not_honor", "expired_card", "incorrect_cvc", "incorrect_number",
     "insufficient_funds", "invalid_expiry", "invalid_holder_name", "processing_error"});

}  // namespace

bool is_card_decline(std::string_view reason) {
  // The reason of an order that needs attention starts with the participant's name.
  if (reason.starts_with("inventory: ") || reason.starts_with("payment: ")) return false;
  return std::ranges::count(kPlatformFailures, reason) == 0;
}

std::string_view decline_code_for_buyer(std::string_view decline_code) {
  return std::ranges::count(kDeclineCodesForBuyers, decline_code) > 0 ? decline_code
                                                                      : "card_declined";
}

std::string_view reason_for_buyer(State state, std::string_view reason) {
  const bool may_be_from_provider = state == State::kExecuting || state == State::kFailed;
  return may_be_from_provider && is_card_decline(reason) ? decline_code_for_buyer(reason) : reason;
}

}  // namespace bookstore::orders
