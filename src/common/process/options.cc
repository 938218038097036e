#include "process/options.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/check.h"

namespace bookstore::process {
namespace {

using Kind = OptionType::Kind;

std::optional<int64_t> parse_integer(const std::string& text) {
  int64_t number = 0;
  return absl::SimpleAtoi(text, &number) ? std::optional(number) : std::nullopt;
}

std::string duration_text(base::DurationMs duration_ms) {
  return duration_ms % 1'000 == 0 ? absl::StrCat(duration_ms / 1'000, "s")
                                  : absl::StrCat(duration_ms, "ms");
}

// Does not quote the value, which may be a misplaced secret.
std::string choice_error(const OptionType& type, const std::string& value) {
  const std::vector<std::string> choices = absl::StrSplit(type.value_name, '|');
  if (std::ranges::count(choices, value) > 0) return "";
  return absl::StrCat("must be ", absl::StrJoin(choices.begin(), choices.end() - 1, ", "), " or ",
                      choices.back());
}

}  // namespace

size_t Options::index_of(std::string_view name) const {
  const auto found = std::ranges::find(declarations_, name, &Option::name);
  BOOKSTORE_CHECK(found != declarations_.end(), "this program has no option ", std::string(name));
  return static_cast<size_t>(found - declarations_.begin());
}

Option& Options::declaration(std::string_view name) {
  return declarations_[index_of(name)];
}

Options& Options::set(std::string_view name, std::string value) {
  values_[index_of(name)] = std::move(value);
  return *this;
}

bool Options::is_set(std::string_view name) const {
  return values_.contains(index_of(name));
}

std::string Options::text(std::string_view name) const {
  const size_t index = index_of(name);
  return values_.contains(index) ? values_.at(index) : declarations_[index].default_value;
}

bool Options::flag(std::string_view name) const {
  const std::string value = text(name);
  BOOKSTORE_CHECK(value == "true" || value == "false", std::string(name), " is not a flag");
  return value == "true";
}

int64_t Options::integer(std::string_view name) const {
  const auto value = parse_integer(text(name));
  BOOKSTORE_CHECK(value.has_value(), std::string(name), " is not an integer");
  return *value;
}

size_t Options::size(std::string_view name) const {
  return static_cast<size_t>(integer(name));
}

base::DurationMs Options::duration_ms(std::string_view name) const {
  const auto value_ms = parse_duration(text(name));
  BOOKSTORE_CHECK(value_ms.has_value(), std::string(name), " is not a duration");
  return *value_ms;
}

std::vector<std::string> Options::list(std::string_view name) const {
  const std::string value = text(name);
  if (value == "none" && declarations_[index_of(name)].type.kind == Kind::kList) return {};
  return absl::StrSplit(value, ',', absl::SkipEmpty());
}

std::string Options::summary() const {
  std::vector<std::string> items;
  for (const auto& [index, value] : values_) {
    const Option& option = declarations_[index];
    if (value != option.default_value)
      items.push_back("--" + option.name + (option.secret ? " …" : "=" + value));
  }
  return absl::StrJoin(items, " ");
}

std::string value_error(const OptionType& type, const std::string& value) {
  const auto in_bounds = [&type](std::optional<int64_t> number) {
    return number.has_value() && *number >= type.min && *number <= type.max;
  };
  if (type.kind == Kind::kFlag && value != "true" && value != "false")
    return absl::StrCat("'", value, "' is neither true nor false");
  if (type.kind == Kind::kInteger && !in_bounds(parse_integer(value)))
    return absl::StrCat("'", value, "' is not a number from ", describe_bounds(type));
  if (type.kind == Kind::kDuration && !in_bounds(parse_duration(value)))
    return absl::StrCat("'", value, "' is not a duration from ", describe_bounds(type));
  if (type.kind == Kind::kChoice) return choice_error(type, value);
  return type.check == nullptr ? "" : type.check(value);
}

std::string describe_bounds(const OptionType& type) {
  if (type.kind == Kind::kInteger) return absl::StrCat(type.min, " to ", type.max);
  if (type.kind != Kind::kDuration) return "";
  return absl::StrCat(duration_text(type.min), " to ", duration_text(type.max));
}

std::string variable_name(std::string_view option) {
  std::string name = "BOOKSTORE_";
  for (const char c : option) name += c == '-' ? '_' : absl::ascii_toupper(c);
  return name;
}

std::optional<base::DurationMs> parse_duration(const std::string& text) {
  size_t digits = 0;
  while (digits < text.size() && text[digits] >= '0' && text[digits] <= '9') ++digits;
  if (digits == 0 || digits > 12) return std::nullopt;
  const base::DurationMs number = std::stoll(text.substr(0, digits));
  const std::string unit = text.substr(digits);
  if (unit.empty() || unit == "ms") return number;
  if (unit == "s") return number * 1'000;
  if (unit == "m") return number * 60'000;
  if (unit == "h") return number * 3'600'000;
  if (unit == "d" && digits <= 9) return number * 86'400'000;
  return std::nullopt;
}

}  // namespace bookstore::process
