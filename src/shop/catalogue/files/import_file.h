#pragma once

#include <cstddef>
#include <cstdint>
#include <istream>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "catalogue/import/book_source.h"
#include "catalogue/import/import.h"
#include "json/json.h"

// Imports a file of any supported format. Used by `bookstore import` and the admin API. All
// functions are thread-safe and an import blocks on the database.
namespace bookstore::catalogue {

enum class FileKind { kTable, kOnix };

// Recognises a file from its first bytes, because names and media types are often wrong. Returns
// InvalidArgument, with advice for the bookseller, for a known format that cannot be imported.
// Thread-safe.
absl::StatusOr<FileKind> detect_file_kind(std::string_view start);

// Detects the format of `input` and calls import_source(). An ONIX message is streamed; a table is
// read into memory and may have up to 2 GiB. `input` may be a pipe. `size_bytes` serves only
// `progress` and is 0 if unknown.
//
// Returns InvalidArgument if the file cannot be opened in any format. If only the columns of a
// table are the problem, the report has them and a `read_error`, so that they can be mapped.
absl::StatusOr<ImportReport> import_file(std::istream& input, uint64_t size_bytes,
                                         const SourceOptions& source_options, postgres::Pool& pool,
                                         const base::Clock& clock,
                                         const ImportOptions& options = {},
                                         const ImportProgress& progress = {});

// Calls import_file() for a file in memory. Returns a `read_error` as InvalidArgument.
absl::StatusOr<ImportReport> import_text(std::string bytes, postgres::Pool& pool,
                                         const base::Clock& clock,
                                         const ImportOptions& options = {});

// The values of SourceOptions as an operator types them.

// Returns a two-letter country code in upper case, or nullopt. "UK" becomes "GB".
std::optional<std::string> read_country(std::string text);
// Splits "COLUMN=FIELD" at the last '='. Returns nullopt if a part is empty.
std::optional<std::pair<std::string, std::string>> read_mapping(const std::string& text);

// Returns the ImportReport of schemas.json, which `bookstore import --json` also prints. Each list
// has at most `listed_max` entries. Thread-safe.
json::Object import_report_json(const ImportReport& report, bool dry_run, size_t listed_max);

// Returns the target of an import's audit entry, such as "stock.csv: 1 added, 0 changed, 2 counted,
// 0 removed, 0 rejected". `file_name` may be empty.
std::string import_audit_target(std::string_view file_name,
                                const absl::StatusOr<ImportReport>& report);

// Returns text from a file in a form that is safe for JSON and for a terminal: control characters
// become spaces, and invalid UTF-8 becomes U+FFFD.
std::string displayable(std::string_view text);

}  // namespace bookstore::catalogue
