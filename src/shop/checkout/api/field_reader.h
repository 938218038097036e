#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkout/api/request.h"
#include "json/fwd.h"

namespace bookstore::checkout {

// Reads the fields of one JSON object for parse_request() (request.h), collecting errors (the first
// 50) so that the client receives them all at once. An invalid field reads as empty or zero. Errors
// never include a field's value, which could be a card number. An absent field is an error, except
// in the optional_*() methods. All bounds are inclusive.
//
// Text is normalised by base/text/clean_text.h. Lengths are then counted in characters, as in JSON
// Schema. Unambiguous variations are accepted: null or "" for an absent field, numbers as strings,
// and codes as numbers. Not thread-safe.
class FieldReader {
 public:
  // `pointer` is the JSON Pointer of `object`. `object` and `errors` must outlive the reader.
  FieldReader(const json::Object& object, std::string pointer, std::vector<FieldError>& errors);

  // Read free text. The optional variant returns "" if the field is absent. Text that contains a
  // card number is rejected, because it would be stored unencrypted for years.
  std::string text(std::string_view name, size_t characters_max);
  std::string optional_text(std::string_view name, size_t characters_max);
  // Read an identifier or code. A non-negative JSON integer is converted to its digits. Codes are
  // not checked for card numbers.
  std::string code(std::string_view name, size_t characters_max);
  std::string optional_code(std::string_view name, size_t characters_max);
  int64_t integer(std::string_view name, int64_t min, int64_t max);
  std::optional<bool> optional_flag(std::string_view name);
  // Return a reader for a nested object, or nullopt if the field is absent or not an object.
  std::optional<FieldReader> object(std::string_view name);
  std::optional<FieldReader> optional_object(std::string_view name);
  // Returns null if the field is absent, is not an array or has a size outside the bounds.
  const json::Array* array(std::string_view name, size_t size_min, size_t size_max);
  // Returns a reader for `value`, the element at `index` of `array`, or nullopt if it is not an
  // object.
  std::optional<FieldReader> element(std::string_view array, size_t index,
                                     const json::Value& value);

  // Returns the field's value, or null if it is absent, null or "".
  const json::Value* find(std::string_view name);

  // Records an error for the field `name`.
  void reject(std::string_view name, std::string code, std::string detail);
  void reject_card_number(std::string_view name);
  // Returns true if every field other than `except` is empty, as in an unused section of a form.
  bool blank(std::string_view except = "") const;
  // Records an error for each field that is null or "", which otherwise counts as absent.
  void reject_empty_fields();
  // Records an error for each field that has not been read. Call this last.
  void reject_unknown_fields();

 private:
  enum class Kind { kText, kCode };

  // Like find(), but records a `required` error if there is no value.
  const json::Value* find_required(std::string_view name);
  std::string cleaned(std::string_view name, const json::Value* value, Kind kind,
                      size_t characters_max);
  std::string required(std::string_view name, Kind kind, size_t characters_max);
  std::optional<FieldReader> object_of(std::string_view name, const json::Value* value);
  void add_error(std::string pointer, std::string code, std::string detail);

  const json::Object& object_;
  const std::string pointer_;
  std::vector<FieldError>& errors_;
  std::set<std::string, std::less<>> read_names_;
};

// Reads the required field `email` in the form in which a checkout stores it.
std::string read_email(FieldReader& customer);
// Reads the fields of an address likewise, without checking them by the country's rules.
orders::Address read_address(FieldReader& address, bool requires_line1 = true);

}  // namespace bookstore::checkout
