#include "catalogue/book_edit.h"

#include <functional>

#include "base/status.h"
#include "catalogue/book_names.h"
#include "catalogue/import/import.h"
#include "postgres/decode.h"
#include "postgres/transaction.h"

namespace bookstore::catalogue {
namespace {

constexpr postgres::Statement kNextBookNumber{
    "SELECT nextval('catalogue.book_revision') AS number"};
constexpr postgres::Statement kClearCover{"DELETE FROM catalogue.cover WHERE book_id = $1"};

postgres::Statement editable_statement() {
  static const std::string sql =
      "SELECT c.url, s.on_hand, s.committed, s.available, " + std::string(Store::read_columns()) +
      "FROM catalogue.book b LEFT JOIN catalogue.cover c USING (book_id) "
      "LEFT JOIN inventory.published_counts s USING (book_id) WHERE b.book_id = $1";
  return {sql};
}

absl::StatusOr<std::optional<EditableBook>> editable_of(
    const absl::StatusOr<postgres::Result>& rows) {
  return postgres::maybe_one<EditableBook>(rows, [](const postgres::Row& row) {
    const auto copies = [&](const char* column) { return row.maybe_int64(column).value_or(0); };
    return EditableBook{Store::read_book(row), std::string(row.raw("url")), copies("on_hand"),
                        copies("committed"), copies("available")};
  });
}

// Clears the fields that are often edited and add no words to the search vocabulary.
Book searched_part(Book book) {
  book.price = {};
  book.shelf_location = book.embargo_date = book.on_sale_date = "";
  book.sales_rank.reset();
  book.staff_pick = false;
  book.status = SaleStatus::kOnSale;
  book.protected_fields.clear();
  return book;
}

// The caller holds the import lock. `before` is empty for a new book.
absl::StatusOr<EditResult> write_edit(postgres::Transaction& transaction, BookRow row,
                                      const EditableBook& before) {
  const std::string& id = row.book.id;
  if (!row.replaced.contains(Field::kStatus)) row.book.status = before.listed.book.status;
  for (const std::string_view name : kNames<Field>) row.replaced.insert(*from_name<Field>(name));
  const bool clears_cover = row.cover_url.empty() && !before.cover_url.empty();
  if (clears_cover && before.listed.book.condition == Condition::kNew)
    row.book.protected_fields.emplace_back(kCoverField);
  ImportOptions options;
  options.recount = true;
  options.typed = true;
  BOOKSTORE_RETURN_IF_ERROR(import_rows(transaction, {&row, 1}, options).status());
  if (clears_cover) BOOKSTORE_RETURN_IF_ERROR(transaction.query(kClearCover, {id}).status());
  if (row.cover_url != before.cover_url)
    BOOKSTORE_RETURN_IF_ERROR(Store::bump_revision(transaction, id));
  BOOKSTORE_ASSIGN_OR_RETURN(auto after,
                             editable_of(transaction.query(editable_statement(), {id})));
  if (!after) return EditResult{EditResult::Outcome::kNoSuchBook};
  if (after->listed.revision != before.listed.revision)
    BOOKSTORE_RETURN_IF_ERROR(Store::mark_edited(transaction, id));
  const bool text_changed = searched_part(before.listed.book) != searched_part(after->listed.book);
  return EditResult{EditResult::Outcome::kSaved, *std::move(after), text_changed};
}

absl::StatusOr<EditResult> add_in(postgres::Transaction& transaction, BookRow row) {
  Book& book = row.book;
  const bool by_isbn = book.id.empty() && book.isbn13 && book.condition == Condition::kNew;
  std::vector<std::string> isbns;
  if (by_isbn) {
    book.id = *book.isbn13;
    isbns.push_back(book.id);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(auto existing, Store::find_for_import(transaction, {book.id}, isbns));
  for (Book& other : existing) {
    if (!by_isbn || other.condition == Condition::kNew)
      return EditResult{EditResult::Outcome::kExists, {.listed = {std::move(other)}}};
    if (other.id == book.id) book.id.clear();  // A used copy has the ISBN as its id.
  }
  // A number is never reused, so a cart cannot refer to a deleted copy under the same id.
  while (book.id.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto number,
                               postgres::one<std::string>(transaction.query(kNextBookNumber)));
    const std::string id = book.isbn13.value_or("book") + "-" + number;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto taken, Store::find_for_import(transaction, {id}, {}));
    if (taken.empty()) book.id = id;
  }
  book.initial_stock = row.stock.value_or(0);
  return write_edit(transaction, row, {});
}

absl::StatusOr<EditResult> replace_in(postgres::Transaction& transaction, const BookRow& row,
                                      std::optional<int64_t> revision) {
  // Takes the import lock before the revision is read.
  BOOKSTORE_RETURN_IF_ERROR(Store::find_for_import(transaction, {}, {}).status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto before,
                             editable_of(transaction.query(editable_statement(), {row.book.id})));
  if (!before) return EditResult{EditResult::Outcome::kNoSuchBook};
  if (revision && *revision != before->listed.revision)
    return EditResult{EditResult::Outcome::kRevisionMismatch, *before};
  return write_edit(transaction, row, *before);
}

absl::StatusOr<EditResult> edit_in_transaction(
    postgres::Pool& pool, base::Deadline deadline,
    const std::function<absl::StatusOr<EditResult>(postgres::Transaction&)>& edit) {
  EditResult result;
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
      pool, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(result, edit(transaction));
        return absl::OkStatus();
      }));
  return result;
}

}  // namespace

absl::StatusOr<std::optional<EditableBook>> read_editable_book(const std::string& book_id,
                                                               postgres::Pool& pool,
                                                               base::Deadline deadline) {
  return editable_of(pool.query(editable_statement(), {book_id}, deadline));
}

absl::StatusOr<EditResult> add_book(const BookRow& row, postgres::Pool& pool,
                                    base::Deadline deadline) {
  return edit_in_transaction(
      pool, deadline, [&](postgres::Transaction& transaction) { return add_in(transaction, row); });
}

absl::StatusOr<EditResult> replace_book(const BookRow& row, std::optional<int64_t> revision,
                                        postgres::Pool& pool, base::Deadline deadline) {
  return edit_in_transaction(pool, deadline, [&](postgres::Transaction& transaction) {
    return replace_in(transaction, row, revision);
  });
}

}  // namespace bookstore::catalogue
