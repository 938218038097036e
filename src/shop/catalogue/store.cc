#include "catalogue/store.h"

#include <algorithm>
#include <set>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status.h"
#include "catalogue/book_names.h"
#include "catalogue/work.h"
#include "postgres/decode.h"
#include "postgres/written_columns.h"

namespace bookstore::catalogue {

BOOST_DESCRIBE_STRUCT(Book, (),
                      (id, isbn13, title, authors, year, language, subjects, description, price,
                       initial_stock, subtitle, publisher, series, volume, other_titles,
                       publication_date, condition_note, barcodes, edition, page_count,
                       shelf_location, sales_rank, staff_pick, embargo_date, protected_fields,
                       on_sale_date))
BOOST_DESCRIBE_STRUCT(ListedBook, (), (book, revision, sort_title, work_id))

namespace {

constexpr char kBookColumns[] = R"(
  b.book_id, b.isbn13, b.title, b.authors, b.year, b.language, b.subjects, b.description,
  b.price_minor, b.currency, b.initial_stock, b.revision, b.subtitle, b.contributor_names,
  b.contributor_roles, b.publisher, b.binding, b.series, b.volume, b.other_titles,
  b.publication_date, b.availability, b.condition, b.condition_note, b.barcodes,
  b.edition, b.page_count, b.shelf_location, b.sales_rank, b.staff_pick, b.protected_fields,
  b.status, coalesce(b.embargo_date::text, '') AS embargo_date,
  CASE WHEN b.on_sale_date > (SELECT catalogue.today()) THEN b.on_sale_date::text ELSE '' END
    AS on_sale_date,
  (SELECT c.name || ' ' || c.width || ' ' || c.height FROM catalogue.cover c
   WHERE c.book_id = b.book_id) AS cover, b.sort_title, coalesce(b.work_id, '') AS work_id )";

constexpr postgres::JoinedStatement kGet{
    "SELECT ", kBookColumns,
    "FROM catalogue.book b WHERE b.book_id = ANY($1::text[]) AND b.status = 'on_sale'"};

constexpr postgres::JoinedStatement kFindForImport{
    "SELECT ", kBookColumns,
    "FROM catalogue.book b WHERE b.book_id = ANY($1::text[]) OR b.isbn13 = ANY($2::text[]) "
    "ORDER BY b.book_id COLLATE \"C\""};

// Many copies of one format do not displace the other formats.
constexpr postgres::JoinedStatement kOtherOffers{
    "SELECT ", kBookColumns,
    "FROM catalogue.book b LEFT JOIN inventory.published_stock s USING (book_id) "
    "WHERE b.work_id = $1 AND b.book_id <> $2 "
    "ORDER BY coalesce(s.free, 0) <= 0, "
    " row_number() OVER (PARTITION BY b.condition = 'new', b.binding "
    "  ORDER BY coalesce(s.free, 0) <= 0, b.price_minor) > $3::bigint / 2, "
    " b.price_minor, b.book_id COLLATE \"C\" LIMIT $3"};

constexpr postgres::Statement kPrices{R"(
  SELECT b.book_id, b.title, b.price_minor, b.currency, b.condition, b.subtitle, b.authors, b.series,
    b.volume, b.publisher, b.edition, b.binding, b.language, b.isbn13, b.condition_note, s.free,
    CASE WHEN b.on_sale_date > (SELECT catalogue.today()) THEN b.on_sale_date END AS on_sale_date
  FROM catalogue.book b LEFT JOIN inventory.published_stock s USING (book_id)
  WHERE b.book_id = ANY($1::text[]) AND b.status = 'on_sale')"};

// Serializes catalogue writers. The lock key is "book" in ASCII.
constexpr postgres::Statement kTakeImportLock{"SELECT pg_advisory_xact_lock(1651470187)"};

std::string contributor_names(const Book& book) {
  std::vector<std::string> names;
  names.reserve(book.contributors.size());
  for (const Contributor& each : book.contributors) names.push_back(each.name);
  return postgres::array_text(names);
}

std::string contributor_roles(const Book& book) {
  std::vector<std::string> roles;
  roles.reserve(book.contributors.size());
  for (const Contributor& each : book.contributors) roles.emplace_back(name_of(each.role));
  return postgres::array_text(roles);
}

using postgres::Param;

// An upsert sets the first columns only for a new book. The id is used as $1.
constexpr size_t kInsertOnlyColumns = 2;
// clang-format off
constexpr postgres::WrittenColumn<Book> kWrittenColumns[] = {
    {"book_id", "text", [](const Book& book) -> Param { return book.id; }},
    {"initial_stock", "bigint", [](const Book& book) -> Param { return book.initial_stock; }},
    {"work_keys", "bigint[]", [](const Book& book) -> Param { return work_keys(book); }},
    {"isbn13", "text", [](const Book& book) -> Param { return book.isbn13; }},
    {"title", "text", [](const Book& book) -> Param { return book.title; }},
    {"authors", "text[]", [](const Book& book) -> Param { return book.authors; }},
    {"year", "integer", [](const Book& book) -> Param { return book.year; }},
    {"language", "text", [](const Book& book) -> Param { return book.language; }},
    {"subjects", "text[]", [](const Book& book) -> Param { return book.subjects; }},
    {"description", "text", [](const Book& book) -> Param { return book.description; }},
    {"price_minor", "bigint", [](const Book& book) -> Param { return book.price.minor; }},
    {"currency", "text", [](const Book& book) -> Param { return book.price.currency; }},
    {"subtitle", "text", [](const Book& book) -> Param { return book.subtitle; }},
    {"contributor_names", "text[]",
     [](const Book& book) -> Param { return contributor_names(book); }},
    {"contributor_roles", "text[]",
     [](const Book& book) -> Param { return contributor_roles(book); }},
    {"publisher", "text", [](const Book& book) -> Param { return book.publisher; }},
    {"binding", "text", [](const Book& book) -> Param { return name_of(book.binding); }},
    {"series", "text", [](const Book& book) -> Param { return book.series; }},
    {"volume", "text", [](const Book& book) -> Param { return book.volume; }},
    {"other_titles", "text[]", [](const Book& book) -> Param { return book.other_titles; }},
    {"publication_date", "text", [](const Book& book) -> Param { return book.publication_date; }},
    {"availability", "text", [](const Book& book) -> Param { return name_of(book.availability); }},
    {"condition", "text", [](const Book& book) -> Param { return name_of(book.condition); }},
    {"condition_note", "text", [](const Book& book) -> Param { return book.condition_note; }},
    {"barcodes", "text[]", [](const Book& book) -> Param { return book.barcodes; }},
    {"edition", "text", [](const Book& book) -> Param { return book.edition; }},
    {"page_count", "integer", [](const Book& book) -> Param { return book.page_count; }},
    {"shelf_location", "text", [](const Book& book) -> Param { return book.shelf_location; }},
    {"sales_rank", "integer", [](const Book& book) -> Param { return book.sales_rank; }},
    {"staff_pick", "boolean", [](const Book& book) -> Param { return book.staff_pick; }},
    {"embargo_date", "text", [](const Book& book) -> Param { return book.embargo_date; },
     "nullif(?, '')::date"},
    {"status", "text", [](const Book& book) -> Param { return name_of(book.status); }},
    {"protected_fields", "text[]", [](const Book& book) -> Param { return book.protected_fields; }},
};
// clang-format on

// Filters out unchanged books before the insert, because the search vector is expensive to compute.
std::string upsert_sql() {
  const auto replaced = [](const char* prefix) {
    return postgres::column_names(std::span(kWrittenColumns).subspan(kInsertOnlyColumns), prefix);
  };
  return absl::StrFormat(R"(
    INSERT INTO catalogue.book AS b (%s, revision)
    SELECT made.*, nextval('catalogue.book_revision') FROM (%s) made
    WHERE NOT EXISTS (SELECT FROM catalogue.book same
      WHERE same.book_id = made.book_id AND same.book_id = ANY($1::text[])
        AND (%s) IS NOT DISTINCT FROM (%s))
    ON CONFLICT (book_id) DO UPDATE
      SET (%s) = (%s), revision = excluded.revision, updated_at = now()
    RETURNING (b.xmax = 0) AS inserted, b.book_id, b.revision)",
                         postgres::column_names(kWrittenColumns),
                         postgres::select_rows(kWrittenColumns), replaced("same."),
                         replaced("made."), replaced(""), replaced("excluded."));
}

