#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

// Forward declaration, so that users of this header do not need libpq-fe.h.
extern "C" {
struct pg_result;
}

namespace bookstore::postgres {

// One row of a Result while it is being decoded (decode.h). A value that does not fit the requested
// type, including an unexpected NULL, reads as zero or empty and sets status(), which the decoding
// function then returns. An unknown column is a bug in the SQL and fails a CHECK. Not thread-safe.
class Row {
 public:
  bool has(std::string_view column) const { return find(column) >= 0; }
  std::string_view column_name(int index) const;  // `index` starts at 0.

  bool is_null(std::string_view column) const;
  // Reads an integer, or a timestamptz as a base::WallMs, rounded to the nearest millisecond.
  int64_t int64(std::string_view column) const;
  double real(std::string_view column) const;  // Must be finite.
  bool boolean(std::string_view column) const;
  // Reads the content of a bytea, and the text form of any other type.
  std::string text(std::string_view column) const;
  std::vector<int64_t> int64s(std::string_view column) const;     // bigint[]
  std::vector<std::string> texts(std::string_view column) const;  // text[]

  std::optional<int64_t> maybe_int64(std::string_view column) const;
  std::optional<std::string> maybe_text(std::string_view column) const;
  // Returns the server's text form of any type without copying it; empty for NULL.
  std::string_view raw(std::string_view column) const;

  // Marks the row as damaged, unless it already is. `problem` continues the sentence "COLUMN …" and
  // must not quote the value.
  void reject(std::string_view column, std::string_view problem) const;
  // Returns OK or a damaged_row_error(), which names the row by its first column `id` or `*_id`.
  const absl::Status& status() const { return status_; }

 private:
  friend class Result;
  Row(std::shared_ptr<const pg_result> result, size_t row, bool aborts)
      : result_(std::move(result)), row_(static_cast<int>(row)), aborts_(aborts) {}
  int find(std::string_view column) const;
  int index_of(std::string_view column) const;
  std::string_view raw_at(int index) const;
  std::string_view required_at(int index) const;
  std::string_view id() const;

  std::shared_ptr<const pg_result> result_;
  int row_;
  bool aborts_;
  mutable absl::Status status_;
};

using RowReader = absl::FunctionRef<void(const Row&)>;

// The rows returned by one statement. Immutable, so concurrent reads are safe.
class Result {
 public:
  Result() = default;  // No rows returned or affected.
  // Takes ownership of `result`. Internal to postgres.
  explicit Result(pg_result* result);

  size_t rows() const;
  bool empty() const { return rows() == 0; }
  // Returns the number of rows changed by INSERT, UPDATE or DELETE, or returned by SELECT.
  int64_t affected() const;
  // Calls `reader` with the row at a zero-based index and returns the row's status. A missing row
  // counts as damaged.
  [[nodiscard]] absl::Status read(size_t row, RowReader reader) const;

  // For tests and benchmarks only, which cmake/layers.cmake enforces: a missing or damaged row
  // fails a CHECK.
  Row row_or_die(size_t row = 0) const;
  std::vector<Row> rows_or_die() const;

 private:
  std::shared_ptr<pg_result> result_;
};

// Parses the text form of a one-dimensional PostgreSQL array, such as {1,2} or {"a b",c}. Returns
// nullopt if the text is malformed or has a NULL element.
std::optional<std::vector<std::string>> parse_array(std::string_view text);

}  // namespace bookstore::postgres
