#include "orders/cards/card_budget.h"

#include <algorithm>
#include <array>

namespace bookstore::orders {

CardDecision decide_card(std::span<const UnconfirmedCard> cards, size_t cards_max,
                         base::WallMs now_ms) {
  // A card that is already counted may be sent again, for example with a corrected security code.
  if (cards.size() < cards_max || std::ranges::any_of(cards, &UnconfirmedCard::is_requested))
    return {CardDecision::Kind::kAllowed};
  size_t settled = 0;
  for (const UnconfirmedCard& card : cards) {
    if (card.pending || ++settled < cards_max) continue;
    const base::DurationMs left_ms = card.last_used_ms + kCardBudgetWindowMs - now_ms;
    return {CardDecision::Kind::kExhausted, std::min(left_ms, kCardBudgetWindowMs)};
  }
  return {CardDecision::Kind::kPending};
}

namespace {

// Codes that help a buyer to correct the form or are as unspecific as card_declined.
constexpr auto kDeclineCodesForBuyers = std::to_array<std::string_view>(
    {"authentication_failed", "do_not_honor", "expired_card", "incorrect_cvc", "incorrect_number",
     "insufficient_funds", "invalid_expiry", "invalid_holder_name", "processing_error"});

bool indicates_fraud(std::string_view code) {
  return code == "fraudulent" || code == "lost_card" || code == "stolen_card";
}

}  // namespace

std::string_view decline_code_for_buyer(std::string_view decline_code) {
  return std::ranges::count(kDeclineCodesForBuyers, decline_code) > 0 ? decline_code
                                                                      : "card_declined";
}

std::string_view decline_reason(std::string_view decline_code) {
  return indicates_fraud(decline_code) ? decline_code : decline_code_for_buyer(decline_code);
}

std::string_view reason_for_buyer(std::string_view reason) {
  return indicates_fraud(reason) ? "card_declined" : reason;
}

}  // namespace bookstore::orders
