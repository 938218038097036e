#include "catalogue/import/book_row.h"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <type_traits>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/member_count.h"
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
  // A draft with a title is a product of its own, which may only share the ISBN.
  const bool counts = row.action == RowAction::kUpsert
                          ? row.stock.has_value()
                          : row.action == RowAction::kWithdraw && given.title.empty();
  if (!counts || given.price.minor != 0 || !given.condition_note.empty()) return false;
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
  auto& matching = same.empty() ? counted : same;
  // Drops the offers that are off sale, and then the delisted ones, as long as another remains.
  for (const SaleStatus status : {SaleStatus::kOffSale, SaleStatus::kDelisted}) {
    const auto has_status = [&](const Book* book) { return book->status == status; };
    if (!std::ranges::all_of(matching, has_status)) std::erase_if(matching, has_status);
  }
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

template <class Member>
constexpr int visits_of(Member member) {
  int visits = 0;
  for_each_book_field([&]<class Other>(Field, std::string_view, Other other) {
    if constexpr (std::is_same_v<Member, Other>) visits += member == other;
  });
  return visits;
}

constexpr size_t members_visited_once() {
  size_t count = 0;
  for_each_book_field(
      [&](Field, std::string_view, auto member) { count += visits_of(member) == 1; });
  return count;
}

// id, initial_stock, cover, protected_fields and on_sale_date.
constexpr size_t kMembersWithoutField = 5;
static_assert(members_visited_once() + kMembersWithoutField == base::kMemberCount<Book>,
              "list each member of Book once in book_fields.h, or else an import erases it");

template <class Value>
std::string reported_value(const Value& value) {
  if constexpr (std::is_same_v<Value, std::string>) {
    return value;
  } else if constexpr (std::is_same_v<Value, money::Money>) {
    return money::format_money(value);
  } else if constexpr (std::is_same_v<Value, Contributor>) {
    return value.name + " (" + reported_value(value.role) + ")";
  } else if constexpr (std::is_same_v<Value, bool>) {
    return value ? "yes" : "no";
  } else if constexpr (std::is_enum_v<Value>) {
    return std::string(name_of(value));
  } else if constexpr (requires { value.has_value(); }) {
    return value ? absl::StrCat(*value) : "";
  } else {
    std::string text;
    for (const auto& item : value) text += (text.empty() ? "" : "; ") + reported_value(item);
    return text;
  }
}

}  // namespace

void merge_existing(BookRow& row, const Book& existing) {
  Book& book = row.book;
  const Book empty{.language = "und", .price = {book.price.currency, 0}};
  book.id = existing.id;
  if (row.only_broad_subjects && !existing.subjects.empty()) book.subjects.clear();
  for_each_book_field([&](Field field, std::string_view, auto member) {
    // The series and the condition have been merged before these two.
    if (field == Field::kVolume && book.series != existing.series) return;
    if (field == Field::kConditionNote && book.condition != existing.condition) return;
    if (field == Field::kStatus && existing.status == SaleStatus::kDelisted) return;
    if (book.*member == empty.*member && !row.replaced.contains(field))
      book.*member = existing.*member;
  });
}

bool is_protectable(std::string_view name) {
  using enum Field;
  constexpr Field kNotFromFeeds[] = {kIsbn13,    kCondition, kConditionNote, kShelfLocation,
                                     kSalesRank, kStaffPick, kStatus};
  const auto field = from_name<Field>(name);
  return field ? std::ranges::count(kNotFromFeeds, *field) == 0 : name == kCoverField;
}

void protect_edits(BookRow& row, const Book& existing, std::string_view existing_cover_url) {
  Book& book = row.book;
  std::set<std::string> names(book.protected_fields.begin(), book.protected_fields.end());
  names.insert(existing.protected_fields.begin(), existing.protected_fields.end());
  if (!is_used_offer(book) && !is_used_offer(existing)) {
    for_each_book_field([&](Field, std::string_view name, auto member) {
      if (book.*member != existing.*member && is_protectable(name)) names.emplace(name);
    });
    if (!row.cover_url.empty() && row.cover_url != existing_cover_url) names.emplace(kCoverField);
  }
  for (const std::string& name : row.release_fields) names.erase(name);
  book.protected_fields.assign(names.begin(), names.end());
}

void keep_protected(BookRow& row, const Book& existing) {
  Book& book = row.book;
  book.protected_fields = existing.protected_fields;
  const auto kept = [&](std::string_view name) {
    return std::ranges::count(existing.protected_fields, name) > 0;
  };
  // A volume has no meaning in another series.
  if (book.series != existing.series && (kept("series") || kept("volume"))) {
    book.series = existing.series;
    book.volume = existing.volume;
  }
  for_each_book_field([&](Field, std::string_view name, auto member) {
    if (kept(name)) book.*member = existing.*member;
  });
  if (kept(kCoverField)) row.cover_url.clear();
}

std::string missing_required_fields(const BookRow& row) {
  if (row.book.title.empty()) return row.book.price.minor == 0 ? "title, price" : "title";
  return row.book.price.minor == 0 ? "price" : "";
}

std::string describe_changes(const Book& before, const Book& after) {
  std::string text;
  for_each_book_field([&](Field field, std::string_view name, auto member) {
    if (before.*member == after.*member) return;
    const auto shown = [&](const Book& book) {
      const std::string value = reported_value(book.*member);
      return value.empty() ? "none" : value;
    };
    const bool is_long = field == Field::kConditionNote || field == Field::kDescription;
    text.append(text.empty() ? "" : ", ").append(name);
    text += is_long ? " changed" : " " + shown(before) + " → " + shown(after);
  });
  if (text.empty() && before.protected_fields != after.protected_fields)
    return "protected_fields changed";
  return text;
}

}  // namespace bookstore::catalogue
