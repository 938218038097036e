#include "fraud_detection/rules_file.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "fraud_detection/built_in_rules.h"
#include "json/json.h"

namespace bookstore::fraud_detection {
namespace {

constexpr size_t kFileBytesMax = 1 << 20;
constexpr size_t kRulesMax = 500;
constexpr size_t kConditionsMax = 8;
constexpr size_t kNameBytesMax = 48;

absl::Status field_error(const std::string& pointer, const std::string& message) {
  return absl::InvalidArgumentError(absl::StrCat(pointer.empty() ? "/" : pointer, ": ", message));
}

std::string text_of(std::string_view key) {
  return std::string(key);
}

// Reads the required fields of one JSON object and detects unknown ones.
class FieldReader {
 public:
  static absl::StatusOr<FieldReader> create(const json::Value& value, std::string pointer) {
    if (!value.is_object()) return field_error(pointer, "must be an object");
    return FieldReader(value.get_object(), std::move(pointer));
  }

  absl::StatusOr<const json::Value*> get(const std::string& name) {
    const json::Value* value = object_->if_contains(name);
    if (value == nullptr) return field_error(pointer_to(name), "is missing");
    ++fields_read_;
    return value;
  }
  absl::StatusOr<double> number(const std::string& name, double above, double below) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value* value, get(name));
    if (!value->is_number()) return field_error(pointer_to(name), "must be a number");
    const double number = value->to_number<double>();
    if (!(number > above && number < below)) {
      return field_error(pointer_to(name),
                         absl::StrCat("must be above ", above, " and below ", below));
    }
    return number;
  }
  // Reads an identifier of lower-case letters, digits, '_', '-' and '.'.
  absl::StatusOr<std::string> name(const std::string& member) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value* value, get(member));
    const std::string text = value->is_string()
                                 ? text_of({value->get_string().data(), value->get_string().size()})
                                 : std::string();
    const bool valid = !text.empty() && text.size() <= kNameBytesMax &&
                       std::all_of(text.begin(), text.end(), [](char c) {
                         return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' ||
                                c == '-' || c == '.';
                       });
    if (!valid)
      return field_error(pointer_to(member),
                         "must be 1 to 48 characters from a-z, 0-9, '_', '-' and '.'");
    return text;
  }
  absl::Status check_no_unknown_fields(const std::string& known) const {
    if (fields_read_ == object_->size()) return absl::OkStatus();
    return field_error(pointer_, "has an unknown field; the allowed fields are " + known);
  }
  std::string pointer_to(const std::string& name) const { return pointer_ + "/" + name; }

 private:
  FieldReader(const json::Object& object, std::string pointer)
      : object_(&object), pointer_(std::move(pointer)) {}

  const json::Object* object_;
  std::string pointer_;
  size_t fields_read_ = 0;
};

absl::StatusOr<std::vector<Condition>> read_conditions(const json::Value& value,
                                                       const std::string& pointer) {
  if (!value.is_object())
    return field_error(pointer, "must be an object that maps features to thresholds");
  const json::Object& features = value.get_object();
  if (features.empty() || features.size() > kConditionsMax) {
    return field_error(pointer, "must have 1 to 8 features");
  }
  std::vector<Condition> when;
  for (const auto& member : features) {
    const std::string name = text_of({member.key().data(), member.key().size()});
    const auto feature = feature_index(name);
    if (!feature) return field_error(pointer + "/" + name, "unknown feature");
    if (!member.value().is_number()) return field_error(pointer + "/" + name, "must be a number");
    const double at_least = member.value().to_number<double>();
    // A threshold of zero would match every order.
    if (!(at_least > 0)) return field_error(pointer + "/" + name, "must be above 0");
    when.push_back({*feature, at_least});
  }
  return when;
}

absl::StatusOr<Rule> read_rule(const json::Value& value, const std::string& pointer) {
  BOOKSTORE_ASSIGN_OR_RETURN(FieldReader fields, FieldReader::create(value, pointer));
  Rule rule;
  BOOKSTORE_ASSIGN_OR_RETURN(rule.code, fields.name("code"));
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value* when, fields.get("when"));
  BOOKSTORE_ASSIGN_OR_RETURN(rule.when, read_conditions(*when, fields.pointer_to("when")));
  BOOKSTORE_ASSIGN_OR_RETURN(rule.weight, fields.number("weight", 0, 1));
  BOOKSTORE_RETURN_IF_ERROR(fields.check_no_unknown_fields("code, when and weight"));
  return rule;
}

}  // namespace

absl::StatusOr<RuleSet> parse_rules(std::string_view text) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document,
                             json::parse(text, {.max_bytes = kFileBytesMax}));
  BOOKSTORE_ASSIGN_OR_RETURN(FieldReader fields, FieldReader::create(document, ""));
  RuleSet set;
  BOOKSTORE_ASSIGN_OR_RETURN(set.version, fields.name("version"));
  BOOKSTORE_ASSIGN_OR_RETURN(set.review_from, fields.number("review_from", 0, 1));
  BOOKSTORE_ASSIGN_OR_RETURN(set.reject_from, fields.number("reject_from", 0, 1));
  if (set.review_from > set.reject_from) {
    return field_error("/review_from", "must not be above reject_from");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value* rules, fields.get("rules"));
  if (!rules->is_array() || rules->get_array().empty() || rules->get_array().size() > kRulesMax) {
    return field_error("/rules", "must be an array of 1 to 500 rules");
  }
  BOOKSTORE_RETURN_IF_ERROR(
      fields.check_no_unknown_fields("version, review_from, reject_from and rules"));
  for (const json::Value& value : rules->get_array()) {
    BOOKSTORE_ASSIGN_OR_RETURN(Rule rule,
                               read_rule(value, absl::StrCat("/rules/", set.rules.size())));
    set.rules.push_back(std::move(rule));
  }
  return set;
}

absl::StatusOr<RuleSet> read_rules(const std::filesystem::path& file) {
  const auto text = base::read_file(file, kFileBytesMax);
  if (!text.ok()) return absl::InvalidArgumentError(text.status().message());
  auto rules = parse_rules(*text);
  if (rules.ok()) return rules;
  return absl::InvalidArgumentError(
      absl::StrCat(file.string(), ": ", base::str(rules.status().message())));
}

const RuleSet& built_in_rules() {
  static const RuleSet kRules = [] {
    auto rules = parse_rules(built_in_rules_text());
    BOOKSTORE_CHECK(rules.ok(), base::describe(rules.status()));
    return *std::move(rules);
  }();
  return kRules;
}

}  // namespace bookstore::fraud_detection
