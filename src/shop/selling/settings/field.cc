#include "selling/settings/field.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/civil_time.h"
#include "base/text/clean_text.h"
#include "i18n/locale_data.h"

namespace bookstore::selling {
namespace {

std::string list_of(const auto& names) {
  return absl::StrJoin(names, ", ", [](std::string* out, std::string_view name) { *out += name; });
}

bool is_digits(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, base::is_digit);
}

}  // namespace

Field Field::child(const toml::node* node, std::string key, std::string path) const {
  Field field = *this;
  field.node_ = node;
  field.key_ = std::move(key);
  field.path_ = std::move(path);
  if (node != nullptr) field.line_ = node->source().begin.line;
  return field;
}

Field Field::operator[](std::string_view key) const {
  const std::string name(key);
  return child(is_table() ? node_->as_table()->get(key) : nullptr, name,
               path_.empty() ? name : path_ + "." + name);
}

void Field::fail(const std::string& message) const {
  error_->Update(
      absl::InvalidArgumentError(absl::StrCat(*file_, ":", line_, ": ", path_, ": ", message)));
}

void Field::expected(const std::string& what) const {
  fail((present() ? "must be " : "is missing; add it as ") + what);
}

void Field::allow_keys(std::initializer_list<std::string_view> known) const {
  if (!is_table()) return expected("a table with the keys " + list_of(known));
  for (const auto& [key, value] : *node_->as_table()) {
    if (std::ranges::count(known, key.str()) == 0)
      (*this)[key.str()].fail("unknown key; the keys here are " + list_of(known));
  }
}

std::vector<Field> Field::members(size_t count_max) const {
  std::vector<Field> fields;
  if (is_table() && node_->as_table()->size() <= count_max)
    for (const auto& [key, value] : *node_->as_table()) fields.push_back((*this)[key.str()]);
  if (fields.empty()) expected(absl::StrCat("a table with 1 to ", count_max, " keys"));
  return fields;
}

std::vector<Field> Field::elements(size_t count_max) const {
  std::vector<Field> fields;
  if (present() && node_->is_array() && node_->as_array()->size() <= count_max) {
    for (const toml::node& element : *node_->as_array())
      fields.push_back(child(&element, "", absl::StrCat(path_, "[", fields.size(), "]")));
  }
  if (fields.empty()) expected(absl::StrCat("a list with 1 to ", count_max, " entries"));
  return fields;
}

bool Field::flag() const {
  if (present() && node_->is_boolean()) return node_->as_boolean()->get();
  expected("true or false");
  return false;
}

int64_t Field::integer(int64_t min, int64_t max) const {
  if (present() && node_->is_integer()) {
    if (const int64_t value = node_->as_integer()->get(); min <= value && value <= max)
      return value;
  }
  expected(absl::StrCat("a whole number from ", min, " to ", max));
  return min;
}

std::string Field::text(size_t bytes_max) const {
  const std::string raw = present() ? node_->value_exact<std::string>().value_or("") : "";
  std::string line = base::clean_text(raw);
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  if (!line.empty() && line.size() <= bytes_max && std::ranges::none_of(raw, is_control))
    return line;
  expected(absl::StrCat("one line of text in quotes, of 1 to ", bytes_max, " bytes"));
  return "";
}

std::string Field::choice(const std::vector<std::string_view>& choices) const {
  const std::string value = present() ? node_->value_exact<std::string>().value_or("") : "";
  if (std::ranges::count(choices, value) == 0) expected("one of " + list_of(choices));
  return value;
}

int64_t Field::decimal(int decimals, int64_t max) const {
  const std::string text = present() ? node_->value_exact<std::string>().value_or("") : "";
  const size_t point = text.find('.'), places = static_cast<size_t>(decimals);
  const std::string whole = text.substr(0, point);
  std::string fraction = point == std::string::npos ? "" : text.substr(point + 1);
  const bool well_formed = is_digits(whole) && fraction.size() <= places &&
                           (point == std::string::npos || is_digits(fraction));
  fraction.resize(places, '0');
  int64_t value = 0;
  if (well_formed && absl::SimpleAtoi(whole + fraction, &value) && value <= max) return value;
  const std::string largest = std::to_string(max);
  expected(absl::StrFormat(
      "a number from 0 to %s in quotes, %s", largest.substr(0, largest.size() - places),
      decimals == 0 ? "without decimals, such as \"500\""
                    : absl::StrCat("with at most ", decimals, " decimals, such as \"5.5\"")));
  return 0;
}

base::WallMs Field::time_ms(const std::string& time_zone) const {
  toml::date_time time{};
  if (present() && node_->is_date())
    time = {node_->as_date()->get(), toml::time{}, toml::time_offset{}};
  if (present() && node_->is_date_time()) time = node_->as_date_time()->get();
  if (!time.offset) {
    expected(
        "a date without quotes, such as 2026-01-01, or a time such as "
        "2026-01-01T00:00:00+01:00");
    return 0;
  }
  const absl::CivilSecond utc(time.date.year, time.date.month, time.date.day, time.time.hour,
                              time.time.minute - time.offset->minutes, time.time.second);
  const int64_t time_ms = (utc - absl::CivilSecond(1970)) * 1'000;
  return node_->is_date() ? i18n::from_local_ms(time_zone, time_ms) : time_ms;
}

}  // namespace bookstore::selling
