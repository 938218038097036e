#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/clock.h"
#include "json/fwd.h"
#include "terminal/console.h"

namespace bookstore::cli {

struct ImportOptions {
  std::filesystem::path file;  // a table or an ONIX message
  // embedding model; if empty, the suggestions service computes the vectors later
  std::filesystem::path model;
  std::filesystem::path multilingual_model;  // if empty, the platform's, if it has one
  bool own_model = false;                    // allow a model other than the pinned one
  std::string precision;                     // "fp32" or "int8"; if empty, the platform's precision
  std::string counted_at;       // time of the stock count; if empty, the file's modification time
  bool recount = false;         // also apply quantities unchanged since the last import
  bool remove_missing = false;  // delist the books that are not in the file
  bool dry_run = false;         // report the changes without applying them
  std::string currency;         // ISO 4217 code for prices without a currency
  std::string country;          // ISO 3166-1 code for prices that differ by country
  std::vector<std::string> mapping;  // COLUMN=FIELD
};

// In these functions, `report` is the result of catalogue::import_report_json().

// Returns true if the whole file was read and no record was rejected.
bool is_complete_import(const json::Value& report);

// Prints the report of `bookstore import` to `console`, ending with the totals.
void print_import_report(const json::Value& report, const ImportOptions& options,
                         base::WallMs counted_at_ms, terminal::Console& console);

// Prints the ignored columns, the warnings about the whole file and the read error to stderr.
void print_import_warnings(const json::Value& report, const ImportOptions& options);

}  // namespace bookstore::cli
