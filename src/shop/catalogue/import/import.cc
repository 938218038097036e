#include "catalogue/import/import.h"

#include <algorithm>
#include <vector>

#include "base/status.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/import/import_batch.h"
#include "catalogue/import/text_encoding.h"
#include "postgres/decode.h"
#include "postgres/transaction.h"

namespace bookstore::catalogue {
namespace {

// Balances import throughput against the time that a checkout waits for a locked stock row.
constexpr size_t kBatchRows = 100;
constexpr base::DurationMs kBatchTimeoutMs = 30'000;
constexpr base::DurationMs kWholeCatalogueTimeoutMs = 120'000;

// $1: the ids in the file. $2: the ids, ISBNs or titles of skipped records. $3: keep used copies.
constexpr postgres::Statement kFindMissing{
    "SELECT book_id FROM catalogue.book WHERE condition = 'new' OR NOT $3::boolean "
    "EXCEPT SELECT unnest($1::text[]) "
    "EXCEPT SELECT book_id FROM catalogue.book JOIN unnest($2::text[]) kept ON kept = book_id "
    "EXCEPT SELECT book_id FROM catalogue.book JOIN unnest($2::text[]) kept ON kept = isbn13 "
    "EXCEPT SELECT book_id FROM catalogue.book JOIN unnest($2::text[]) kept ON kept = title"};

// Returns the result of `work` in a transaction, which is rolled back in a dry run.
template <class Result, class Work>
absl::StatusOr<Result> run_transaction(const ImportOptions& options, postgres::Pool& pool,
                                       base::Deadline deadline, Work work) {
  std::optional<Result> result;
  absl::Status status = postgres::in_transaction(
      pool, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(result, work(transaction));
        return options.dry_run ? absl::CancelledError("dry run") : absl::OkStatus();
      });
  if (!status.ok() && !(options.dry_run && result)) return status;
  return *std::move(result);
}

void add_batch_report(ImportReport batch, ImportReport& total) {
  total.inserted += batch.inserted;
  total.changed += batch.changed;
  total.unchanged += batch.unchanged;
  total.withdrawn += batch.withdrawn;
  total.removed += batch.removed;
  total.deleted += batch.deleted;
  total.covers_queued += batch.covers_queued;
  total.outdated_counts += batch.outdated_counts;
  total.repeated_counts += batch.repeated_counts;
  if (total.source.warnings.empty()) total.source.warnings = std::move(batch.source.warnings);
  total.recounts.append(std::move(batch.recounts));
  total.changes.append(std::move(batch.changes));
  total.withheld_prices.append(std::move(batch.withheld_prices));
  total.bad_lines.append(std::move(batch.bad_lines));
  total.warnings.append(std::move(batch.warnings));
  for (LineMessage& record : batch.skipped.items) total.skip(std::move(record));
  for (BookRow& row : batch.preview) {
    if (total.preview.size() < ImportReport::kPreviewMax) total.preview.push_back(std::move(row));
  }
}

// Replaces an invalid row with its problem.
void validate_record(SourceRecord& record) {
  auto* const row = std::get_if<BookRow>(&record.content);
  if (row == nullptr) return;
  Validation validation = validate(*row);
  row->book.initial_stock = row->stock.value_or(0);
  for (RowProblem& warning : validation.warnings) record.warnings.push_back(std::move(warning));
  if (validation.refusal) record.content = *std::move(validation.refusal);
}

// Collects the records of one import_source() call into batches and accumulates the report.
class Importer {
 public:
  Importer(const ImportOptions& options, postgres::Pool& pool, const base::Clock& clock)
      : state_{options}, pool_(pool), clock_(clock) {}

  absl::Status add(SourceRecord record) {
    validate_record(record);
    const auto* const skipped = std::get_if<SkippedRecord>(&record.content);
    if (skipped != nullptr && state_.options.remove_missing) {
      const std::string& name = skipped->book_id.empty() ? record.label : skipped->book_id;
      if (printable(name)) skipped_names_.push_back(name);
    }
    batch_.push_back(std::move(record));
    return batch_.size() < kBatchRows ? absl::OkStatus() : flush();
  }

  absl::StatusOr<ImportReport> finish(SourceSummary source, std::string read_error) {
    BOOKSTORE_RETURN_IF_ERROR(flush());
    BOOKSTORE_RETURN_IF_ERROR(write_withdrawn_counts());
    const std::vector<std::string>& of_batches = report_.source.warnings;
    source.warnings.insert(source.warnings.begin(), of_batches.begin(), of_batches.end());
    report_.source = std::move(source);
    report_.read_error = std::move(read_error);
    if (state_.options.remove_missing && report_.complete() && !report_.source.may_lack_books &&
        !state_.imported.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          ImportReport removal,
          run_transaction<ImportReport>(
              state_.options, pool_, after(kWholeCatalogueTimeoutMs),
              [this](auto& transaction) { return remove_missing(transaction); }));
      add_batch_report(std::move(removal), report_);
    }
    if (!state_.options.dry_run && report_.inserted + report_.changed + report_.deleted > 0) {
      BOOKSTORE_RETURN_IF_ERROR(Store(pool_).refresh_vocabulary(after(kWholeCatalogueTimeoutMs)));
    }
    return std::move(report_);
  }

