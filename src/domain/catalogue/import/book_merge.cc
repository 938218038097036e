#include "catalogue/import/book_merge.h"

#include <vector>

namespace bookstore::catalogue {
namespace {

std::string list_of(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? "" : "; ") + item;
  return text;
}

}  // namespace

void complete(BookRow& row, const Book& known) {
  Book& book = row.book;
  book.id = known.id;
  if (!book.isbn13) book.isbn13 = known.isbn13;
  if (book.title.empty()) book.title = known.title;
  if (book.authors.empty()) book.authors = known.authors;
  if (!book.year) book.year = known.year;
  if (book.language == "und") book.language = known.language;
  if (book.subjects.empty()) book.subjects = known.subjects;
  if (book.description.empty()) book.description = known.description;
  if (book.price.minor == 0) book.price = known.price;
}

std::string lacking(const BookRow& row) {
  if (row.book.title.empty()) return row.book.price.minor == 0 ? "title, price" : "title";
  return row.book.price.minor == 0 ? "price" : "";
}

std::string describe_changes(const Book& before, const Book& after) {
  std::string text;
  const auto tell = [&](const char* what, const std::string& was, const std::string& is) {
    if (was == is) return;
    text += std::string(text.empty() ? "" : ", ") + what + " " + (was.empty() ? "none" : was) +
            " → " + (is.empty() ? "none" : is);
  };
  const auto year = [](const Book& book) { return book.year ? std::to_string(*book.year) : ""; };
  tell("price", base::format_money(before.price), base::format_money(after.price));
  tell("title", before.title, after.title);
  tell("authors", list_of(before.authors), list_of(after.authors));
  tell("isbn13", before.isbn13.value_or(""), after.isbn13.value_or(""));
  tell("year", year(before), year(after));
  tell("language", before.language, after.language);
  tell("subjects", list_of(before.subjects), list_of(after.subjects));
  if (before.description != after.description)
    text += std::string(text.empty() ? "" : ", ") + "description changed";
  return text;
}

}  // namespace bookstore::catalogue
