#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/status/statusor.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::json {

// A value of a configuration file, possibly absent, with its JSON pointer for error messages.
//
// An accessor that finds an absent or invalid value records an InvalidArgument error and returns an
// empty value. Only the document's first error is kept, so a caller can read everything and then
// check once. Errors quote keys, so do not use it for a shopper's request. Not thread-safe.
class Field {
 public:
  // Returns the root. The arguments must outlive all fields; `error` receives the first error.
  Field(const Value* document, absl::Status& error) : value_(document), error_(&error) {}

  bool present() const { return value_ != nullptr; }
  // Like present(), for formats in which null stands for the default.
  bool is_set() const { return !value().is_null(); }
  // Returns null if the field is absent.
  const Value& value() const;
  const std::string& key() const { return key_; }
  // Records the error "POINTER: message".
  void fail(const std::string& message) const;

  // Requires an object. Returns its member, and adds `key` to the known fields of this Field.
  Field operator[](std::string_view key);
  // Requires an object that has only known fields.
  void check_no_unknown_fields() const;
  // Return the members of an object and the elements of an array.
  std::vector<Field> members() const;
  std::vector<Field> elements() const;

  bool flag() const;
  std::string text() const;
  double number() const;
  // The bounds are exclusive.
  double number_between(double above, double below) const;
  // The bounds are inclusive.
  int64_t integer(int64_t min, int64_t max) const;

 private:
  Field child(const Value* value, std::string key) const;
  // Returns `valid`. If it is false, records that the field is missing or must be `what`.
  bool expect(bool valid, const std::string& what) const;

  const Value* value_;
  absl::Status* error_;
  std::string key_, pointer_;
  std::vector<std::string> known_fields_;
};

// Parses `text` and calls `read` with its root. Returns the result of `read`, which must not refer
// to the document, or the first error. An error starts with `file_name`, unless that is empty.
template <class Read>
absl::StatusOr<std::invoke_result_t<Read, Field>> read_fields(std::string_view text,
                                                              const Limits& limits, Read read,
                                                              std::string_view file_name = "") {
  const absl::StatusOr<Value> document = parse(text, limits);
  absl::Status error = document.status();
  if (document.ok()) {
    auto result = read(Field(&*document, error));
    if (error.ok()) return result;
  }
  return file_name.empty() ? error : base::annotate(error, file_name);
}

}  // namespace bookstore::json
