#pragma once

#include <string_view>

namespace bookstore::checkout {

// `digits` are nobody's card: a wrong digit or two that were swapped. (UnionPay has cards without a
// check digit; of those we cannot tell.)
bool mistyped_card_number(std::string_view digits);

// True when a card number is somewhere in the text, in the groups and digits that people write.
// Phone and order numbers pass but for a few that look like a card in everything.
bool holds_card_number(std::string_view text);

}  // namespace bookstore::checkout
