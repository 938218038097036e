#pragma once

#include <span>
#include <string>
#include <unordered_map>

#include "catalogue/import/import.h"

// One transaction of an import. Only import.cc uses it.
namespace bookstore::catalogue {

// Maps the id of each imported book to its line in the file.
using LinesById = std::unordered_map<std::string, size_t>;
using CopiesById = std::unordered_map<std::string, int64_t>;

// What a batch needs to know about the import that it belongs to.
struct ImportState {
  ImportOptions options;
  LinesById imported = {};  // By earlier batches.
};

struct BatchResult {
  ImportReport report;
  LinesById imported;
  std::vector<std::string> withdrawn_ids;  // Of the stored books that a record withdraws.
  CopiesById withdrawn_counts;             // Of the rows that are not for sale. Not written yet.
};

// Applies validated records in their order. Takes the import lock.
absl::StatusOr<BatchResult> import_batch(postgres::Transaction& transaction,
                                         std::span<const SourceRecord> records,
                                         const ImportState& state);

// Applies Store::delist(), adds the result to `report`, and returns the number of changed books.
absl::StatusOr<int64_t> delist_books(postgres::Transaction& transaction,
                                     const std::vector<std::string>& book_ids,
                                     const ImportOptions& options, ImportReport& report);

// Applies stock counts, also of books that are not in the catalogue. Takes the import lock.
absl::StatusOr<ImportReport> import_counts(postgres::Transaction& transaction,
                                           const CopiesById& counts, const ImportState& state);

}  // namespace bookstore::catalogue
