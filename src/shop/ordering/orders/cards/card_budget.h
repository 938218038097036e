#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "base/clock.h"

// The card budget limits how many unconfirmed cards one client can send to the payment provider in
// an hour (docs/protocol.md C5). A card is unconfirmed unless its latest order from that client has
// completed, so declines of every kind count, and so do outcomes that are not known yet.
namespace bookstore::orders {

// An hour, plus a minute for the time between the reservation and the call to the provider.
inline constexpr base::DurationMs kCardBudgetWindowMs = 61 * 60'000;

// An unconfirmed card that the client has used within the window.
struct UnconfirmedCard {
  base::WallMs last_used_ms = 0;
  bool pending = false;       // Its order is being processed and normally ends within seconds.
  bool is_requested = false;  // It is the card of the checkout that is being decided.
};

struct CardDecision {
  enum class Kind : uint8_t {
    kAllowed,
    kKnown,      // Allowed regardless of the budget: this buyer has paid with the card before.
    kPending,    // The budget is full, but a pending order may free part of it.
    kExhausted,  // The budget is full until a card leaves the window.
  };
  Kind kind = Kind::kAllowed;
  base::DurationMs retry_after_ms = 0;  // For kExhausted.

  bool allowed() const { return kind == Kind::kAllowed || kind == Kind::kKnown; }
};

// Decides whether a client may send a card to the provider. `cards` must be sorted newest first,
// and `cards_max` must be positive. Never returns kKnown.
CardDecision decide_card(std::span<const UnconfirmedCard> cards, size_t cards_max,
                         base::WallMs now_ms);

}  // namespace bookstore::orders
