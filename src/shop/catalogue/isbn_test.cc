#include "catalogue/isbn.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "base/random.h"

namespace bookstore::catalogue {
namespace {

std::string digits(size_t count) {
  std::string text;
  for (size_t i = 0; i < count; ++i) text += static_cast<char>('0' + *rc::gen::inRange(0, 10));
  return text;
}

// Appends the check digit, found by trying each candidate.
std::string with_check_digit13(const std::string& text) {
  for (char check = '0'; check <= '9'; ++check)
    if (valid_isbn13(text + check)) return text + check;
  return "none";
}

std::string with_check_digit10(const std::string& text) {
  for (const char check : std::string("0123456789X"))
    if (read_isbn(text + check)) return text + check;
  return "none";
}

std::string with_separators(const std::string& text) {
  const auto separator =
      *rc::gen::element<std::string>("-", " ", ".", "–", "\u2011", "\u00a0", " - ");
  std::string written;
  for (size_t i = 0; i < text.size(); ++i) {
    if (i > 0 && *rc::gen::inRange(0, 3) == 0) written += separator;
    written += text[i];
  }
  return written;
}

std::string full_width(const std::string& digits) {
  std::string written;
  for (const char digit : digits) written += std::string("\uff10", 2) + char('\x90' + digit - '0');
  return written;
}

RC_GTEST_PROP(Isbn, AnyNotationNormalizesToThirteenDigits, ()) {
  const std::string isbn =
      with_check_digit13(*rc::gen::element<std::string>("978", "979") + digits(9));
  RC_ASSERT(valid_isbn13(isbn));
  RC_ASSERT(read_isbn(with_separators(isbn)) == isbn);
  RC_ASSERT(read_isbn("ISBN " + isbn) == isbn);
  RC_ASSERT(read_isbn("isbn-13: " + isbn) == isbn);
  RC_ASSERT(read_isbn(full_width(isbn)) == isbn);
  RC_ASSERT(read_isbn(isbn + ".0") == isbn);
}

RC_GTEST_PROP(Isbn, Isbn10ConvertsToEquivalentIsbn13, ()) {
  const std::string body = digits(9);
  const std::string isbn10 = with_check_digit10(body);
  RC_ASSERT(isbn10.size() == 10u);
  RC_ASSERT(read_isbn(with_separators(isbn10)) == with_check_digit13("978" + body));
}

RC_GTEST_PROP(Isbn, RejectsSingleWrongDigit, ()) {
  const std::string body = digits(9);
  const std::string isbn =
      *rc::gen::element(with_check_digit13("978" + body), with_check_digit10(body));
  std::string corrupted = isbn;
  const auto at = *rc::gen::inRange<size_t>(0, isbn.size());
  corrupted[at] = static_cast<char>('0' + *rc::gen::inRange(0, 10));
  if (corrupted != isbn) RC_ASSERT(!read_isbn(corrupted).has_value());
}

TEST(Isbn, ParsesPrintedForms) {
  EXPECT_EQ(read_isbn("0-306-40615-2"), "9780306406157");  // Example from ISO 2108.
  EXPECT_EQ(read_isbn("978-0-306-40615-7"), "9780306406157");
  EXPECT_EQ(read_isbn("080442957X"), "9780804429573");
  EXPECT_EQ(read_isbn("080442957x"), "9780804429573");
  EXPECT_EQ(read_isbn("ISBN-10: 080442957X"), "9780804429573");
}

TEST(Isbn, ParsesPastedTextWithLabelsAndPunctuation) {
  for (const char* text :
       {" 978 0306406157 ", "978.0.306.40615.7", "978–0–306–40615–7", "9780306406157.",
        "ISBN：９７８０３０６４０６１５７", "ISBN 13 978-0-306-40615-7", "ISBN-10 0-306-40615-2",
        "ISBN13:9780306406157", "e-ISBN 9780306406157", "urn:isbn:0306406152", "0306406152 (pbk.)",
        "306406152", "306406152.0", "\"978-0306406157\"", "9780306406157\r\n"})
    EXPECT_EQ(read_isbn(text), "9780306406157") << text;
}

TEST(Isbn, RejectsNonIsbnText) {
  for (const char* text :
       {"", "-", "1984", "9780306406158", "977-0306406157", "97803064061577", "X804429570", "isbn",
        "ISBN:", "ISBN 13", "978 0306406157 Dune", "Dune 9780306406157", "2001", "9.78E+12",
        "9.78030640615E+12", "0", ".0", "()", "三体"})
    EXPECT_FALSE(read_isbn(text).has_value()) << text;
}

// The ISO 2108 check digit detects every single-digit error, and every transposition of adjacent
// digits unless they differ by five.
TEST(Isbn13, CheckDigitDetectsAllSubstitutionsAndMostTranspositions) {
  base::SeededRandom random(7);
  for (int round = 0; round < 200; ++round) {
    std::string isbn = random.below(2) == 0 ? "978" : "979";
    while (isbn.size() < 12) isbn.push_back(static_cast<char>('0' + random.below(10)));
    int valid = 0;
    for (char last = '0'; last <= '9'; ++last) valid += valid_isbn13(isbn + last) ? 1 : 0;
    ASSERT_EQ(valid, 1) << isbn;

    char check = '0';
    while (!valid_isbn13(isbn + check)) ++check;
    const std::string good = isbn + check;
    for (size_t at = 3; at < good.size(); ++at) {
      for (char digit = '0'; digit <= '9'; ++digit) {
        std::string changed = good;
        changed[at] = digit;
        EXPECT_EQ(valid_isbn13(changed), changed == good) << good << " -> " << changed;
      }
    }
    for (size_t at = 3; at + 1 < good.size(); ++at) {
      if (std::abs(good[at] - good[at + 1]) % 5 == 0) continue;
      std::string swapped = good;
      std::swap(swapped[at], swapped[at + 1]);
      EXPECT_FALSE(valid_isbn13(swapped)) << good << " -> " << swapped;
    }
  }
}

}  // namespace
}  // namespace bookstore::catalogue
