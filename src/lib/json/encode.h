#pragma once

#include <concepts>
#include <string_view>

#include "base/clock.h"
#include "base/describe.h"
#include "json/json.h"

// Converts C++ values to JSON (docs/adr/0115):
//   BOOST_DESCRIBE_STRUCT(Sample, (), (name, taken_at_ms))
//   json::encode(sample)  // {"name":"a","taken_at":"2030-01-01T00:00:00.000Z"}
//
// A described struct becomes an object with the fields in the listed order. A field `NAME_at_ms`
// becomes `NAME_at` in RFC 3339 format. A map with string keys becomes an object, another container
// an array, and an enumeration the result of its to_text(). To support another type, or to replace
// these rules, declare in the type's namespace:
//   json::Value encode_json(const Type& value);
//
// Every described field is written, so describe a separate struct for a response to buyers.
namespace bookstore::json {

// What becomes of a field that is nullopt, at every depth.
enum class Absent { kOmit, kNull };

template <class T>
Value encode(const T& value, Absent absent = Absent::kOmit);

// Adds one field of a struct to `object`.
template <class T>
void encode_field(Object& object, std::string_view name, const T& field, Absent absent) {
  const bool is_time = name.ends_with("_at_ms");
  const std::string_view key = is_time ? name.substr(0, name.size() - 3) : name;
  if constexpr (requires { field.has_value(); }) {
    if (field.has_value()) return encode_field(object, name, *field, absent);
    if (absent == Absent::kNull) object[key] = nullptr;
  } else if constexpr (std::same_as<T, base::WallMs>) {
    object[key] = is_time ? Value(base::format_rfc3339(field)) : Value(field);
  } else {
    object[key] = encode(field, absent);
  }
}

// Like encode(), for a caller that adds further members.
template <base::Described T>
Object encode_object(const T& record, Absent absent = Absent::kOmit) {
  Object object;
  base::for_each_field(record, [&](std::string_view name, const auto& field) {
    encode_field(object, name, field, absent);
  });
  return object;
}

template <class T>
Value encode(const T& value, Absent absent) {
  if constexpr (std::is_arithmetic_v<T> || std::same_as<T, Value> || std::same_as<T, Object> ||
                std::same_as<T, Array>) {
    return Value(value);
  } else if constexpr (std::convertible_to<T, std::string_view>) {
    return Value(std::string_view(value));
  } else if constexpr (requires { encode_json(value); }) {
    return encode_json(value);
  } else if constexpr (std::is_enum_v<T>) {
    return encode(to_text(value));
  } else if constexpr (base::Described<T>) {
    return encode_object(value, absent);
  } else if constexpr (requires { value.has_value(); }) {
    return value.has_value() ? encode(*value, absent) : Value();
  } else if constexpr (requires { typename T::mapped_type; }) {
    Object object;
    for (const auto& [key, element] : value) object[key] = encode(element, absent);
    return object;
  } else if constexpr (requires { value.begin(); }) {
    Array array;
    for (const auto& element : value) array.push_back(encode(element, absent));
    return array;
  } else {
    // A wrapper, such as a typed id. Other structs must be described.
    const auto& [only_field] = value;
    return encode(only_field, absent);
  }
}

}  // namespace bookstore::json
