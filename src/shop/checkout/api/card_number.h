#pragma once

#include <string>
#include <string_view>

namespace bookstore::checkout {

// Returns true if `digits` fails the Luhn check, which indicates a wrong or transposed digit.
// Always false for brands that issue cards without a check digit (UnionPay).
bool mistyped_card_number(std::string_view digits);

// Returns the form of a card number that the request fingerprint covers: its brand, length, last
// four digits and Luhn remainder. A hash of more digits could be reversed by trying every number.
// The remainder is 0 for every valid number, and changes when one wrong digit is corrected.
std::string masked_card_number(std::string_view digits);

// Returns true if `text` contains a card number, allowing for common separators and non-ASCII
// digits. Used to keep card numbers out of stored fields. A few phone and order numbers that match
// a card's prefix, length and check digit are false positives. Digits in a UUID are ignored.
bool contains_card_number(std::string_view text);

}  // namespace bookstore::checkout
