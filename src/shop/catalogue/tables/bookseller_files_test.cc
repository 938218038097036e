// Tests the import pipeline from raw file bytes to parsed books, without a database.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/text/utf8.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/import/text_encoding.h"
#include "catalogue/tables/test_tables.h"

namespace bookstore::catalogue {
namespace {

std::vector<BookRow> read(const std::string& bytes) {
  std::vector<BookRow> rows;
  for (const SourceRecord& record : read_table(bytes).records) {
    rows.push_back(row_of(record));
    validate(rows.back());
  }
  return rows;
}

enum class Encoding {
  kUtf8,
  kUtf8WithBom,
  kUtf16Le,
  kUtf16LeWithBom,
  kUtf16Be,
  kUtf16BeWithBom,
  kWindows1252
};

// Supports only the characters used below, which each fit in one UTF-16 code unit and one
// Windows-1252 byte.
std::string encode(const std::string& utf8, Encoding encoding) {
  if (encoding == Encoding::kUtf8) return utf8;
  if (encoding == Encoding::kUtf8WithBom) return "\xEF\xBB\xBF" + utf8;
  std::string bytes;
  const bool big = encoding == Encoding::kUtf16Be || encoding == Encoding::kUtf16BeWithBom;
  const auto unit = [&](unsigned code) {
    if (encoding == Encoding::kWindows1252) return bytes.push_back(static_cast<char>(code));
    const char high = static_cast<char>(code >> 8), low = static_cast<char>(code & 0xFF);
    bytes += big ? std::string{high, low} : std::string{low, high};
  };
  if (encoding == Encoding::kUtf16LeWithBom || encoding == Encoding::kUtf16BeWithBom) unit(0xFEFF);
  for (const char32_t code : base::utf8::decode(utf8)) unit(code);
  return bytes;
}

std::string in_quotes(const std::string& field) {
  std::string text = "\"";
  for (const char c : field) text += c == '"' ? "\"\"" : std::string(1, c);
  return text + "\"";
}

std::string words() {
  static const std::vector<std::string> kWords = {"Café", "Müller", "été",   "a, b", "c; d",
                                                  "12\"", "tab",    "naïve", "x",    "señor"};
  std::string text = "Über";
  for (const std::string& word : *rc::gen::container<Fields>(rc::gen::elementOf(kWords)))
    if (text.size() < 300) text += " " + word;
  return text;
}

RC_GTEST_PROP(BooksellerFiles, AllDelimitersEncodingsAndLineEndingsYieldSameBooks, ()) {
  std::vector<Fields> contents = {
      {"id", "title", "authors", "description", "price", "currency", "qty"}};
  const int books = *rc::gen::inRange(1, 6);
  for (int i = 0; i < books; ++i)
    contents.push_back({"b" + std::to_string(i), words(), "Émile Zola;José Rizal",
                        words() + "\n\n" + words(), "12,50", "EUR", std::to_string(i)});
  // Shuffles the columns.
  std::vector<size_t> order = {0, 1, 2, 3, 4, 5, 6};
  const auto shuffles = *rc::gen::container<std::vector<size_t>>(7, rc::gen::inRange<size_t>(0, 7));
  for (size_t i = 0; i < order.size(); ++i) std::swap(order[i], order[shuffles[i]]);

  const auto write = [&](char delimiter, const std::string& line_end, bool ordered) {
    std::string text;
    for (const Fields& fields : contents) {
      for (size_t i = 0; i < fields.size(); ++i) {
        std::string field = fields[ordered ? i : order[i]];
        for (size_t at = 0; (at = field.find('\n', at)) != std::string::npos; at += line_end.size())
          field.replace(at, 1, line_end);
        text += (i > 0 ? std::string(1, delimiter) : "") + in_quotes(field);
      }
      text += line_end;
    }
    return text;
  };
  const std::vector<BookRow> expected = read(write(',', "\n", true));
  RC_ASSERT(expected.size() == static_cast<size_t>(books));
  const std::string text = write(*rc::gen::element(',', ';', '\t', '|', '~'),
                                 *rc::gen::elementOf(Fields{"\n", "\r\n", "\r"}), false);
  for (int encoding = 0; encoding <= static_cast<int>(Encoding::kWindows1252); ++encoding) {
    const auto rows = read(encode(text, static_cast<Encoding>(encoding)));
    RC_ASSERT(rows.size() == expected.size());
    for (size_t i = 0; i < rows.size(); ++i) {
      RC_ASSERT(rows[i].book == expected[i].book);
      RC_ASSERT(rows[i].stock == expected[i].stock);
    }
  }
}

std::string awkward_text() {
  static const Fields kPieces = {
      "=", "+",   "-",     "@",   "'",   "\"",  ";",    ",",   "\\",    "\\n",       "\n",
      " ", "<b>", "&amp;", "007", "n/a", "Żal", "Ames", " / ", " and ", " (editor)", " (Saga, #2)"};
  std::string text;
  for (const std::string& piece :
       *rc::gen::resize(6, rc::gen::container<Fields>(rc::gen::elementOf(kPieces))))
    text += piece;
  return text;
}

template <class Enum>
Enum any_value(Enum last) {
  return static_cast<Enum>(*rc::gen::resize(100, rc::gen::inRange(0, static_cast<int>(last) + 1)));
}

RC_GTEST_PROP(BooksellerFiles, ExportedBookIsReadBackUnchanged, ()) {
  BookRow row;
  row.book = {.id = *rc::gen::elementOf(Fields{"007", "-x", "12E4", "1.5E3", "none", "total"}),
              .isbn13 = "9780261103573",
              .title = awkward_text() + "x",
              .authors = {awkward_text(), awkward_text()},
              .year = *rc::gen::element(-700, 8, 65, 2020),
              .language = *rc::gen::elementOf(Fields{"und", "na", "no", "grc"}),
              .subjects = {awkward_text(), awkward_text()},
              .description = awkward_text(),
              .price = {*rc::gen::elementOf(Fields{"EUR", "JPY", "KWD"}),
                        *rc::gen::element<int64_t>(1, 1'500, 123'456)},
              .subtitle = awkward_text(),
              .contributors = {{awkward_text(), any_value(Role::kOther)}},
              .publisher = awkward_text(),
              .binding = any_value(Binding::kOther),
              .series = awkward_text(),
              .volume = *rc::gen::elementOf(Fields{"", "1-3", "2.0"}),
              .other_titles = {awkward_text()},
              .publication_date = *rc::gen::elementOf(Fields{"", "0950", "2020-03", "2020-03-04"}),
              .availability = any_value(Availability::kOutOfPrint),
              .condition = any_value(Condition::kUsed),
              .condition_note = awkward_text(),
              .barcodes = {"012345678905", "9780306406157"}};
  RC_PRE(!validate(row).refusal);
  row.book.initial_stock = 4;
  const std::string url = "https://covers.example/a,http.jpg";
  const TableRead table = read_table(export_header() + export_record(row.book, 4, url));
  RC_ASSERT(table.summary.warnings.empty() && table.records.size() == 1u);
  const BookRow back = row_of(table.records[0]);
  RC_ASSERT(export_record(back.book, back.stock, back.cover_url) ==
            export_record(row.book, 4, url));
  RC_ASSERT(back.book == row.book);
  RC_ASSERT(back.exported_stock == 4 && back.replaced.contains(Field::kSubtitle));
}

TEST(BooksellerFiles, ExportedCellDoesNotStartWithFormula) {
  const std::string line =
      export_record({.id = "a", .title = "=1+1", .authors = {"@x"}, .price = {"EUR", 5}}, 1, "");
  EXPECT_TRUE(line.starts_with("a,,'=1+1,,'@x,")) << line;
}

TEST(BooksellerFiles, TruncationAtAnyByteYieldsNoWrongPrice) {
  const auto often = [](const std::string& line) {
    std::string lines;
    for (int i = 0; i < 10; ++i) lines += line;
    return lines;
  };
  const Fields files = {
      "id,title,price\n" + often("a,One,12.50\n") + "b,\"Two, too\",125.75\n",
      "id,price,description,stock\na,12.50,One,1\nb,125.75,\"Two\nc,1,Three,1\",1\n",
      "id,title,price,sale price\n" + often("a,One,20.00,12.50\n") + "b,Two,200.00,125.75\n",
      "BOOS|\nBOOK|a\nPRIC|12.50\nBOOE|\nBOOS|\nBOOK|b\nPRIC|125.75\nBOOE|\n"};
  for (const std::string& file : files) {
    const size_t start = file.find(file[0] == 'B' ? "BOOK|b" : "\nb,") + 2;
    for (size_t size = start; size < file.find("125.75") + 6; ++size) {
      const TableRead table = read_table(file.substr(0, size));
      bool reported = table.error.find("truncated") != std::string::npos;
      for (const SourceRecord& record : table.records) {
        reported |= !refusal_of(record).empty();
        if (refusal_of(record).empty()) {
          EXPECT_EQ(row_of(record).book.id, "a") << file.substr(0, size);
        }
      }
      EXPECT_TRUE(reported) << file.substr(0, size);
    }
    const TableRead complete = read_table(file.substr(0, file.size() - 1));
    ASSERT_EQ(complete.error, "") << "the last line break is optional";
    EXPECT_EQ(row_of(complete.records.back()).book.price.minor, 12'575);
  }
}

RC_GTEST_PROP(BooksellerFiles, ArbitraryCellsYieldPrintableReports, ()) {
  std::string text = "\xEF\xBB\xBF";
  SourceOptions options{.currency = "EUR"};
  for (const std::string& name : table_field_names()) {
    text += "my " + name + ",";
    options.mapping.emplace_back("my " + name, name);
  }
  text += "\n";
  for (size_t i = 0; i < options.mapping.size(); ++i) {
    const int kind = *rc::gen::resize(100, rc::gen::inRange(0, 8));
    text += in_quotes(kind == 0   ? *rc::gen::arbitrary<std::string>()
                      : kind == 1 ? awkward_text()
                                  : "");
    text += ",";
  }
  const TableRead table = read_table(text + "\n", options);
  RC_ASSERT(table.error == "");
  for (const SourceRecord& record : table.records)
    RC_ASSERT(printable(record.label + refusal_of(record) + warnings_of(record)));
}

TEST(BooksellerFiles, LastValueThatMayBeCutIsImportedWithWarning) {
  for (const std::string file : {"id,price,qty\na,2.50,12\nb,2.50,1", "id,price\na,12\nb,4",
                                 "id,price\na,12.50\nb,8.5", "id,title\na,Odes\nb,Ma"}) {
    const TableRead table = read_table(file);
    EXPECT_EQ(row_of(table.records.at(1)).book.id, "b");
    EXPECT_TRUE(table.summary.may_lack_books) << file;
    EXPECT_TRUE(table.summary.warnings.at(0).starts_with("line 3 has no line break"));
    EXPECT_FALSE(read_table(file + "\n").summary.may_lack_books);
  }
  EXPECT_FALSE(read_table("id,price\na,12\nb,4.50").summary.may_lack_books);
}

TEST(BooksellerFiles, ShiftedOrMergedRowIsRefused) {
  const TableRead table = read_table(
      "id,title,price,qty,shelf\na,Odes,9,1,\nb,Maps,12,50,3,\nc,\"Ink,5,1,\nd,Disc 7\",70,1,\n");
  EXPECT_EQ(refusal_of(table.records.at(0)), "");
  EXPECT_EQ(refusal_of(table.records.at(1)), ": has 6 fields, but the first line has 5");
  EXPECT_NE(refusal_of(table.records.at(2)).find("stray quotation mark"), std::string::npos);
}

TEST(BooksellerFiles, UieeFileIsRefusedByName) {
  EXPECT_NE(read_table("Shop\r\nBOOKS\r\n\r\nUR|1\r\nTI|Odes\r\n").error.find("UIEE"),
            std::string::npos);
}

}  // namespace
}  // namespace bookstore::catalogue
