#include "catalogue/import/import_batch.h"

#include <algorithm>
#include <map>
#include <vector>

#include "base/status.h"
#include "catalogue/import/book_row.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {
namespace {

// Queues a download if the URL changed, or if it is unchanged and downloading was abandoned without
// an image.
constexpr postgres::Statement kQueueCovers{
    "INSERT INTO catalogue.cover AS c (book_id, url) "
    "SELECT * FROM unnest($1::text[], $2::text[]) "
    "ON CONFLICT (book_id) DO UPDATE SET url = excluded.url, next_try_at = now(), tries = 0 "
    "WHERE c.url <> excluded.url OR (c.name IS NULL AND c.next_try_at IS NULL) "
    "RETURNING book_id"};

constexpr postgres::Statement kStoredCoverUrls{
    "SELECT book_id, url FROM catalogue.cover WHERE book_id = ANY($1::text[])"};

constexpr postgres::Statement kStoredCounts{
    "SELECT book_id, on_hand, listed, "
    " coalesce(counted_at > to_timestamp($2::bigint / 1000.0), false) AS newer "
    "FROM inventory.published_counts WHERE book_id = ANY($1::text[])"};

constexpr postgres::Statement kImportStock{
    "SELECT book_id, free_before, greatest(free_after, 0) AS free_after FROM "
    "inventory.import_stock("
    " $1::text[], $2::bigint[], to_timestamp($3::bigint / 1000.0), $4::boolean, $5::boolean)"};
constexpr int64_t kNoCount = -1;

struct StoredCount {
  int64_t on_hand = 0;
  int64_t listed = 0;  // The count of the previous import.
  bool newer = false;  // It is more recent than the count in this file.
};
BOOST_DESCRIBE_STRUCT(StoredCount, (), (on_hand, listed, newer))

// Fills the bibliographic fields that the row of an added offer lacks from another offer of its
// ISBN, preferably one in new condition.
void complete_from_other_offer(BookRow& row, const BooksById& books) {
  if (!row.book.isbn13) return;
  const Book* other = nullptr;
  for (const auto& [id, book] : books) {
    if (book.isbn13 != row.book.isbn13) continue;
    if (other == nullptr || book.condition < other->condition) other = &book;
  }
  if (other == nullptr) return;
  Book edition = *other;
  // These often describe one used copy, such as its printing.
  if (edition.condition != Condition::kNew) edition.description = edition.edition = "";
  edition.price = row.book.price;
  if (edition.availability != Availability::kForthcoming)
    edition.availability = Availability::kUnknown;
  edition.condition = Condition::kNew;
  edition.condition_note.clear();
  edition.barcodes.clear();
  edition.shelf_location.clear();
  edition.staff_pick = false;
  edition.status = SaleStatus::kOnSale;
  merge_existing(row, edition);
}

// Returns true if merging `row` into `stored` would mix two books. A row that replaces every field
// cannot do that.
bool is_other_book(const BookRow& row, const Book& stored) {
  const Book& book = row.book;
  return book.isbn13 && stored.isbn13 && book.isbn13 != stored.isbn13 && !book.title.empty() &&
         book.title != stored.title && !row.replaced.contains(Field::kAuthors);
}

constexpr char kTakenOffSale[] = "taken off sale";

void describe_each(const std::vector<std::string>& book_ids, const char* change,
                   ImportReport& report) {
  for (const std::string& id : book_ids) report.changes.add(id + ": " + change);
}

// Applies the records to a copy of the stored books, and then writes the difference.
class ImportBatch {
 public:
  ImportBatch(postgres::Transaction& transaction, const ImportState& state)
      : transaction_(transaction), state_(state), options_(state.options) {}

