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

void merge_existing(BookRow& row, const Book& existing) {
  Book& book = row.book;
  book.id = existing.id;
  if (!book.isbn13) book.isbn13 = existing.isbn13;
  if (book.title.empty()) book.title = existing.title;
  if (book.authors.empty()) book.authors = existing.authors;
  if (!book.year) book.year = existing.year;
  if (book.language == "und") book.language = existing.language;
  if (book.subjects.empty()) book.subjects = existing.subjects;
  if (book.description.empty()) book.description = existing.description;
  if (book.price.minor == 0) book.price = existing.price;
}

std::string missing_required_fields(const BookRow& row) {
  if (row.book.title.empty()) return row.book.price.minor == 0 ? "title, price" : "title";
  return row.book.price.minor == 0 ? "price" : "";
}

std::string describe_changes(const Book& before, const Book& after) {
  std::string text;
  const auto add_change = [&](const char* field, const std::string& old_value,
                              const std::string& new_value) {
    if (old_value == new_value) return;
    text += std::string(text.empty() ? "" : ", ") + field + " " +
            (old_value.empty() ? "none" : old_value) + " → " +
            (new_value.empty() ? "none" : new_value);
  };
  const auto year = [](const Book& book) { return book.year ? std::to_string(*book.year) : ""; };
  add_change("price", base::format_money(before.price), base::format_money(after.price));
  add_change("title", before.title, after.title);
  add_change("authors", list_of(before.authors), list_of(after.authors));
  add_change("isbn13", before.isbn13.value_or(""), after.isbn13.value_or(""));
  add_change("year", year(before), year(after));
  add_change("language", before.language, after.language);
  add_change("subjects", list_of(before.subjects), list_of(after.subjects));
  if (before.description != after.description)
    text += std::string(text.empty() ? "" : ", ") + "description changed";
  return text;
}

}  // namespace bookstore::catalogue
