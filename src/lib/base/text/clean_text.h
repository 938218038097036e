#pragma once

#include <string>
#include <string_view>

// Normalisation of typed or pasted user input. Phones add trailing spaces, web pages and word
// processors insert no-break and zero-width characters, and some keyboards produce full-width
// digits. Every input field passes through clean_text() or clean_code() before validation. Invalid
// UTF-8 and control characters other than whitespace are preserved, so that validation rejects
// them. Both functions are idempotent and thread-safe.
namespace bookstore::base {

// Normalises free text, such as names, streets, titles and notes. Trims Unicode whitespace and
// collapses each inner run of it to one space. Removes invisible characters, but keeps zero-width
// joiners and non-joiners between two characters, which Persian, Indic scripts and emoji need.
std::string clean_text(std::string_view text);

// Normalises identifiers, such as card numbers, postal codes, ISBNs and e-mail addresses. Works
// like clean_text(), but also removes all joiners and maps non-ASCII digits, full-width characters,
// dashes and ideographic full stops to ASCII.
std::string clean_code(std::string_view text);

// Returns true for the ASCII digits, regardless of the locale.
constexpr bool is_digit(char c) {
  return '0' <= c && c <= '9';
}

}  // namespace bookstore::base
