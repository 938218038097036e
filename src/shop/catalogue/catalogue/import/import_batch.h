#pragma once

#include <span>
#include <string>
#include <unordered_map>

#include "catalogue/import/import.h"

// One transaction of an import. Only import.cc uses it.
namespace bookstore::catalogue {

// Maps the id of each imported book to its line in the file.
using LinesById = std::unordered_map<std::string, size_t>;

// What a batch needs to know about the import that it belongs to.
struct ImportState {
  ImportOptions options;
  LinesById imported = {};  // By earlier batches.
};

struct BatchResult {
  ImportReport report;
  LinesById imported;
};

// Applies validated records in their order. Takes the import lock.
absl::StatusOr<BatchResult> import_batch(postgres::Transaction& transaction,
                                         std::span<const SourceRecord> records,
                                         const ImportState& state);

// Deletes the books with the ids $1 and their covers. Orders have their own copy of titles and
// prices. Stock rows are kept because a book may be imported again.
inline constexpr postgres::Statement kRemoveBooks{
    "WITH deleted AS (DELETE FROM catalogue.book WHERE book_id = ANY($1::text[]) "
    " RETURNING book_id), "
    "covers AS (DELETE FROM catalogue.cover WHERE book_id IN (SELECT book_id FROM deleted)) "
    "SELECT count(*) AS removed, pg_notify('catalogue_changed', '') FROM deleted"};

}  // namespace bookstore::catalogue
