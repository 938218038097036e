#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace bookstore::postgres {

// Marks a string as a bytea value rather than text.
struct Bytes {
  std::string value;

  friend bool operator==(const Bytes&, const Bytes&) = default;
};

// A value for a parameter ($1, $2, …) of a Statement. The C++ type determines the encoding. The
// server infers the SQL type from the statement; add a cast where it cannot: `unnest($1::text[])`.
// The constructors are implicit on purpose:
//   connection.query(kInsert, {id, quantity, std::nullopt}, deadline)
class Param {
 public:
  Param(std::nullopt_t) {}  // NULL
  template <std::integral T>
    requires(!std::same_as<T, bool> && !std::same_as<T, char>)
  Param(T value) : text_(std::to_string(value)) {}
  // A template, so that pointers do not convert to bool.
  template <std::same_as<bool> T>
  Param(T value) : text_(value ? "t" : "f") {}
  Param(double value);
  Param(std::string value) : text_(std::move(value)) {}
  Param(std::string_view value) : text_(value) {}
  Param(const char* value) : text_(value) {}
  Param(Bytes value) : text_(std::move(value.value)), binary_(true) {}
  Param(const std::vector<int64_t>& values);                     // bigint[]
  Param(const std::vector<std::string>& values);                 // text[]
  Param(const std::vector<std::string_view>& values);            // text[]
  Param(const std::vector<std::optional<std::string>>& values);  // text[], with NULLs
  Param(const std::vector<double>& values);                      // float8[]
  Param(const std::vector<Bytes>& values);                       // bytea[]
  template <class T>
  Param(const std::optional<T>& value) {
    if (value.has_value()) *this = Param(*value);
  }

  bool is_null() const { return !text_.has_value(); }
  bool is_binary() const { return binary_; }
  // Returns the encoded value. Requires !is_null().
  const std::string& wire() const { return *text_; }

 private:
  std::optional<std::string> text_;
  bool binary_ = false;
};

// Builds an array parameter from one field of each row, for `unnest($1::text[], $2::bigint[], …)`.
// `rows` holds pointers, and `field` is a member pointer or a function of the pointee.
template <class Rows, class Field>
Param column(const Rows& rows, Field field) {
  using Value = std::decay_t<decltype(std::invoke(field, **rows.begin()))>;
  std::vector<std::conditional_t<std::integral<Value>, int64_t, Value>> values;
  values.reserve(rows.size());
  for (const auto* row : rows) values.push_back(std::invoke(field, *row));
  return Param(values);
}
// Returns the text form of an array. Use it for a column of arrays, because unnest() would flatten
// a nested array, and cast each element back with `x::text[]`.
std::string array_text(const std::vector<std::string>& values);

// There is no parameter type for timestamps. Pass milliseconds and use `to_timestamp($1 / 1000.0)`.

}  // namespace bookstore::postgres
