#pragma once

#include <cstddef>

#include "catalogue/import/import_report.h"
#include "json/json.h"

namespace bookstore::catalogue {

// Returns the ImportReport of openapi.json, which `bookstore import --json` also prints. Each list
// has at most `listed_max` entries. Thread-safe.
json::Object import_report_json(const ImportReport& report, bool dry_run, size_t listed_max);

// Returns text from a file in a form that is safe for JSON and for a terminal: control characters
// become spaces, and invalid UTF-8 becomes U+FFFD.
std::string displayable(std::string_view text);

}  // namespace bookstore::catalogue