  absl::StatusOr<BatchResult> run(std::span<const SourceRecord> records) {
    BOOKSTORE_RETURN_IF_ERROR(read_stored(records));
    for (const SourceRecord& record : records) apply(record);
    BOOKSTORE_RETURN_IF_ERROR(write_books());
    BOOKSTORE_RETURN_IF_ERROR(queue_covers());
    BOOKSTORE_RETURN_IF_ERROR(write_withdrawals());
    // Last, because it locks stock rows, which checkouts need, until the commit.
    BOOKSTORE_RETURN_IF_ERROR(write_stock());
    std::vector<std::string> withdrawn_ids;
    withdrawn_ids.reserve(withdrawn_.size());
    for (const auto& [id, action] : withdrawn_) withdrawn_ids.push_back(id);
    return BatchResult{std::move(report_), std::move(imported_), std::move(withdrawn_ids),
                       std::move(withdrawn_counts_)};
  }

  absl::StatusOr<ImportReport> run(const CopiesById& counts) {
    std::vector<std::string> ids;
    for (const auto& [id, copies] : counts) {
      ids.push_back(id);
      accepted_[id].stock = copies;
    }
    // Takes the import lock.
    BOOKSTORE_RETURN_IF_ERROR(Store::find_for_import(transaction_, {}, {}).status());
    BOOKSTORE_RETURN_IF_ERROR(read_counts(ids));
    BOOKSTORE_RETURN_IF_ERROR(write_stock());
    return std::move(report_);
  }

 private:
  absl::Status read_stored(std::span<const SourceRecord> records) {
    std::vector<std::string> ids, isbns;
    for (const SourceRecord& record : records) {
      const auto* const skipped = std::get_if<SkippedRecord>(&record.content);
      if (skipped != nullptr && options_.supplier_feed && !skipped->book_id.empty()) {
        ids.push_back(skipped->book_id);
        isbns.push_back(skipped->book_id);
      }
      const auto* const row = std::get_if<BookRow>(&record.content);
      if (row == nullptr) continue;
      ids.push_back(offer_id(*row));
      if (row->by_isbn) isbns.push_back(row->book.id);
      if (!row->by_isbn && row->book.isbn13) isbns.push_back(*row->book.isbn13);
    }
    BOOKSTORE_ASSIGN_OR_RETURN(auto stored, Store::find_for_import(transaction_, ids, isbns));
    for (Book& book : stored) {
      ids.push_back(book.id);
      books_[ids.back()] = std::move(book);
    }
    BOOKSTORE_RETURN_IF_ERROR(read_counts(ids));
    if (options_.supplier_feed) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(
        cover_urls_, postgres::by_key<std::string>(transaction_.query(kStoredCoverUrls, {ids})));
    return absl::OkStatus();
  }

