#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Forward declaration, so that users of this header do not need libpq-fe.h.
extern "C" {
struct pg_result;
}

namespace bookstore::postgres {

class Result;

// One row of a Result, accessed by column name. Must not outlive the Result. An unknown column, a
// value of the wrong type, or a NULL read by other than maybe_*() or raw() is a bug in the SQL and
// fails a CHECK.
class Row {
 public:
  bool is_null(std::string_view column) const;
  int64_t int64(std::string_view column) const;
  double real(std::string_view column) const;
  bool boolean(std::string_view column) const;
  std::string text(std::string_view column) const;
  std::string bytes(std::string_view column) const;               // bytea
  std::vector<int64_t> int64s(std::string_view column) const;     // bigint[]
  std::vector<std::string> texts(std::string_view column) const;  // text[]

  std::optional<int64_t> maybe_int64(std::string_view column) const;
  std::optional<double> maybe_real(std::string_view column) const;
  std::optional<std::string> maybe_text(std::string_view column) const;
  std::optional<std::string> maybe_bytes(std::string_view column) const;
  // Returns the server's text form of any type without copying it; empty for NULL.
  std::string_view raw(std::string_view column) const;

 private:
  friend class Result;
  Row(const Result* result, int row) : result_(result), row_(row) {}
  std::string_view value(std::string_view column) const;

  const Result* result_;
  int row_;
};

// The rows returned by one statement. Move-only. Immutable, so concurrent reads are safe.
class Result {
 public:
  Result() = default;  // No rows returned or affected.
  // Takes ownership of `result`. Internal to postgres.
  explicit Result(pg_result* result);

  size_t rows() const;
  bool empty() const { return rows() == 0; }
  // Returns the number of rows changed by INSERT, UPDATE or DELETE, or returned by SELECT.
  int64_t affected() const;
  // Returns the row at a zero-based index. CHECK-fails if it is out of range.
  Row operator[](size_t row) const;

  class Iterator {
   public:
    Iterator(const Result* result, size_t row) : result_(result), row_(row) {}
    Row operator*() const { return (*result_)[row_]; }
    Iterator& operator++() {
      ++row_;
      return *this;
    }
    bool operator!=(const Iterator& other) const { return row_ != other.row_; }

   private:
    const Result* result_;
    size_t row_;
  };
  Iterator begin() const { return {this, 0}; }
  Iterator end() const { return {this, rows()}; }

 private:
  friend class Row;
  struct Clear {
    void operator()(pg_result* result) const;
  };
  std::unique_ptr<pg_result, Clear> result_;
};

// Parses the text form of a one-dimensional PostgreSQL array, such as {1,2} or {"a b",c}. Returns
// nullopt if the text is malformed or has a NULL element.
std::optional<std::vector<std::string>> parse_array(std::string_view text);

}  // namespace bookstore::postgres
