#pragma once

#include <string>
#include <string_view>

// Text as people type and paste it, made into what they meant: phones add blanks, web pages and
// word processors have no-break and zero-width characters, some keyboards write full-width digits.
// Every field goes through one of these two before anything else looks at it. Bytes that are no
// UTF-8 and control characters other than blanks are left as they are, for the reader to refuse.
namespace bookstore::base {

// For what people read: names, streets, titles, notes. Any run of blanks (no-break, ideographic,
// tabs, line ends) becomes one space, none is left at the ends. What cannot be seen goes, but for
// the joiners between two characters: Persian, Indic scripts and emoji are spelt with them.
std::string clean_text(std::string_view text);

// For what machines compare: card numbers, postal codes, ISBNs, e-mail addresses, ids. As
// clean_text, and no joiner stays, digits of other scripts and full-width characters become ASCII,
// and whatever looks like a hyphen is one.
std::string clean_code(std::string_view text);

// ASCII's ten, whatever the locale.
constexpr bool is_digit(char c) {
  return '0' <= c && c <= '9';
}

}  // namespace bookstore::base
