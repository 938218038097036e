#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkout/api/request.h"
#include "json/fwd.h"

namespace bookstore::checkout {

// Reads one JSON object member by member and notes what is wrong with each, so that a client hears
// of every error at once. A member that is wrong reads as empty or zero. Values are never noted:
// one of them is a card number. Text comes as base/text/clean_text.h cleans it; lengths are counted
// after that, in characters, as JSON Schema does. Front ends send null or "" for a field that was
// left empty, and numbers as text or text as numbers: what can be meant in one way only is taken.
class ObjectReader {
 public:
  // Both outlive the reader.
  ObjectReader(const json::Object& object, std::string pointer, std::vector<FieldError>& errors);

  // For what people read; the optional ones are empty when they are missing. A card number is
  // refused: what was typed into the wrong field would be kept there in clear, for years.
  std::string text(std::string_view name, size_t characters_max);
  std::string optional_text(std::string_view name, size_t characters_max);
  // For what machines compare. A number is taken for its digits.
  std::string code(std::string_view name, size_t characters_max);
  std::string optional_code(std::string_view name, size_t characters_max);
  int64_t integer(std::string_view name, int64_t min, int64_t max);
  // Nothing when it is missing or no object.
  std::optional<ObjectReader> object(std::string_view name);
  std::optional<ObjectReader> optional_object(std::string_view name);
  const json::Array* array(std::string_view name, size_t size_min, size_t size_max);
  std::optional<ObjectReader> element(std::string_view array, size_t index,
                                      const json::Value& value);

  void refuse(std::string_view name, std::string code, std::string detail);
  void refuse_card_number(std::string_view name);
  // Nothing is filled in: a form's part that its shopper did not use.
  bool blank(std::string_view but_for = "") const;
  // Last: every member that was not asked for.
  void refuse_unknown();

 private:
  enum class Kind { kText, kCode };

  // Null when nothing was filled in: no such member, null or "".
  const json::Value* given(std::string_view name);
  // The same, and notes `required`.
  const json::Value* needed(std::string_view name);
  std::string cleaned(std::string_view name, const json::Value* value, Kind kind,
                      size_t characters_max);
  std::string required(std::string_view name, Kind kind, size_t characters_max);
  std::optional<ObjectReader> object_of(std::string_view name, const json::Value* value);
  void note(std::string pointer, std::string code, std::string detail);

  const json::Object& object_;
  const std::string pointer_;
  std::vector<FieldError>& errors_;
  std::set<std::string, std::less<>> asked_;
};

}  // namespace bookstore::checkout