std::vector<Param> upsert_params(std::span<const Book> books) {
  std::set<std::string_view> seen;
  std::vector<const Book*> rows;
  for (const Book& book : books) {
    BOOKSTORE_CHECK(seen.insert(book.id).second, "duplicate book id in upsert: ", book.id);
    rows.push_back(&book);
  }
  return postgres::row_params(kWrittenColumns, rows);
}

constexpr postgres::Statement kRemoveBooks{
    "WITH deleted AS (DELETE FROM catalogue.book WHERE book_id = ANY($1::text[]) "
    " RETURNING book_id, work_id), "
    "covers AS (DELETE FROM catalogue.cover WHERE book_id IN (SELECT book_id FROM deleted)) "
    "SELECT coalesce(work_id, '') AS work_id FROM deleted"};

// The owner's decision has precedence over a delisting.
constexpr postgres::Statement kHideBooks{R"(
  UPDATE catalogue.book
  SET status = $2, revision = nextval('catalogue.book_revision'), updated_at = now()
  WHERE book_id = ANY($1::text[]) AND status NOT IN ('off_sale', $2) RETURNING book_id)"};

constexpr postgres::Statement kFindDeletable{R"(
  SELECT book_id FROM catalogue.book
  WHERE book_id = ANY($1::text[]) AND NOT edited AND protected_fields = '{}'
  EXCEPT SELECT book_id COLLATE "default" FROM inventory.published_counts
  WHERE book_id = ANY($1::text[]) AND on_hand + committed > 0)"};