 private:
  base::Deadline after(base::DurationMs timeout_ms) const {
    return base::Deadline::after(clock_, timeout_ms);
  }

  absl::Status flush() {
    if (batch_.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(
        BatchResult result,
        run_transaction<BatchResult>(
            state_.options, pool_, after(kBatchTimeoutMs),
            [this](auto& transaction) { return import_batch(transaction, batch_, state_); }));
    state_.imported.merge(result.imported);
    if (state_.options.remove_missing)
      withdrawn_ids_.insert(withdrawn_ids_.end(), result.withdrawn_ids.begin(),
                            result.withdrawn_ids.end());
    for (const auto& [id, copies] : result.withdrawn_counts) withdrawn_counts_[id] = copies;
    add_batch_report(std::move(result.report), report_);
    batch_.clear();
    return absl::OkStatus();
  }

  // Runs last, because any other row may offer the same book: a shop system gives the draft copy of
  // a product the identifiers of the original.
  absl::Status write_withdrawn_counts() {
    std::erase_if(withdrawn_counts_,
                  [this](const auto& count) { return state_.imported.contains(count.first); });
    while (!withdrawn_counts_.empty()) {
      CopiesById counts;
      while (!withdrawn_counts_.empty() && counts.size() < kBatchRows)
        counts.insert(withdrawn_counts_.extract(withdrawn_counts_.begin()));
      BOOKSTORE_ASSIGN_OR_RETURN(
          ImportReport report,
          run_transaction<ImportReport>(
              state_.options, pool_, after(kBatchTimeoutMs),
              [&](auto& transaction) { return import_counts(transaction, counts, state_); }));
      add_batch_report(std::move(report), report_);
    }
    return absl::OkStatus();
  }

  absl::StatusOr<ImportReport> remove_missing(postgres::Transaction& transaction) const {
    std::vector<std::string> listed = withdrawn_ids_;
    for (const auto& [id, line] : state_.imported) listed.push_back(id);
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto found,
        transaction.query(kFindMissing, {listed, skipped_names_, state_.options.supplier_feed}));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto missing, postgres::all<std::string>(found));
    ImportReport report;
    BOOKSTORE_ASSIGN_OR_RETURN(report.removed,
                               delist_books(transaction, missing, state_.options, report));
    return report;
  }

  ImportState state_;
  postgres::Pool& pool_;
  const base::Clock& clock_;
  std::vector<SourceRecord> batch_;
  std::vector<std::string> skipped_names_, withdrawn_ids_;
  CopiesById withdrawn_counts_;
  ImportReport report_;
};

uint64_t estimate_records(uint64_t records, double fraction_read) {
  const double total = fraction_read > 1e-6 ? static_cast<double>(records) / fraction_read : 0;
  return std::max(records + 1, static_cast<uint64_t>(total));
}

}  // namespace

absl::StatusOr<ImportReport> import_source(BookSource& source, postgres::Pool& pool,
                                           const base::Clock& clock, const ImportOptions& options,
                                           const ImportProgress& progress) {
  Importer importer(options, pool, clock);
  const base::SteadyMs started_ms = clock.steady_ms();
  uint64_t records = 0;
  const auto show = [&](uint64_t total) {
    if (progress) progress({"catalogue", records, total, clock.steady_ms() - started_ms});
  };
  std::string read_error;
  while (true) {
    auto record = source.next();
    if (!record.ok()) read_error = base::str(record.status().message());
    if (!record.ok() || !record->has_value()) break;
    if (records % kBatchRows == 0) show(estimate_records(records, source.fraction_read()));
    BOOKSTORE_RETURN_IF_ERROR(importer.add(**std::move(record)));
    ++records;
  }
  auto report = importer.finish(source.summary(), std::move(read_error));
  if (report.ok() && report->read_error.empty()) show(records);
  return report;
}

absl::StatusOr<ImportReport> import_rows(postgres::Transaction& transaction,
                                         std::span<const BookRow> rows,
                                         const ImportOptions& options) {
  std::vector<SourceRecord> records;
  for (const BookRow& row : rows) records.push_back({records.size() + 1, row.book.id, row});
  BOOKSTORE_ASSIGN_OR_RETURN(BatchResult result, import_batch(transaction, records, {options}));
  return std::move(result.report);
}

absl::StatusOr<ImportReport> import_books(std::span<const BookRow> rows,
                                          const ImportOptions& options, postgres::Pool& pool,
                                          base::Deadline deadline) {
  return run_transaction<ImportReport>(options, pool, deadline, [&](auto& transaction) {
    return import_rows(transaction, rows, options);
  });
}

absl::StatusOr<bool> remove_book(const std::string& book_id, postgres::Pool& pool,
                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t removed,
                             run_transaction<int64_t>({}, pool, deadline, [&](auto& transaction) {
                               return Store::remove(transaction, {book_id});
                             }));
  return removed > 0;
}

}  // namespace bookstore::catalogue
