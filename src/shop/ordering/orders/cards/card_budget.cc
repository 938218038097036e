#include "orders/cards/card_budget.h"

#include <algorithm>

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

}  // namespace bookstore::orders
