#include "catalogue/import/book_row.h"

#include <cstdint>
#include <cstdio>
#include <vector>

#include "catalogue/book_names.h"

namespace bookstore::catalogue {
namespace {

// FNV-1a. The result is part of stored ids, so it must never change.
std::string hash_of_note(const std::string& note) {
  uint32_t hash = 2'166'136'261u;
  for (const unsigned char byte : note) hash = (hash ^ byte) * 16'777'619u;
  char text[9];
  std::snprintf(text, sizeof text, "%08x", hash);
  return text;
}

bool is_used_offer(const Book& book) {
  return book.condition != Condition::kNew;
}

bool is_same_offer(const Book& given, const Book& stored) {
  return given.condition == stored.condition &&
         (!is_used_offer(given) || given.condition_note == stored.condition_note);
}

bool may_be_count_of(const BookRow& row, const Book& stored) {
  const Book& given = row.book;
  if (!row.stock || given.price.minor != 0 || !given.condition_note.empty()) return false;
  const bool has_condition = is_used_offer(given) || row.replaced.contains(Field::kCondition);
  return !has_condition || given.condition == stored.condition;
}

}  // namespace

std::string offer_id(const BookRow& row) {
  const Book& book = row.book;
  if (!row.by_isbn || !is_used_offer(book)) return book.id;
  return book.id + "-" + std::string(name_of(book.condition)) +
         (book.condition_note.empty() ? "" : "-" + hash_of_note(book.condition_note));
}

std::variant<OfferMatch, RowProblem> match_offer(const BookRow& row, const BooksById& books) {
  const std::string id = offer_id(row);
  const auto found = books.find(id);
  const Book* const with_id = found == books.end() ? nullptr : &found->second;
  if (!row.by_isbn) return OfferMatch{id, with_id};
  // An operator may have regraded a used copy since an import created it.
  if (with_id != nullptr && is_used_offer(*with_id) == is_used_offer(row.book))
    return OfferMatch{id, with_id};

  std::vector<const Book*> same, counted;
  for (const auto& [stored_id, stored] : books) {
    if (stored.isbn13 != row.book.id) continue;
    if (is_same_offer(row.book, stored)) same.push_back(&stored);
    if (may_be_count_of(row, stored)) counted.push_back(&stored);
  }
  const auto& matching = same.empty() ? counted : same;
  if (matching.size() > 1) {
    return RowProblem{"", "has an ISBN shared by " + matching[0]->id + " and " + matching[1]->id +
                              "; add an id column to choose one"};
  }
  if (matching.size() == 1) return OfferMatch{matching[0]->id, matching[0]};
  if (with_id == nullptr) return OfferMatch{id};
  const std::string other_id = id + "-" + std::string(name_of(row.book.condition));
  if (!books.contains(other_id)) return OfferMatch{other_id};
  return RowProblem{"", "needs its own id, because " + id + " is in another condition"};
}

namespace {

std::string list_of(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? "" : "; ") + item;
  return text;
}

std::string list_of(const std::vector<Contributor>& contributors) {
  std::vector<std::string> items;
  for (const auto& [name, role] : contributors)
    items.push_back(name + " (" + std::string(name_of(role)) + ")");
  return list_of(items);
}

}  // namespace

void merge_existing(BookRow& row, const Book& existing) {
  Book& book = row.book;
  const auto keep = [&]<class Value>(Field field, Value Book::*member) {
    if (book.*member == Value() && !row.replaced.contains(field)) book.*member = existing.*member;
  };
  book.id = existing.id;
  keep(Field::kIsbn13, &Book::isbn13);
  keep(Field::kTitle, &Book::title);
  keep(Field::kSubtitle, &Book::subtitle);
  keep(Field::kAuthors, &Book::authors);
  keep(Field::kContributors, &Book::contributors);
  keep(Field::kPublisher, &Book::publisher);
  keep(Field::kBinding, &Book::binding);
  keep(Field::kSeries, &Book::series);
  if (book.series == existing.series) keep(Field::kVolume, &Book::volume);
  keep(Field::kOtherTitles, &Book::other_titles);
  keep(Field::kYear, &Book::year);
  keep(Field::kPublicationDate, &Book::publication_date);
  keep(Field::kSubjects, &Book::subjects);
  keep(Field::kDescription, &Book::description);
  keep(Field::kAvailability, &Book::availability);
  keep(Field::kCondition, &Book::condition);
  if (book.condition == existing.condition) keep(Field::kConditionNote, &Book::condition_note);
  keep(Field::kBarcodes, &Book::barcodes);
  if (book.language == "und" && !row.replaced.contains(Field::kLanguage))
    book.language = existing.language;
  if (book.price.minor == 0 && !row.replaced.contains(Field::kPrice)) book.price = existing.price;
}

std::string missing_required_fields(const BookRow& row) {
  if (row.book.title.empty()) return row.book.price.minor == 0 ? "title, price" : "title";
  return row.book.price.minor == 0 ? "price" : "";
}

std::string describe_changes(const Book& before, const Book& after) {
  std::string text;
  const auto add_change = [&](const char* field, std::string_view old_value,
                              std::string_view new_value) {
    if (old_value == new_value) return;
    text.append(text.empty() ? "" : ", ").append(field).append(" ");
    text.append(old_value.empty() ? "none" : old_value).append(" → ");
    text.append(new_value.empty() ? "none" : new_value);
  };
  const auto year = [](const Book& book) { return book.year ? std::to_string(*book.year) : ""; };
  add_change("price", money::format_money(before.price), money::format_money(after.price));
  add_change("title", before.title, after.title);
  add_change("authors", list_of(before.authors), list_of(after.authors));
  add_change("isbn13", before.isbn13.value_or(""), after.isbn13.value_or(""));
  add_change("year", year(before), year(after));
  add_change("language", before.language, after.language);
  add_change("subjects", list_of(before.subjects), list_of(after.subjects));
  add_change("subtitle", before.subtitle, after.subtitle);
  add_change("contributors", list_of(before.contributors), list_of(after.contributors));
  add_change("publisher", before.publisher, after.publisher);
  add_change("binding", name_of(before.binding), name_of(after.binding));
  add_change("series", before.series, after.series);
  add_change("volume", before.volume, after.volume);
  add_change("other_titles", list_of(before.other_titles), list_of(after.other_titles));
  add_change("publication_date", before.publication_date, after.publication_date);
  add_change("supplier_availability", name_of(before.availability), name_of(after.availability));
  add_change("condition", name_of(before.condition), name_of(after.condition));
  add_change("barcodes", list_of(before.barcodes), list_of(after.barcodes));
  if (before.condition_note != after.condition_note)
    text += std::string(text.empty() ? "" : ", ") + "condition_note changed";
  if (before.description != after.description)
    text += std::string(text.empty() ? "" : ", ") + "description changed";
  return text;
}

}  // namespace bookstore::catalogue
