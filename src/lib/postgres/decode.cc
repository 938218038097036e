#include "postgres/decode.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::postgres {

Rows::Rows(const absl::StatusOr<Result>& rows)
    : result(rows.ok() ? &*rows : nullptr), status(rows.status()) {}

absl::Status read_each(const Rows& rows, RowReader reader) {
  BOOKSTORE_RETURN_IF_ERROR(rows.status);
  absl::Status first_error;
  for (size_t row = 0; row < rows.result->rows(); ++row)
    first_error.Update(rows.result->read(row, reader));
  return first_error;
}

absl::Status read_one(const Rows& rows, RowReader reader) {
  return rows.status.ok() ? rows.result->read(0, reader) : rows.status;
}

std::string column_of_field(const Row& row, std::string_view parent, std::string_view field) {
  if (!parent.empty()) {
    std::string prefixed = absl::StrCat(base::absl_view(parent), "_", base::absl_view(field));
    if (row.has(prefixed)) return prefixed;
  }
  constexpr std::string_view kUnit = "_ms";
  if (field.ends_with(kUnit) && !row.has(field)) field.remove_suffix(kUnit.size());
  return std::string(field);
}

size_t index_in(const Row& row, std::string_view column, std::span<const std::string_view> names) {
  const auto found = std::ranges::find(names, row.raw(column));
  if (found != names.end()) return static_cast<size_t>(found - names.begin());
  row.reject(column, "has an invalid value");
  return 0;
}

}  // namespace bookstore::postgres
