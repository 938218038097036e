#pragma once

#include <string_view>

namespace bookstore::orders {

// Returns the provider's decline code if a buyer may see it, and otherwise "card_declined". A buyer
// must not learn that a card is reported lost, stolen or fraudulent (docs/protocol.md C6).
std::string_view decline_code_for_buyer(std::string_view decline_code);

}  // namespace bookstore::orders
