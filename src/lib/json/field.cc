#include "json/field.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bookstore::json {

const Value& Field::value() const {
  static const Value& absent = *new Value();
  return present() ? *value_ : absent;
}

void Field::fail(const std::string& message) const {
  error_->Update(
      absl::InvalidArgumentError(absl::StrCat(pointer_.empty() ? "/" : pointer_, ": ", message)));
}

bool Field::expect(bool valid, const std::string& what) const {
  if (!valid) fail(present() ? "must be " + what : "is missing");
  return valid;
}

Field Field::child(const Value* value, std::string key) const {
  Field field(value, *error_);
  field.pointer_ = pointer_ + "/" + key;
  field.key_ = std::move(key);
  return field;
}

Field Field::operator[](std::string_view key) {
  const std::string name(key);
  if (std::ranges::count(known_fields_, name) == 0) known_fields_.push_back(name);
  if (!expect(value().is_object(), "an object")) return child(nullptr, name);
  return child(value_->get_object().if_contains(name), name);
}

void Field::check_no_unknown_fields() const {
  constexpr size_t kQuotedBytesMax = 48;
  for (const Field& member : members()) {
    if (std::ranges::count(known_fields_, member.key()) > 0) continue;
    return fail(absl::StrCat("has an unknown field \"",
                             absl::CEscape(member.key().substr(0, kQuotedBytesMax)),
                             "\"; the allowed fields are ", absl::StrJoin(known_fields_, ", ")));
  }
}

std::vector<Field> Field::members() const {
  std::vector<Field> fields;
  if (!expect(value().is_object(), "an object")) return fields;
  for (const auto& member : value_->get_object())
    fields.push_back(child(&member.value(), std::string(member.key())));
  return fields;
}

std::vector<Field> Field::elements() const {
  std::vector<Field> fields;
  if (!expect(value().is_array(), "an array")) return fields;
  for (const Value& element : value_->get_array())
    fields.push_back(child(&element, std::to_string(fields.size())));
  return fields;
}

bool Field::flag() const {
  return expect(value().is_bool(), "true or false") && value_->get_bool();
}

std::string Field::text() const {
  return expect(value().is_string(), "a string") ? std::string(value_->get_string()) : "";
}

double Field::number() const {
  return expect(value().is_number(), "a number") ? value_->to_number<double>() : 0;
}

double Field::number_between(double above, double below) const {
  const double found = number();
  if (found > above && found < below) return found;
  fail(absl::StrCat("must be above ", above, " and below ", below));
  return 0;
}

int64_t Field::integer(int64_t min, int64_t max) const {
  const int64_t* found = value().if_int64();
  if (found != nullptr && min <= *found && *found <= max) return *found;
  expect(false, absl::StrCat("a whole number from ", min, " to ", max));
  return 0;
}

}  // namespace bookstore::json
