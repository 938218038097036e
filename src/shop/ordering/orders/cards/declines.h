#pragma once

#include <string_view>

namespace bookstore::orders {

// Returns the provider's decline code if a buyer may see it, and otherwise "card_declined". A buyer
// must not learn that a card is reported lost, stolen or fraudulent (docs/protocol.md C6).
std::string_view decline_code_for_buyer(std::string_view decline_code);

// Returns the reason to store for a declined authorisation. Unlike decline_code_for_buyer(), it
// keeps the codes that indicate fraud, for operators.
std::string_view decline_reason(std::string_view decline_code);

// Returns an order's stored reason as its buyer may see it.
std::string_view reason_for_buyer(std::string_view reason);

}  // namespace bookstore::orders
