#include "postgres/result.h"

#include <libpq-fe.h>

#include <charconv>
#include <cmath>

#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"
#include "postgres/error.h"

namespace bookstore::postgres {
namespace {

// From pg_type. Connection::start_session() fixes the output formats of both.
constexpr Oid kByteaType = 17;
constexpr Oid kTimestamptzType = 1184;

std::optional<int64_t> parse_int64(std::string_view text) {
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// Returns nullopt for 'infinity', '-infinity' and years BC.
std::optional<int64_t> parse_timestamp_ms(std::string_view text) {
  absl::Time time;
  if (!absl::ParseTime("%Y-%m-%d %H:%M:%E*S%Ez", base::absl_view(text), &time, nullptr))
    return std::nullopt;
  return absl::ToUnixMillis(time + absl::Microseconds(500));
}

}  // namespace

Result::Result(pg_result* result) : result_(result, PQclear) {}

size_t Result::rows() const {
  return result_ ? static_cast<size_t>(PQntuples(result_.get())) : 0;
}

int64_t Result::affected() const {
  return result_ ? parse_int64(PQcmdTuples(result_.get())).value_or(0) : 0;
}

absl::Status Result::read(size_t row, RowReader reader) const {
  const Row current(result_, row, /*aborts=*/false);
  if (row >= rows()) return damaged_row_error("", current.column_name(0), "has no row");
  reader(current);
  return current.status();
}

Row Result::row_or_die(size_t row) const {
  BOOKSTORE_CHECK(row < rows(), "row ", row, " of ", rows());
  return {result_, row, /*aborts=*/true};
}

std::vector<Row> Result::rows_or_die() const {
  std::vector<Row> every_row;
  every_row.reserve(rows());
  for (size_t row = 0; row < rows(); ++row) every_row.push_back(row_or_die(row));
  return every_row;
}

std::string_view Row::column_name(int index) const {
  return index < PQnfields(result_.get()) ? PQfname(result_.get(), index) : "";
}

int Row::find(std::string_view column) const {
  const int columns = PQnfields(result_.get());
  for (int index = 0; index < columns; ++index) {
    const char* const name = PQfname(result_.get(), index);
    if (column.starts_with(*name) && column == name) return index;  // Saves most calls of strlen().
  }
  return -1;
}

int Row::index_of(std::string_view column) const {
  const int index = find(column);
  BOOKSTORE_CHECK(index >= 0, "no column ", base::absl_view(column), " in the result");
  return index;
}

std::string_view Row::raw_at(int index) const {
  return {PQgetvalue(result_.get(), row_, index),
          static_cast<size_t>(PQgetlength(result_.get(), row_, index))};
}

std::string_view Row::required_at(int index) const {
  if (PQgetisnull(result_.get(), row_, index) != 0) reject(column_name(index), "is NULL");
  return raw_at(index);
}

std::string_view Row::id() const {
  for (int index = 0; index < PQnfields(result_.get()); ++index) {
    if (column_name(index) == "id" || column_name(index).ends_with("_id")) return raw_at(index);
  }
  return "";
}

void Row::reject(std::string_view column, std::string_view problem) const {
  if (status_.ok()) status_ = damaged_row_error(id(), column, problem);
  BOOKSTORE_CHECK(!aborts_, status_.message());
}

std::string_view Row::raw(std::string_view column) const {
  return raw_at(index_of(column));
}

bool Row::is_null(std::string_view column) const {
  return PQgetisnull(result_.get(), row_, index_of(column)) != 0;
}

int64_t Row::int64(std::string_view column) const {
  const int index = index_of(column);
  const bool is_time = PQftype(result_.get(), index) == kTimestamptzType;
  const std::string_view text = required_at(index);
  const std::optional<int64_t> value = is_time ? parse_timestamp_ms(text) : parse_int64(text);
  if (!value) reject(column, is_time ? "is not a valid time" : "is not an integer");
  return value.value_or(0);
}

double Row::real(std::string_view column) const {
  const std::string_view text = required_at(index_of(column));
  double number = 0;
  if (absl::SimpleAtod(base::absl_view(text), &number) && std::isfinite(number)) return number;
  reject(column, "is not a finite number");
  return 0;
}

bool Row::boolean(std::string_view column) const {
  const std::string_view text = required_at(index_of(column));
  if (text != "t" && text != "f") reject(column, "is not a boolean");
  return text == "t";
}

std::string Row::text(std::string_view column) const {
  const int index = index_of(column);
  const std::string_view text = required_at(index);
  if (PQftype(result_.get(), index) != kByteaType) return std::string(text);
  if (text.starts_with("\\x")) return base::from_hex(text.substr(2));
  reject(column, "is not in the hex format");
  return "";
}

std::vector<std::string> Row::texts(std::string_view column) const {
  auto values = parse_array(required_at(index_of(column)));
  if (values) return *std::move(values);
  reject(column, "is not a plain array without NULLs");
  return {};
}

std::vector<int64_t> Row::int64s(std::string_view column) const {
  std::vector<int64_t> values;
  for (const std::string& text : texts(column)) {
    const std::optional<int64_t> value = parse_int64(text);
    if (!value) reject(column, "is not an array of integers");
    values.push_back(value.value_or(0));
  }
  return values;
}

std::optional<int64_t> Row::maybe_int64(std::string_view column) const {
  if (is_null(column)) return std::nullopt;
  return int64(column);
}

std::optional<std::string> Row::maybe_text(std::string_view column) const {
  if (is_null(column)) return std::nullopt;
  return text(column);
}

std::optional<std::vector<std::string>> parse_array(std::string_view text) {
  if (text.size() < 2 || text.front() != '{' || text.back() != '}') return std::nullopt;
  text = text.substr(1, text.size() - 2);
  std::vector<std::string> out;
  if (text.empty()) return out;
  size_t at = 0;
  while (true) {
    std::string element;
    bool closed = true;
    if (at < text.size() && text[at] == '"') {
      closed = false;
      for (++at; at < text.size() && !closed; ++at) {
        if (text[at] == '"') {
          closed = true;
        } else {
          if (text[at] == '\\') ++at;
          if (at == text.size()) return std::nullopt;
          element += text[at];
        }
      }
    } else {
      while (at < text.size() && text[at] != ',') {
        if (text[at] == '{' || text[at] == '"' || text[at] == '\\') return std::nullopt;
        element += text[at++];
      }
      if (element.empty() || element == "NULL") return std::nullopt;
    }
    if (!closed) return std::nullopt;
    out.push_back(std::move(element));
    if (at == text.size()) return out;
    if (text[at++] != ',') return std::nullopt;
  }
}

}  // namespace bookstore::postgres
