#include "catalogue/isbn.h"

#include <algorithm>

#include "base/text/clean_text.h"

namespace bookstore::catalogue {
namespace {

// Returns the sum of the digits with alternating weights 1 and 3.
int weighted_sum13(std::string_view digits) {
  int sum = 0;
  for (size_t at = 0; at < digits.size(); ++at) sum += (digits[at] - '0') * (at % 2 == 0 ? 1 : 3);
  return sum;
}

// Verifies the ISBN-10 checksum (weights 10, 9, … 1). Only the last character may be X (ten).
bool valid_isbn10(std::string_view text) {
  if (text.size() != 10) return false;
  int sum = 0;
  for (int at = 0; at < 10; ++at) {
    const char c = text[static_cast<size_t>(at)];
    if (!base::is_digit(c) && !(at == 9 && c == 'X')) return false;
    sum += (c == 'X' ? 10 : c - '0') * (10 - at);
  }
  return sum % 11 == 0;
}

std::string isbn13_of(std::string_view isbn10) {
  std::string isbn = "978" + std::string(isbn10.substr(0, 9));
  isbn += static_cast<char>('0' + (10 - weighted_sum13(isbn) % 10) % 10);
  return isbn;
}

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Returns the length of a leading "ISBN" or "EAN" label (any case), or 0 if there is none.
size_t label_size(std::string_view text) {
  for (const std::string_view label : {"isbn", "ean"}) {
    if (text.size() >= label.size() &&
        std::equal(label.begin(), label.end(), text.begin(),
                   [](char lower, char c) { return (c | 0x20) == lower; })) {
      return label.size();
    }
  }
  return 0;
}

// Strips a label such as "ISBN", "e-ISBN", "ISBN-13:", "ISBN 10" or "urn:isbn:".
std::string_view without_label(std::string_view text) {
  const auto skip_punctuation = [](std::string_view rest) {
    while (!rest.empty() && !base::is_digit(rest.front()) && !is_letter(rest.front()))
      rest.remove_prefix(1);
    return rest;
  };
  for (size_t at = 0; at < text.size() && !base::is_digit(text[at]); ++at) {
    const size_t label = label_size(text.substr(at));
    const bool within_a_word = at > 0 && is_letter(text[at - 1]);  // Skips "ocean"; allows "eISBN".
    if (label == 0 || (label == 3 && within_a_word)) continue;
    text = skip_punctuation(text.substr(at + label));
    const bool has_length_suffix = text.starts_with("13") || text.starts_with("10");
    return has_length_suffix && text.size() > 2 && !base::is_digit(text[2]) ? text.substr(2) : text;
  }
  return text;
}

}  // namespace

bool valid_isbn13(std::string_view text) {
  if (text.size() != 13 || (!text.starts_with("978") && !text.starts_with("979"))) return false;
  for (const char c : text)
    if (!base::is_digit(c)) return false;
  return weighted_sum13(text) % 10 == 0;
}

std::optional<std::string> read_isbn(std::string_view text) {
  const std::string cleaned = base::clean_code(text);
  std::string_view unlabelled = without_label(cleaned);
  // Drops the binding that library records append: "0306406152 (pbk.)".
  if (const size_t end = unlabelled.find('('); end != 0) unlabelled = unlabelled.substr(0, end);
  std::string isbn;
  for (const char c : unlabelled) {
    if (static_cast<unsigned char>(c) >= 0x80 || isbn.size() > 14) return std::nullopt;
    if (base::is_digit(c) || is_letter(c)) isbn += c == 'x' ? 'X' : c;
  }
  if (valid_isbn13(isbn)) return isbn;
  if (valid_isbn10(isbn)) return isbn13_of(isbn);
  // Spreadsheets treat an ISBN as a number, which drops a leading 0 and may append ".0". Books from
  // before 1970 also have nine digits.
  if (valid_isbn10("0" + isbn)) return isbn13_of("0" + isbn);
  if (unlabelled.ends_with(".0")) return read_isbn(unlabelled.substr(0, unlabelled.size() - 2));
  return std::nullopt;
}

}  // namespace bookstore::catalogue