constexpr postgres::Statement kMarkEdited{
    "UPDATE catalogue.book SET edited = true WHERE book_id = $1 AND NOT edited"};

constexpr postgres::Statement kRefreshVocabulary{"SELECT catalogue.refresh_vocabulary()"};

constexpr postgres::Statement kBumpRevision{
    "UPDATE catalogue.book SET revision = nextval('catalogue.book_revision') WHERE book_id = $1 "
    "RETURNING revision"};

// Writes nothing if the offset is unchanged.
constexpr postgres::Statement kSetUtcOffset{
    "INSERT INTO catalogue.utc_offset (offset_ms) SELECT $1::bigint "
    "WHERE $1::bigint <> (SELECT coalesce(min(offset_ms), 0) FROM catalogue.utc_offset) "
    "ON CONFLICT (only_row) DO UPDATE SET offset_ms = excluded.offset_ms"};

constexpr postgres::Statement kNotify{"SELECT pg_notify('catalogue_changed', $1::text)"};

// Parses the `cover` column of kBookColumns: "NAME WIDTH HEIGHT".
std::optional<CoverImage> read_cover(const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  std::istringstream fields(*text);
  CoverImage cover;
  fields >> cover.name >> cover.width >> cover.height;
  return cover;
}

// A name that only a later version knows is read as the most general value.
Condition read_condition(const postgres::Row& row) {
  return from_name<Condition>(row.text("condition")).value_or(Condition::kUsed);
}

std::vector<Contributor> read_contributors(const postgres::Row& row) {
  std::vector<std::string> names = row.texts("contributor_names");
  std::vector<std::string> roles = row.texts("contributor_roles");
  roles.resize(names.size());
  std::vector<Contributor> contributors;
  contributors.reserve(names.size());
  for (size_t i = 0; i < names.size(); ++i)
    contributors.push_back({std::move(names[i]), from_name<Role>(roles[i]).value_or(Role::kOther)});
  return contributors;
}

Book book_in_row(const postgres::Row& row) {
  return Store::read_book(row).book;
}

// Returns the books $1, those that share a work key with them, and all other offers of their works.
constexpr postgres::JoinedStatement kAffectedBooks{
    "WITH linked AS (SELECT book_id, work_id FROM catalogue.book WHERE book_id = ANY($1::text[]) "
    " OR work_keys && ARRAY(SELECT unnest(work_keys) FROM catalogue.book WHERE book_id = ANY($1))) "
    "SELECT ",
    kBookColumns,
    "FROM catalogue.book b WHERE b.book_id = ANY(ARRAY(SELECT book_id FROM linked)) "
    " OR b.work_id = ANY($1 || ARRAY(SELECT DISTINCT work_id FROM linked))"};

constexpr postgres::Statement kSetWorks{
    "UPDATE catalogue.book SET work_id = nullif(($2::text[])[array_position($1::text[], book_id)], "
    "'') "
    "WHERE book_id = ANY($1::text[])"};

// Joins and splits the works that a change of these books affects. Also accepts work ids.
absl::Status regroup_works(postgres::Transaction& transaction,
                           const std::vector<std::string>& book_ids) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query(kAffectedBooks, {book_ids}));
  std::vector<Book> books;
  std::vector<std::string> before, moved, moved_to;
  for (ListedBook& listed : postgres::undamaged(rows, Store::read_book)) {
    books.push_back(std::move(listed.book));
    before.push_back(std::move(listed.work_id));
  }
  const std::vector<std::string> after = group_works(books);
  for (size_t i = 0; i < books.size(); ++i) {
    if (after[i] == before[i]) continue;
    moved.push_back(books[i].id);
    moved_to.push_back(after[i]);
  }
  return moved.empty() ? absl::OkStatus()
                       : transaction.query(kSetWorks, {moved, moved_to}).status();
}