  absl::Status read_counts(const std::vector<std::string>& ids) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                               transaction_.query(kStoredCounts, {ids, options_.counted_at_ms}));
    BOOKSTORE_ASSIGN_OR_RETURN(counts_, postgres::by_key<StoredCount>(rows));
    return absl::OkStatus();
  }

  static LineMessage message(const SourceRecord& record, const RowProblem& problem) {
    return {record.line, (problem.field.empty() ? "" : problem.field + ": ") + problem.reason,
            record.label};
  }
  void reject(const SourceRecord& record, const RowProblem& problem) {
    report_.bad_lines.add(message(record, problem));
  }

  std::optional<size_t> earlier_line(const std::string& id) const {
    for (const LinesById* const lines : {&state_.imported, &imported_}) {
      if (const auto found = lines->find(id); found != lines->end()) return found->second;
    }
    return std::nullopt;
  }

  void apply(const SourceRecord& record) {
    if (const auto* problem = std::get_if<RowProblem>(&record.content))
      return reject(record, *problem);
    if (const auto* skipped = std::get_if<SkippedRecord>(&record.content))
      return skip_record(record, *skipped);
    const BookRow& row = std::get<BookRow>(record.content);
    const auto match = match_offer(row, books_);
    if (const auto* problem = std::get_if<RowProblem>(&match)) return reject(record, *problem);
    if (row.action == RowAction::kUpsert) return accept(record, row, std::get<OfferMatch>(match));
    keep_withdrawn_count(record, row, std::get<OfferMatch>(match).id);
    withdraw(record, row.action, std::get<OfferMatch>(match));
  }

  // The record may be wrong or a test, so the bookseller decides about a book that is listed.
  void skip_record(const SourceRecord& record, const SkippedRecord& skipped) {
    report_.skip({record.line, skipped.reason, record.label});
    if (!options_.supplier_feed) return;
    for (const auto& [id, book] : books_) {
      if (book.condition != Condition::kNew || book.status != SaleStatus::kOnSale ||
          (id != skipped.book_id && book.isbn13 != skipped.book_id))
        continue;
      report_.warnings.add(message(
          record,
          {"", id + " is still listed with its old data, although its record was skipped: " +
                   skipped.reason}));
    }
  }

  // Returns false if the row is rejected because it would change the book's currency.
  bool check_currency(const SourceRecord& record, const BookRow& row, const money::Money& stored) {
    const money::Money& price = row.book.price;
    if (price.currency == stored.currency) return true;
    const std::string change =
        "from " + money::format_money(stored) + " to " + money::format_money(price);
    if (options_.supplier_feed && !row.replaced.contains(Field::kPrice)) {
      reject(record,
             {"currency", "would change " + change + "; set the shop's currency (--currency)"});
      return false;
    }
    report_.warnings.add(message(record, {"currency", "changes " + change}));
    report_.source.warnings = {"changes the currency of books in the catalogue, such as " +
                               row.book.id + " " + change};
    return true;
  }

  void apply_protection(const SourceRecord& record, BookRow& row, const Book* stored) {
    if (!options_.supplier_feed) {
      // An export may predate the embargo.
      if (stored != nullptr && !options_.typed && !stored->on_sale_date.empty() &&
          !stored->embargo_date.empty() && row.book.embargo_date.empty()) {
        row.book.embargo_date = stored->embargo_date;
        report_.warnings.add(
            {record.line, "the embargo stays; enter a past date to lift it", record.label});
      }
      if (stored != nullptr) return protect_edits(row, *stored, cover_urls_[stored->id]);
      if (options_.typed) return protect_edits(row, {.language = "und"}, "");
      // A book that a table adds has no edits yet, so that a feed can complete a stock list.
      return protect_edits(row, row.book, row.cover_url);
    }
    if (stored == nullptr) return;
    const money::Money offered = row.book.price;
    const std::string embargo = row.book.embargo_date;
    keep_protected(row, *stored);
    if (embargo > row.book.embargo_date)
      report_.warnings.add(
          {record.line, "your embargo date stays; the feed has " + embargo, record.label});
    if (offered == row.book.price) return;
    report_.withheld_prices.add({record.line,
                                 "your price " + money::format_money(stored->price) +
                                     " stays; the feed has " + money::format_money(offered),
                                 record.label});
  }

  void accept(const SourceRecord& record, BookRow row, const OfferMatch& match) {
    if (const auto line = earlier_line(match.id)) {
      if (!options_.supplier_feed) {
        return reject(record,
                      row.by_isbn
                          ? RowProblem{"isbn13", "already used in line " + std::to_string(*line) +
                                                     "; add an id column to list separate copies"}
                          : RowProblem{"id", "already used in line " + std::to_string(*line) +
                                                 "; give each book its own id"});
      }
      // A dry run has rolled back the batch that added the book.
      if (options_.dry_run && match.stored == nullptr && state_.imported.contains(match.id)) return;
    }
    if (match.stored != nullptr && is_other_book(row, *match.stored)) {
      return reject(record, {"id", "belongs to \"" + match.stored->title +
                                       "\", which has another ISBN; use another id, or delete "
                                       "that book first"});
    }
    if (match.stored != nullptr) merge_existing(row, *match.stored);
    if (match.stored == nullptr) complete_from_other_offer(row, books_);
    row.book.id = match.id;
    if (std::string missing = missing_required_fields(row); !missing.empty()) {
      for (const RowProblem& warning : record.warnings)
        if (warning.field == "price") missing += "; " + warning.reason;
      return reject(record, {"", (match.stored ? "lacks " : "is a new book and lacks ") + missing});
    }
    apply_protection(record, row, match.stored);
    if (match.stored != nullptr && !check_currency(record, row, match.stored->price)) return;
    if (options_.dry_run) describe(row, match.stored);
    for (const RowProblem& warning : record.warnings)
      report_.warnings.add(message(record, warning));
    if (match.stored == nullptr && !row.stock && !options_.supplier_feed)
      report_.warnings.add(message(record, {"stock", missing_stock_warning(match.id)}));
    if (match.stored != nullptr && match.stored->status == SaleStatus::kOffSale)
      warn_of_status(record, row);
    imported_.emplace(match.id, record.line);
    withdrawn_.erase(match.id);
    books_[match.id] = row.book;
    accepted_[match.id] = std::move(row);
  }

  // For the merged row of a book that is off sale. An export may predate that decision.
  void warn_of_status(const SourceRecord& record, const BookRow& row) {
    if (!row.replaced.contains(Field::kStatus) && !options_.supplier_feed) {
      report_.warnings.add(message(
          record, {"status", "is missing, so the book stays off sale; write active to sell it"}));
    } else if (row.exported_stock && row.book.status == SaleStatus::kOnSale) {
      report_.warnings.add(message(record, {"status", "puts the book back on sale"}));
    }
  }

  // The stock of a book outlasts its deletion.
  std::string missing_stock_warning(const std::string& id) const {
    const auto count = counts_.find(id);
    if (count == counts_.end() || count->second.on_hand == 0)
      return "is missing, so the new book has no copies";
    return "is missing, so the book keeps its count from before its deletion: " +
           std::to_string(count->second.on_hand);
  }

  void describe(const BookRow& row, const Book* stored) {
    if (report_.preview.size() < ImportReport::kPreviewMax) report_.preview.push_back(row);
    const std::string changes = stored == nullptr ? "" : describe_changes(*stored, row.book);
    if (!changes.empty()) report_.changes.add(row.book.id + ": " + changes);
  }

  // The book may have been deleted, and paid orders may still need its copies.
  void keep_withdrawn_count(const SourceRecord& record, const BookRow& row, const std::string& id) {
    if (row.action != RowAction::kWithdraw || !counts_.contains(id)) return;
    for (const RowProblem& warning : record.warnings)
      if (warning.field == "stock") report_.warnings.add(message(record, warning));
    if (row.stock && (options_.recount || row.stock != row.exported_stock))
      withdrawn_counts_[id] = *row.stock;
  }

  void withdraw(const SourceRecord& record, RowAction action, const OfferMatch& match) {
    // A shop system gives the draft copy of a product the identifiers of the original.
    if (!options_.supplier_feed && earlier_line(match.id)) {
      return report_.skip(
          {record.line, "not for sale, but an earlier row keeps the book on sale", record.label});
    }
    if (match.stored != nullptr) withdrawn_[match.id] = action;
    if (match.stored == nullptr || match.stored->status == SaleStatus::kOffSale ||
        (action == RowAction::kDelist && match.stored->status == SaleStatus::kDelisted)) {
      return report_.skip({record.line,
                           action == RowAction::kDelist
                               ? "deletion of a book that is not on sale"
                               : "not for sale, such as a draft or a sold copy",
                           record.label});
    }
    const auto count = counts_.find(match.id);
    if (action == RowAction::kDelist && count != counts_.end() && count->second.on_hand > 0) {
      report_.warnings.add({record.line,
                            "the supplier has deleted " + match.id +
                                ", so your copies are off sale; put it "
                                "back in the console to sell them",
                            record.label});
    }
  }

  absl::Status write_withdrawals() {
    std::vector<std::string> drafts, deletions;
    for (const auto& [id, action] : withdrawn_)
      (action == RowAction::kDelist ? deletions : drafts).push_back(id);
    if (!deletions.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(report_.withdrawn,
                                 delist_books(transaction_, deletions, options_, report_));
    }
    if (drafts.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(const auto hidden, Store::take_off_sale(transaction_, drafts));
    report_.withdrawn += std::ssize(hidden);
    if (options_.dry_run) describe_each(hidden, kTakenOffSale, report_);
    return absl::OkStatus();
  }

  absl::Status write_books() {
    if (accepted_.empty()) return absl::OkStatus();
    std::vector<Book> books;
    books.reserve(accepted_.size());
    for (const auto& [id, row] : accepted_) books.push_back(row.book);
    BOOKSTORE_ASSIGN_OR_RETURN(const UpsertReport written, Store::upsert(transaction_, books));
    report_.inserted = written.inserted;
    report_.changed = written.changed;
    report_.unchanged = written.unchanged;
    return absl::OkStatus();
  }

  // Returns false if the row's count is ignored, and reports why. inventory.import_stock() decides
  // about a repeated count that may lower the stock.
  bool is_new_count(const BookRow& row, const StoredCount& stored) {
    if (!row.stock || options_.recount) return row.stock.has_value();
    if (row.stock == row.exported_stock || *row.stock == stored.listed) {
      if (*row.stock > stored.on_hand) ++report_.repeated_counts;
      return row.stock != row.exported_stock && !stored.newer;
    }
    if (stored.newer) ++report_.outdated_counts;
    return !stored.newer;
  }

  absl::Status write_stock() {
    std::vector<std::string> ids;
    std::vector<int64_t> counts;
    for (const auto& [id, row] : accepted_) {
      const auto stored = counts_.find(id);
      if (stored != counts_.end() && !is_new_count(row, stored->second)) continue;
      ids.push_back(id);
      counts.push_back(row.stock.value_or(kNoCount));
    }
    if (ids.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto counted, transaction_.query(kImportStock, {ids, counts, options_.counted_at_ms,
                                                              options_.recount, options_.typed}));
    return postgres::read_each(counted, [&](const postgres::Row& row) {
      if (const auto before = row.maybe_int64("free_before")) {
        report_.recounts.add(
            {row.text("book_id"), std::max<int64_t>(*before, 0), row.int64("free_after")});
      }
    });
  }

  // Queues cover URLs for the background fetcher (src/shop/covers).
  absl::Status queue_covers() {
    std::vector<std::string> ids, urls;
    for (const auto& [id, row] : accepted_) {
      if (row.cover_url.empty()) continue;
      ids.push_back(id);
      urls.push_back(row.cover_url);
    }
    if (ids.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(const auto queued, transaction_.query(kQueueCovers, {ids, urls}));
    report_.covers_queued = queued.rows();
    return absl::OkStatus();
  }

  postgres::Transaction& transaction_;
  const ImportState& state_;
  const ImportOptions& options_;
  BooksById books_;  // With the records so far applied.
  std::map<std::string, StoredCount> counts_;
  std::map<std::string, std::string> cover_urls_;  // Not read for a feed.
  std::map<std::string, BookRow> accepted_;
  std::map<std::string, RowAction> withdrawn_;
  CopiesById withdrawn_counts_;
  LinesById imported_;
  ImportReport report_;
};

}  // namespace

absl::StatusOr<BatchResult> import_batch(postgres::Transaction& transaction,
                                         std::span<const SourceRecord> records,
                                         const ImportState& state) {
  return ImportBatch(transaction, state).run(records);
}

absl::StatusOr<int64_t> delist_books(postgres::Transaction& transaction,
                                     const std::vector<std::string>& book_ids,
                                     const ImportOptions& options, ImportReport& report) {
  BOOKSTORE_ASSIGN_OR_RETURN(const DelistReport delisted, Store::delist(transaction, book_ids));
  report.deleted += std::ssize(delisted.deleted);
  if (options.dry_run) {
    describe_each(delisted.hidden, kTakenOffSale, report);
    describe_each(delisted.deleted, "deleted", report);
  }
  return std::ssize(delisted.hidden) + std::ssize(delisted.deleted);
}

absl::StatusOr<ImportReport> import_counts(postgres::Transaction& transaction,
                                           const CopiesById& counts, const ImportState& state) {
  return ImportBatch(transaction, state).run(counts);
}

}  // namespace bookstore::catalogue
