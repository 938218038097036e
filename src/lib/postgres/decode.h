#pragma once

#include <concepts>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/describe.h"
#include "base/status.h"
#include "postgres/result.h"

// Converts result rows to C++ values (docs/adr/0109):
//   BOOST_DESCRIBE_STRUCT(Sample, (), (name, taken_at_ms))
//   return postgres::all<Sample>(pool.query({"SELECT name, taken_at FROM sample"}, {}, deadline));
//
// A field reads the column of its name, which may omit a final `_ms`. The field `b` of a nested
// struct `a` reads `a_b` if there is such a column, and otherwise `b`. Only std::optional accepts
// NULL. To support another type, declare in its namespace:
//   void decode_column(const postgres::Row& row, std::string_view column, Type& value);
//
// The functions return the statement's error, or a damaged_row_error() (error.h). Thread-safe.
namespace bookstore::postgres {

// A reference to the outcome of a statement, for use as a parameter. Implicit on purpose.
struct Rows {
  Rows(const Result& rows) : result(&rows) {}
  Rows(const absl::StatusOr<Result>& rows);

  const Result* result;  // Null unless `status` is OK.
  absl::Status status;
};

// Calls `reader` for every row, also after a damaged one, and returns the first error. For rows
// that do not correspond to one struct.
[[nodiscard]] absl::Status read_each(const Rows& rows, RowReader reader);
// Calls `reader` for the first row, which must exist.
[[nodiscard]] absl::Status read_one(const Rows& rows, RowReader reader);

// Returns the column for `field` of the struct named `parent`, which may be empty.
std::string column_of_field(const Row& row, std::string_view parent, std::string_view field);
// Returns the index of the column's value in `names`. Rejects the row and returns 0 if it has none.
size_t index_in(const Row& row, std::string_view column, std::span<const std::string_view> names);

// Returns the value of `parse(text)`, a std::optional. Rejects the row if there is none.
template <class T>
T parsed(const Row& row, std::string_view column, std::optional<T> (*parse)(std::string_view),
         // NOLINTNEXTLINE(performance-unnecessary-value-param): most types are movable.
         T if_damaged = T()) {
  std::optional<T> value = parse(row.text(column));
  if (!value) row.reject(column, "has an invalid value");
  return std::move(value).value_or(std::move(if_damaged));
}

// Reads one column, or the columns of a described struct, into `value`.
template <class T>
void decode(const Row& row, std::string_view column, T& value) {
  if constexpr (std::same_as<T, std::string>) {
    value = row.text(column);
  } else if constexpr (std::same_as<T, bool>) {
    value = row.boolean(column);
  } else if constexpr (std::integral<T>) {
    // PostgreSQL has no unsigned integers, so a uint64_t is stored with the same bits.
    const int64_t number = row.int64(column);
    value = static_cast<T>(number);
    if (static_cast<int64_t>(value) != number) row.reject(column, "is out of range");
  } else if constexpr (std::same_as<T, double>) {
    value = row.real(column);
  } else if constexpr (std::same_as<T, std::vector<std::string>>) {
    value = row.texts(column);
  } else if constexpr (std::same_as<T, std::vector<int64_t>>) {
    value = row.int64s(column);
  } else if constexpr (requires { value.has_value(); }) {
    if (!row.is_null(column)) decode(row, column, value.emplace());
  } else if constexpr (requires { decode_column(row, column, value); }) {
    decode_column(row, column, value);
  } else if constexpr (base::Described<T>) {
    base::for_each_field(value, [&](std::string_view name, auto& field) {
      decode(row, column_of_field(row, column, name), field);
    });
  } else {
    auto& [only_field] = value;  // A wrapper, such as a typed id. Other structs must be described.
    decode(row, column, only_field);
  }
}

// Converts a row to a described struct, or its first column to any other type.
template <class T>
T as(const Row& row) {
  T value{};
  decode(row, base::Described<T> ? "" : row.column_name(0), value);
  return value;
}

// Returns the first row, which must exist.
template <class T>
absl::StatusOr<T> one(const Rows& rows, T (*convert)(const Row&) = as<T>) {
  T value{};
  BOOKSTORE_RETURN_IF_ERROR(read_one(rows, [&](const Row& row) { value = convert(row); }));
  return value;
}

// Returns the first row, or nullopt if there is none.
template <class T>
absl::StatusOr<std::optional<T>> maybe_one(const Rows& rows, T (*convert)(const Row&) = as<T>) {
  std::optional<T> value;
  if (rows.status.ok() && rows.result->empty()) return value;
  BOOKSTORE_RETURN_IF_ERROR(read_one(rows, [&](const Row& row) { value = convert(row); }));
  return value;
}

// Returns all rows. Fails if one is damaged.
template <class T>
absl::StatusOr<std::vector<T>> all(const Rows& rows, T (*convert)(const Row&) = as<T>) {
  std::vector<T> values;
  BOOKSTORE_RETURN_IF_ERROR(
      read_each(rows, [&](const Row& row) { values.push_back(convert(row)); }));
  return values;
}

// Returns the rows that are not damaged, for work that must continue with those. The others are
// logged and counted like every damaged row.
template <class T>
std::vector<T> undamaged(const Result& rows, T (*convert)(const Row&) = as<T>) {
  std::vector<T> values;
  read_each(rows, [&](const Row& row) {
    T value = convert(row);
    if (row.status().ok()) values.push_back(std::move(value));
  }).IgnoreError();
  return values;
}

// Returns all rows, including damaged ones, for a list that marks those. After it has read the
// columns, `convert` must record Row::status() in its result.
template <class T>
absl::StatusOr<std::vector<T>> all_marked(const Rows& rows, T (*convert)(const Row&)) {
  BOOKSTORE_RETURN_IF_ERROR(rows.status);
  std::vector<T> values;
  read_each(rows, [&](const Row& row) { values.push_back(convert(row)); }).IgnoreError();
  return values;
}

// Returns a map from the first column to a described struct, or to the second column.
template <class T>
absl::StatusOr<std::map<std::string, T>> by_key(const Rows& rows) {
  std::map<std::string, T> values;
  BOOKSTORE_RETURN_IF_ERROR(read_each(rows, [&](const Row& row) {
    decode(row, base::Described<T> ? "" : row.column_name(1), values[as<std::string>(row)]);
  }));
  return values;
}

}  // namespace bookstore::postgres
