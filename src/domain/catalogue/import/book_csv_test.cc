#include "catalogue/import/book_csv.h"

#include <map>
#include <string>
#include <vector>

#include "base/random.h"
#include "catalogue/isbn.h"
#include "gtest/gtest.h"

namespace bookstore::catalogue {
namespace {

std::vector<std::string> good_row() {
  return {"bk_0001",
          "9780261103573",
          "The Fellowship of the Ring",
          "J. R. R. Tolkien",
          "1954",
          "en",
          "fantasy; quest",
          "A ring must be destroyed.",
          "1299",
          "EUR",
          "40"};
}

using Fields = std::vector<std::string>;
using Row = std::variant<BookRow, BadRow>;

const Fields kStandardHeader(std::begin(kColumns), std::end(kColumns));

Row read(const Fields& names, const Fields& fields) {
  const auto parser = BookCsvParser::read_header(names);
  if (const auto* invalid = std::get_if<std::string>(&parser)) return BadRow{"header", *invalid};
  return std::get<BookCsvParser>(parser).read(fields);
}
std::string error_of(const Row& row) {
  const auto* bad = std::get_if<BadRow>(&row);
  return bad == nullptr ? "" : bad->column + ": " + bad->reason;
}
std::string header_error(const Fields& names) {
  const auto parser = BookCsvParser::read_header(names);
  const auto* invalid = std::get_if<std::string>(&parser);
  return invalid == nullptr ? "" : *invalid;
}

TEST(BookCsvParser, CoverUrlMustBeHttpOrEmpty) {
  const Fields names = {"id", "image_url"};
  const Row row = read(names, {"bk_0001", " https://books.example/ring.jpg "});
  ASSERT_EQ(error_of(row), "");
  EXPECT_EQ(std::get<BookRow>(row).cover_url, "https://books.example/ring.jpg");
  EXPECT_EQ(std::get<BookRow>(read(names, {"bk_0001", "n/a"})).cover_url, "");
  for (const char* invalid : {"ring.jpg", "file:///etc/passwd", "javascript:alert(1)"}) {
    EXPECT_EQ(error_of(read(names, {"bk_0001", invalid})),
              "cover_url: must be a URL that starts with https:// or http://, or empty");
  }
}

TEST(BookCsvParser, ParsesValidRow) {
  const Row row = read(kStandardHeader, good_row());
  ASSERT_EQ(error_of(row), "");
  const Book& book = std::get<BookRow>(row).book;
  EXPECT_EQ(book.id, "bk_0001");
  EXPECT_EQ(book.isbn13, "9780261103573");
  EXPECT_EQ(book.authors, (Fields{"J. R. R. Tolkien"}));
  EXPECT_EQ(book.subjects, (Fields{"fantasy", "quest"}));
  EXPECT_EQ(book.price, (base::Money{"EUR", 1299}));
  EXPECT_EQ(std::get<BookRow>(row).stock, 40);
}

TEST(BookCsvParser, OptionalFieldsMayBeEmpty) {
  auto fields = good_row();
  for (const size_t column : {1, 3, 4, 5, 6, 7, 10}) fields[column] = " ";
  const Row row = read(kStandardHeader, fields);
  ASSERT_EQ(error_of(row), "");
  const Book& book = std::get<BookRow>(row).book;
  EXPECT_EQ(book.isbn13, std::nullopt);
  EXPECT_TRUE(book.authors.empty() && book.subjects.empty() && book.description.empty());
  EXPECT_EQ(book.year, std::nullopt);
  EXPECT_EQ(book.language, "und");
  EXPECT_EQ(std::get<BookRow>(row).stock, std::nullopt) << "an empty cell means no count, not zero";
}

TEST(BookCsvParser, ErrorNamesInvalidColumn) {
  const std::map<size_t, Fields> invalid = {
      {0, {"", "has space", std::string(65, 'a'), "a/b", "9.78E+12"}},
      {1, {"9780261103574", "978026110357", "1234567890123"}},
      {2, {std::string(501, 't'), "a \x01 b"}},
      {3, {std::string(201, 'n')}},
      {4, {"19x4", "99999", "1954.5"}},
      {5, {"Elvish", "e", "qx"}},
      {7, {std::string(8001, 'd'), "bad \xC3\x28 utf-8", "\xED\xA0\x80"}},
      {8, {"0", "-1", "12.99", "99999999999999999999"}},
      {9, {"", "EURO", "E1R", "QQQ", "$"}},
      {10, {"-1", "many", "1000000001", "1.5"}},
  };
  for (const auto& [column, values] : invalid) {
    for (const std::string& value : values) {
      auto fields = good_row();
      fields[column] = value;
      const Row row = read(kStandardHeader, fields);
      EXPECT_EQ(error_of(row).substr(0, kColumns[column].size()), kColumns[column])
          << "value '" << value << "'";
    }
  }
}

TEST(BookCsvParser, AcceptsSpreadsheetNumberFormats) {
  auto fields = good_row();
  fields[4] = "1954.0";
  fields[8] = "'1299";
  fields[10] = "40,00";
  for (const char* isbn : {"978-0-261-10357-3", "=\"9780261103573\"", "'9780261103573",
                           "0-261-10357-1", "261103571", " 978 0 261 10357 3 "}) {
    fields[1] = isbn;
    const Row row = read(kStandardHeader, fields);
    ASSERT_EQ(error_of(row), "") << isbn;
    EXPECT_EQ(std::get<BookRow>(row).book.isbn13, "9780261103573") << isbn;
  }
  fields[1] = "9,78026E+12";
  EXPECT_EQ(error_of(read(kStandardHeader, fields)),
            "isbn13: a spreadsheet rounded this number to 9,78026E+12; format the column as text "
            "and export again");
}

TEST(BookCsvParser, NormalizesWhitespaceAndKeepsParagraphs) {
  auto fields = good_row();
  fields[2] = "  The\u00A0 Ring\n";
  fields[3] = "J. R. R.  Tolkien ;; Alan Lee;";
  fields[7] = "\r\nOne\r\nline. \r\n \r\n\r\nThe   second.\r\n";
  const Row row = read(kStandardHeader, fields);
  ASSERT_EQ(error_of(row), "");
  const Book& book = std::get<BookRow>(row).book;
  EXPECT_EQ(book.title, "The Ring");
  EXPECT_EQ(book.authors, (Fields{"J. R. R. Tolkien", "Alan Lee"}));
  EXPECT_EQ(book.description, "One\nline.\n\nThe second.");
}

TEST(BookCsvParser, SplitsAuthorsAndPutsGivenNameFirst) {
  auto fields = good_row();
  fields[3] =
      "Mann, Thomas; García Márquez, Gabriel; Le Guin, Ursula K.; Sammy Davis, Jr.; "
      "Neil Gaiman, Terry Pratchett; Plato; Goscinny, René / Uderzo, Albert; "
      "Mann, Erika und Mann, Klaus; Science and Technology; Bertelsmann, Hrsg.";
  const Row row = read(kStandardHeader, fields);
  ASSERT_EQ(error_of(row), "");
  EXPECT_EQ(
      std::get<BookRow>(row).book.authors,
      (Fields{"Thomas Mann", "Gabriel García Márquez", "Ursula K. Le Guin", "Sammy Davis, Jr.",
              "Neil Gaiman, Terry Pratchett", "Plato", "René Goscinny", "Albert Uderzo",
              "Erika Mann", "Klaus Mann", "Science and Technology", "Bertelsmann, Hrsg."}));
}

TEST(BookCsvParser, RecognizesColumnAliases) {
  const Fields names = {"Qty", "Shelf", " Author", "PRICE", "Currency Code", "SKU", "Book-Title"};
  const auto parser = BookCsvParser::read_header(names);
  ASSERT_EQ(header_error(names), "");
  EXPECT_EQ(std::get<BookCsvParser>(parser).ignored(), (Fields{"Shelf"}));
  const Row row = read(names, {"3", "B 12", "Mara Lind", "€ 12,50", "eur", "b-1", "Names", "", ""});
  ASSERT_EQ(error_of(row), "");
  EXPECT_EQ(std::get<BookRow>(row).book.price, (base::Money{"EUR", 1250}));
  EXPECT_EQ(std::get<BookRow>(row).stock, 3);
}

TEST(BookCsvParser, PrefersCanonicalNameAndRejectsTwoAliases) {
  const auto parser = BookCsvParser::read_header(
      Fields{"id", "title", "price", "currency", "qty", "stock", "isbn", "isbn13", "ean"});
  ASSERT_TRUE(std::holds_alternative<BookCsvParser>(parser));
  EXPECT_EQ(std::get<BookCsvParser>(parser).ignored(), (Fields{"qty", "isbn", "ean"}));
  EXPECT_EQ(header_error({"id", "title", "price", "currency", "qty", "on hand"}),
            "the columns 'qty' and 'on hand' both mean stock: rename or remove one");
  EXPECT_NE(header_error({"id", "title", "Title", "price"}), "");
}

TEST(BookCsvParser, ErrorNamesMissingColumns) {
  EXPECT_EQ(header_error({"id", "title", "price_minor", "currency"}), "");
  EXPECT_EQ(header_error({"isbn", "title", "price"}), "");
  EXPECT_EQ(header_error({"EAN", "Bestand"}), "") << "a stock-only file is valid";
  const std::string invalid = header_error({"name", "price_minor"});
  EXPECT_NE(invalid.find("is missing id (or isbn13)"), std::string::npos) << invalid;
  EXPECT_NE(header_error({"id", "price_minor"}).find("is missing currency;"), std::string::npos);
  EXPECT_NE(header_error({"id", "shelf"}).find("a column with book data"), std::string::npos);
}

TEST(BookCsvParser, ParsesGermanPointOfSaleExport) {
  const Fields names = {"Artikelnummer", "EAN", "Titel", "Autor", "Preis", "Währung", "Bestand"};
  ASSERT_EQ(header_error(names), "");
  const Row row = read(names, {"b-7", "n/a", "Die Insel", "", "9,90", "EUR", "4"});
  ASSERT_EQ(error_of(row), "");
  EXPECT_EQ(std::get<BookRow>(row).book.isbn13, std::nullopt);
  EXPECT_EQ(std::get<BookRow>(row).stock, 4);
}

// Many point-of-sale systems use a single currency and do not export it.
TEST(BookCsvParser, AppliesDefaultCurrencyToRowsWithoutOne) {
  const auto read_in = [](const Fields& names, const Fields& fields, const std::string& currency) {
    return std::get<BookCsvParser>(BookCsvParser::read_header(names, currency)).read(fields);
  };
  const Fields names = {"id", "title", "price"};
  const Row plain = read_in(names, {"a", "Momo", "14,99"}, "SEK");
  EXPECT_EQ(std::get<BookRow>(plain).book.price, (base::Money{"SEK", 1'499}));
  EXPECT_NE(error_of(read_in(names, {"a", "Momo", "€ 14,99"}, "SEK")), "")
      << "the symbol conflicts with the default";
  EXPECT_NE(error_of(read(names, {"a", "Momo", "14,99"})).find("--currency"), std::string::npos);
  const Row minor = read_in({"id", "title", "price_minor"}, {"a", "Momo", "1499"}, "SEK");
  EXPECT_EQ(std::get<BookRow>(minor).book.price, (base::Money{"SEK", 1'499}));
  const Row other = read_in({"id", "price", "currency"}, {"a", "14,99", "USD"}, "SEK");
  EXPECT_EQ(std::get<BookRow>(other).book.price.currency, "USD")
      << "the column overrides the default";
}

TEST(BookCsvParser, ReadsCurrencyFromPriceHeader) {
  for (const char* name : {"Price (EUR)", "price EUR", "Preis in €", "Price [€]", "price_eur"}) {
    const Row row = read({"id", "title", name}, {"a", "Momo", "14,99"});
    ASSERT_EQ(error_of(row), "") << name;
    EXPECT_EQ(std::get<BookRow>(row).book.price, (base::Money{"EUR", 1'499})) << name;
  }
  EXPECT_NE(header_error({"id", "price (EUR)", "price (USD)"}), "")
      << "two price columns are ambiguous";
  EXPECT_NE(error_of(read({"id", "title (EUR)", "price"}, {"a", "Momo", "14,99"})), "");
}

// The book may already exist, in which case an empty cell keeps the stored value.
TEST(BookCsvParser, AcceptsEmptyPrice) {
  EXPECT_EQ(error_of(read({"id", "title", "price", "currency"}, {"a", "Momo", " ", ""})), "");
  EXPECT_EQ(error_of(read({"id", "title", "price_minor", "currency"}, {"a", "Momo", "", ""})), "");
  const std::string error = error_of(read({"id", "price", "currency"}, {"a", "14,99", ""}));
  EXPECT_NE(error.find("has no currency"), std::string::npos) << error;
}

TEST(BookCsvParser, ExtractsYearFromDate) {
  const Fields names = {"id", "title", "price", "year"};
  for (const char* year : {"2001", "c2001", "01.03.2001", "2001-03-01", "ca. 2001"}) {
    const Row row = read(names, {"b", "A", "9 EUR", year});
    ASSERT_EQ(error_of(row), "") << year;
    EXPECT_EQ(std::get<BookRow>(row).book.year, 2001) << year;
  }
  EXPECT_NE(error_of(read(names, {"b", "A", "9 EUR", "1999/2001"})), "");
}

TEST(BookCsvParser, UsesIsbnAsIdWithoutIdColumn) {
  const Fields names = {"isbn", "title", "price"};
  EXPECT_EQ(std::get<BookRow>(read(names, {"0-261-10357-1", "A", "9 EUR"})).book.id,
            "9780261103573");
  EXPECT_EQ(error_of(read(names, {"", "A", "9 EUR"})),
            "isbn13: is required because the file has no id column");
}

TEST(BookCsvParser, RejectsRowWithWrongFieldCount) {
  auto fields = good_row();
  fields.push_back(" ");
  EXPECT_EQ(error_of(read(kStandardHeader, fields)), "") << "trailing blank fields are allowed";
  fields.back() = "x";
  EXPECT_EQ(error_of(read(kStandardHeader, fields)), ": has 12 fields, but the first line has 11");
  fields.resize(10);
  EXPECT_NE(error_of(read(kStandardHeader, fields)), "");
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
