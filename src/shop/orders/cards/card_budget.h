#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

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

// Returns the provider's decline code if a buyer may see it, and otherwise "card_declined". A buyer
// must not learn that a card is reported lost, stolen or fraudulent (docs/protocol.md C6).
std::string_view decline_code_for_buyer(std::string_view decline_code);

// Returns the reason to store for a declined authorisation. Unlike decline_code_for_buyer(), it
// keeps the codes that indicate fraud, for operators.
std::string_view decline_reason(std::string_view decline_code);

// Returns an order's stored reason as its buyer may see it.
std::string_view reason_for_buyer(std::string_view reason);

}  // namespace bookstore::orders
