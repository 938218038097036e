#include "bench/search/generated_catalogue.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "catalogue/tables/table_source.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::bench {
namespace {

TEST(GeneratedCatalogue, EveryLineRoundTripsThroughCsvParser) {
  GeneratedCatalogue generated(1);
  std::string text = csv_header();
  std::vector<catalogue::Book> books;
  for (int i = 0; i < 3'000; ++i) {
    books.push_back(generated.next());
    text += csv_line(books.back());
  }
  const auto table = catalogue::open_table(text, {});
  ASSERT_OK(table);
  for (const catalogue::Book& book : books) {
    const auto record = (*table)->next();
    ASSERT_TRUE(record.ok() && record->has_value());
    const auto* row = std::get_if<catalogue::BookRow>(&(*record)->content);
    ASSERT_NE(row, nullptr) << csv_line(book);
    EXPECT_EQ(row->book, book) << csv_line(book);
  }
}

TEST(GeneratedCatalogue, SameSeedGeneratesSameBooks) {
  GeneratedCatalogue one(7), same(7), other(8);
  bool differs = false;
  for (int i = 0; i < 100; ++i) {
    const catalogue::Book book = one.next();
    EXPECT_EQ(same.next(), book);
    differs |= other.next().title != book.title;
  }
  EXPECT_TRUE(differs);
}

TEST(GeneratedCatalogue, BooksAreDiverseAndHaveUniqueIsbns) {
  GeneratedCatalogue generated(1);
  std::set<std::string> isbns, descriptions;
  std::map<std::string, int> languages, subjects;
  for (int i = 0; i < 5'000; ++i) {
    const catalogue::Book book = generated.next();
    isbns.insert(*book.isbn13);
    descriptions.insert(book.description);
    ++languages[book.language];
    for (const std::string& subject : book.subjects) ++subjects[subject];
  }
  EXPECT_EQ(isbns.size(), 5'000u);
  EXPECT_GT(descriptions.size(), 4'000u);
  EXPECT_EQ(languages.size(), 6u);
  EXPECT_GE(subjects.size(), 25u);
}

}  // namespace
}  // namespace bookstore::bench