// Returns the ids of the books whose status has changed. The caller holds the import lock.
absl::StatusOr<std::vector<std::string>> hide_books(postgres::Transaction& transaction,
                                                    const std::vector<std::string>& book_ids,
                                                    SaleStatus status) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto hidden, postgres::all<std::string>(transaction.query(
                                              kHideBooks, {book_ids, name_of(status)})));
  if (hidden.empty()) return hidden;
  BOOKSTORE_RETURN_IF_ERROR(regroup_works(transaction, hidden));
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kNotify, {""}).status());
  return hidden;
}

}  // namespace

std::string_view Store::read_columns() {
  return kBookColumns;
}

ListedBook Store::read_book(const postgres::Row& row) {
  auto listed = postgres::as<ListedBook>(row);
  Book& book = listed.book;
  book.cover = read_cover(row.maybe_text("cover"));
  book.contributors = read_contributors(row);
  book.binding = from_name<Binding>(row.text("binding")).value_or(Binding::kOther);
  book.availability =
      from_name<Availability>(row.text("availability")).value_or(Availability::kUnknown);
  book.condition = read_condition(row);
  book.status = from_name<SaleStatus>(row.text("status")).value_or(SaleStatus::kOffSale);
  return listed;
}

absl::StatusOr<ListedBook> Store::get(const std::string& book_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto books, postgres::all(pool_.query(kGet, {std::vector{book_id}}, deadline), read_book));
  if (books.empty()) return absl::NotFoundError("book not found");
  return std::move(books.front());
}

absl::StatusOr<std::vector<ListedBook>> Store::get_all(const std::vector<std::string>& book_ids,
                                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kGet, {book_ids}, deadline));
  return postgres::undamaged(rows, read_book);
}

absl::StatusOr<std::vector<Book>> Store::other_offers(const ListedBook& listed,
                                                      base::Deadline deadline) {
  if (listed.work_id.empty()) return std::vector<Book>();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kOtherOffers, {listed.work_id, listed.book.id, kOtherOffersMax}, deadline));
  return postgres::undamaged(rows, book_in_row);
}

size_t Store::add_prices(postgres::Batch& batch, const std::vector<std::string>& book_ids) {
  return batch.add(kPrices, {book_ids});
}

absl::StatusOr<std::map<std::string, Price>> Store::read_prices(const postgres::Result& rows) {
  std::map<std::string, Price> prices;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    prices[row.text("book_id")] = {
        {.isbn13 = row.maybe_text("isbn13"),
         .title = row.text("title"),
         .authors = row.texts("authors"),
         .language = row.text("language"),
         .price = {row.text("currency"), row.int64("price_minor")},
         .subtitle = row.text("subtitle"),
         .publisher = row.text("publisher"),
         .binding = from_name<Binding>(row.text("binding")).value_or(Binding::kOther),
         .series = row.text("series"),
         .volume = row.text("volume"),
         .condition = read_condition(row),
         .condition_note = row.text("condition_note"),
         .edition = row.text("edition"),
         .on_sale_date = row.maybe_text("on_sale_date").value_or("")},
        row.maybe_int64("free")};
  }));
  return prices;
}

absl::StatusOr<std::vector<Book>> Store::find_for_import(postgres::Transaction& transaction,
                                                         const std::vector<std::string>& book_ids,
                                                         const std::vector<std::string>& isbns) {
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kTakeImportLock).status());
  return postgres::all(transaction.query(kFindForImport, {book_ids, isbns}), book_in_row);
}

absl::StatusOr<UpsertReport> Store::upsert(postgres::Transaction& transaction,
                                           std::span<const Book> books) {
  static const std::string sql = upsert_sql();
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kTakeImportLock).status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query({sql}, upsert_params(books)));
  UpsertReport report;
  int64_t revision_max = 0;
  std::vector<std::string> written;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    ++(row.boolean("inserted") ? report.inserted : report.changed);
    written.push_back(row.text("book_id"));
    revision_max = std::max(revision_max, row.int64("revision"));
  }));
  report.unchanged = static_cast<int64_t>(books.size()) - report.inserted - report.changed;
  if (revision_max > 0) {
    BOOKSTORE_RETURN_IF_ERROR(regroup_works(transaction, written));
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kNotify, {std::to_string(revision_max)}).status());
  }
  return report;
}

