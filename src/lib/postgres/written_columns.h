#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "postgres/param.h"

// Builds the text and the parameters of a multi-row statement from one table of its columns, so
// that a value cannot reach the wrong column:
//   constexpr WrittenColumn<Sample> kColumns[] = {
//       {"name", "text", [](const Sample& sample) -> Param { return sample.name; }}};
//   sql = "INSERT INTO sample (" + column_names(kColumns) + ") " + select_rows(kColumns);
//   pool.query({sql}, row_params(kColumns, samples), deadline);
namespace bookstore::postgres {

template <class Record>
struct WrittenColumn {
  const char* name;
  const char* type;  // Of the value. A bytea must not be NULL.
  Param (*value)(const Record&);
  const char* expression = "?";  // SQL in which `?` stands for the value.

  // A bytea column is sent as bytea[]. Any other is sent as text[] and cast, because unnest() would
  // flatten the array of a column whose values are arrays.
  bool is_binary() const { return std::string_view(type) == "bytea"; }
};

// Returns the names, each after `prefix`, separated by commas.
std::string column_names(const auto& columns, const char* prefix = "") {
  std::string names;
  for (const auto& column : columns)
    absl::StrAppend(&names, names.empty() ? "" : ", ", prefix, column.name);
  return names;
}

// Returns a SELECT with one row per record. $1 is the array of the first column, and so on.
std::string select_rows(const auto& columns) {
  std::string values, arrays;
  int number = 0;
  for (const auto& column : columns) {
    const char* const comma = ++number > 1 ? ", " : "";
    const std::string value = absl::StrCat(column.name, "::", column.type);
    absl::StrAppend(&values, comma, absl::StrReplaceAll(column.expression, {{"?", value}}), " AS ",
                    column.name);
    absl::StrAppend(&arrays, comma, "$", number, column.is_binary() ? "::bytea[]" : "::text[]");
  }
  return absl::StrCat("SELECT ", values, " FROM unnest(", arrays, ") AS given(",
                      column_names(columns), ")");
}

// Returns the parameters of select_rows(). `records` holds pointers.
template <class Record, size_t kSize>
std::vector<Param> row_params(const WrittenColumn<Record> (&columns)[kSize], const auto& records) {
  std::vector<Param> params;
  params.reserve(kSize);
  for (const auto& written : columns) {
    const auto bytes = [&](const Record& record) { return Bytes{written.value(record).wire()}; };
    const auto text = [&](const Record& record) {
      const Param value = written.value(record);
      return value.is_null() ? std::nullopt : std::optional(value.wire());
    };
    params.push_back(written.is_binary() ? column(records, bytes) : column(records, text));
  }
  return params;
}

}  // namespace bookstore::postgres
