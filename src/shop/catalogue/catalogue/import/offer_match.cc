#include "catalogue/import/offer_match.h"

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

}  // namespace bookstore::catalogue
