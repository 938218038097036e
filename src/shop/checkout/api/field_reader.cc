#include "checkout/api/field_reader.h"

#include <algorithm>
#include <charconv>

#include "base/text/clean_text.h"
#include "base/text/utf8.h"
#include "checkout/api/card_number.h"
#include "json/json.h"

namespace bookstore::checkout {
namespace {

constexpr size_t kErrorsMax = 50;  // A 64 KiB body could otherwise yield thousands of errors.

bool has_control_character(std::string_view text) {
  return std::any_of(text.begin(), text.end(),
                     [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
}

// Returns true if `name` is safe to echo in a response. It has no digits, so it cannot be a card
// number.
bool safe_to_echo(std::string_view name) {
  return !name.empty() && name.size() <= 32 && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  });
}

bool is_empty_value(const json::Value& value) {
  return value.is_null() || (value.is_string() && value.get_string().empty());
}

std::optional<int64_t> parse_integer(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// Returns the integer value (178 and 178.0 are equal in JSON), or -1 if `value` is not an integer.
int64_t whole_number(const json::Value& value) {
  if (!value.is_number()) return -1;
  boost::system::error_code inexact;
  const auto number = value.to_number<int64_t>(inexact);
  return inexact ? -1 : number;
}

}  // namespace

FieldReader::FieldReader(const json::Object& object, std::string pointer,
                         std::vector<FieldError>& errors)
    : object_(object), pointer_(std::move(pointer)), errors_(errors) {}

const json::Value* FieldReader::find(std::string_view name) {
  read_names_.emplace(name);
  const json::Value* value = object_.if_contains(name);
  return value == nullptr || is_empty_value(*value) ? nullptr : value;
}

const json::Value* FieldReader::find_required(std::string_view name) {
  const json::Value* value = find(name);
  if (value == nullptr) reject(name, "required", "This field is required.");
  return value;
}

std::string FieldReader::text(std::string_view name, size_t characters_max) {
  return required(name, Kind::kText, characters_max);
}

std::string FieldReader::optional_text(std::string_view name, size_t characters_max) {
  return cleaned(name, find(name), Kind::kText, characters_max);
}

std::string FieldReader::code(std::string_view name, size_t characters_max) {
  return required(name, Kind::kCode, characters_max);
}

std::string FieldReader::optional_code(std::string_view name, size_t characters_max) {
  return cleaned(name, find(name), Kind::kCode, characters_max);
}

std::string FieldReader::required(std::string_view name, Kind kind, size_t characters_max) {
  const size_t errors = errors_.size();
  std::string text = cleaned(name, find_required(name), kind, characters_max);
  if (text.empty() && errors_.size() == errors) reject(name, "required", "This field is required.");
  return text;
}

std::string FieldReader::cleaned(std::string_view name, const json::Value* value, Kind kind,
                                 size_t characters_max) {
  if (value == nullptr) return "";
  std::string text;
  if (value->is_string()) {
    const std::string_view typed = value->get_string();
    text = kind == Kind::kCode ? base::clean_code(typed) : base::clean_text(typed);
  } else if (const auto number = whole_number(*value); kind == Kind::kCode && number >= 0) {
    text = std::to_string(number);
  } else {
    reject(name, "wrong_type", "Must be a string.");
    return "";
  }
  if (base::utf8::count(text) > characters_max) {
    reject(name, "too_long", "Must be at most " + std::to_string(characters_max) + " characters.");
  } else if (has_control_character(text)) {
    reject(name, "invalid", "Control characters are not allowed.");
  } else if (kind == Kind::kText && contains_card_number(text)) {
    reject_card_number(name);
  } else {
    return text;
  }
  json::wipe(text);
  return "";
}

int64_t FieldReader::integer(std::string_view name, int64_t min, int64_t max) {
  const json::Value* value = find_required(name);
  if (value == nullptr) return 0;
  std::optional<int64_t> read;
  if (value->is_string()) {
    read = parse_integer(base::clean_code(value->get_string()));
  } else if (value->is_number()) {
    boost::system::error_code inexact;
    read = value->to_number<int64_t>(inexact);
    if (inexact) read.reset();
  }
  if (!read) {
    reject(name, "wrong_type", "Must be a whole number.");
    return 0;
  }
  const int64_t number = *read;
  if (number < min || number > max) {
    reject(name, "out_of_range",
           "Must be between " + std::to_string(min) + " and " + std::to_string(max) + ".");
    return 0;
  }
  return number;
}

std::optional<bool> FieldReader::optional_flag(std::string_view name) {
  const json::Value* const value = find(name);
  if (value == nullptr) return std::nullopt;
  if (value->is_bool()) return value->get_bool();
  reject(name, "wrong_type", "Must be true or false.");
  return std::nullopt;
}

std::optional<FieldReader> FieldReader::object(std::string_view name) {
  return object_of(name, find_required(name));
}

std::optional<FieldReader> FieldReader::optional_object(std::string_view name) {
  return object_of(name, find(name));
}

std::optional<FieldReader> FieldReader::object_of(std::string_view name, const json::Value* value) {
  if (value == nullptr) return std::nullopt;
  if (!value->is_object()) {
    reject(name, "wrong_type", "Must be an object.");
    return std::nullopt;
  }
  return std::optional<FieldReader>(std::in_place, value->get_object(),
                                    pointer_ + "/" + std::string(name), errors_);
}

const json::Array* FieldReader::array(std::string_view name, size_t size_min, size_t size_max) {
  const json::Value* value = find_required(name);
  if (value == nullptr) return nullptr;
  if (!value->is_array()) {
    reject(name, "wrong_type", "Must be an array.");
    return nullptr;
  }
  const json::Array& array = value->get_array();
  if (array.size() < size_min) {
    reject(name, "too_few", "The minimum number of items is " + std::to_string(size_min) + ".");
    return nullptr;
  }
  if (array.size() > size_max) {
    reject(name, "too_many", "The maximum number of items is " + std::to_string(size_max) + ".");
    return nullptr;
  }
  return &array;
}

std::optional<FieldReader> FieldReader::element(std::string_view array, size_t index,
                                                const json::Value& value) {
  std::string pointer = pointer_ + "/" + std::string(array) + "/" + std::to_string(index);
  if (!value.is_object()) {
    add_error(std::move(pointer), "wrong_type", "Must be an object.");
    return std::nullopt;
  }
  return std::optional<FieldReader>(std::in_place, value.get_object(), std::move(pointer), errors_);
}

void FieldReader::reject_card_number(std::string_view name) {
  reject(name, "card_number", "Do not enter a card number in this field.");
}

void FieldReader::reject(std::string_view name, std::string code, std::string detail) {
  add_error(pointer_ + "/" + std::string(name), std::move(code), std::move(detail));
}

bool FieldReader::blank(std::string_view except) const {
  return std::all_of(object_.begin(), object_.end(), [&](const auto& member) {
    if (std::string_view(member.key()) == except) return true;
    const json::Value& value = member.value();
    return is_empty_value(value) ||
           (value.is_string() && base::clean_text(value.get_string()).empty());
  });
}

void FieldReader::reject_empty_fields() {
  for (const auto& [name, value] : object_) {
    if (read_names_.contains(std::string_view(name)) && (value.is_null() || value == ""))
      reject(name, "wrong_type", "Must have a value or be omitted.");
  }
}

void FieldReader::reject_unknown_fields() {
  for (const auto& member : object_) {
    const std::string_view name = member.key();
    if (read_names_.contains(name)) continue;
    add_error(safe_to_echo(name) ? pointer_ + "/" + std::string(name) : pointer_, "unknown_field",
              "Unknown field.");
  }
}

void FieldReader::add_error(std::string pointer, std::string code, std::string detail) {
  if (errors_.size() < kErrorsMax) {
    errors_.push_back({std::move(pointer), std::move(code), std::move(detail)});
  }
}

}  // namespace bookstore::checkout
