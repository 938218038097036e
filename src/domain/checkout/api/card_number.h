#pragma once

#include <string_view>

namespace bookstore::checkout {

// Returns true if `digits` fails the Luhn check, which indicates a wrong or transposed digit.
// Always false for brands that issue cards without a check digit (UnionPay).
bool mistyped_card_number(std::string_view digits);

// Returns true if `text` contains a card number, allowing for common separators and non-ASCII
// digits. Used to keep card numbers out of stored fields. A few phone and order numbers that match
// a card's prefix, length and check digit are false positives.
bool contains_card_number(std::string_view text);

}  // namespace bookstore::checkout