absl::StatusOr<int64_t> Store::remove(postgres::Transaction& transaction,
                                      const std::vector<std::string>& book_ids) {
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kTakeImportLock).status());
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto works, postgres::all<std::string>(transaction.query(kRemoveBooks, {book_ids})));
  const int64_t removed = std::ssize(works);
  std::erase(works, "");
  BOOKSTORE_RETURN_IF_ERROR(regroup_works(transaction, works));
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kNotify, {""}).status());
  return removed;
}

absl::StatusOr<std::vector<std::string>> Store::take_off_sale(
    postgres::Transaction& transaction, const std::vector<std::string>& book_ids) {
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kTakeImportLock).status());
  return hide_books(transaction, book_ids, SaleStatus::kOffSale);
}

absl::StatusOr<DelistReport> Store::delist(postgres::Transaction& transaction,
                                           const std::vector<std::string>& book_ids) {
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kTakeImportLock).status());
  DelistReport report;
  BOOKSTORE_ASSIGN_OR_RETURN(
      report.deleted, postgres::all<std::string>(transaction.query(kFindDeletable, {book_ids})));
  BOOKSTORE_RETURN_IF_ERROR(remove(transaction, report.deleted).status());
  BOOKSTORE_ASSIGN_OR_RETURN(report.hidden,
                             hide_books(transaction, book_ids, SaleStatus::kDelisted));
  return report;
}

absl::Status Store::mark_edited(postgres::Transaction& transaction, const std::string& book_id) {
  return transaction.query(kMarkEdited, {book_id}).status();
}

absl::Status Store::bump_revision(postgres::Transaction& transaction, const std::string& book_id) {
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kTakeImportLock).status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query(kBumpRevision, {book_id}));
  if (rows.empty()) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto revision, postgres::one<std::string>(rows));
  return transaction.query(kNotify, {revision}).status();
}

absl::Status Store::set_utc_offset(int64_t offset_ms, base::Deadline deadline) {
  return pool_.query(kSetUtcOffset, {offset_ms}, deadline).status();
}

absl::Status Store::refresh_vocabulary(base::Deadline deadline) {
  return pool_.query(kRefreshVocabulary, {}, deadline).status();
}

absl::StatusOr<UpsertReport> Store::upsert(std::span<const Book> books, base::Deadline deadline) {
  UpsertReport report;
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
      pool_, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(report, upsert(transaction, books));
        return absl::OkStatus();
      }));
  return report;
}

BOOST_DESCRIBE_STRUCT(BookChange, (), (book_id, date))

namespace {

// A loose index scan (https://wiki.postgresql.org/wiki/Loose_indexscan). $1: block size, $2: limit.
constexpr postgres::Statement kListRevisionBlocks{
    "WITH RECURSIVE block AS ("
    " SELECT min(revision) / $1::bigint AS number FROM catalogue.published_books UNION ALL "
    " SELECT (SELECT min(revision) FROM catalogue.published_books "
    "  WHERE revision >= (number + 1) * $1::bigint) / $1::bigint "
    " FROM block WHERE number IS NOT NULL) "
    "SELECT number FROM block WHERE number IS NOT NULL LIMIT $2::bigint"};

// $1: first revision, $2: block size.
constexpr postgres::Statement kReadRevisionBlock{
    "SELECT book_id, to_char(updated_at AT TIME ZONE 'UTC', 'YYYY-MM-DD') AS date "
    "FROM catalogue.book WHERE revision >= $1::bigint AND revision < $1::bigint + $2::bigint "
    " AND status = 'on_sale' ORDER BY revision LIMIT $2::bigint"};

}  // namespace

absl::StatusOr<std::vector<int64_t>> list_revision_blocks(postgres::Pool& pool, int64_t limit,
                                                          base::Deadline deadline) {
  return postgres::all<int64_t>(
      pool.query(kListRevisionBlocks, {kRevisionsPerBlock, limit}, deadline));
}

absl::StatusOr<std::vector<BookChange>> read_revision_block(postgres::Pool& pool, int64_t block,
                                                            base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const postgres::Result rows,
      pool.query(kReadRevisionBlock, {block * kRevisionsPerBlock, kRevisionsPerBlock}, deadline));
  return postgres::undamaged<BookChange>(rows);
}

}  // namespace bookstore::catalogue
