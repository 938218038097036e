#include "contract.h"

#include <algorithm>
#include <regex>
#include <set>

#include "base/text/utf8.h"

namespace bookstore::integration {
namespace {

using Violations = std::vector<std::string>;

// Headers that the server may add on any route (RFC 9110). They need not be documented.
const std::set<std::string_view> kCommonHeaders = {"Date",
                                                   "Content-Type",
                                                   "Content-Length",
                                                   "Connection",
                                                   "Cache-Control",
                                                   "Content-Security-Policy",
                                                   "Referrer-Policy",
                                                   "X-Content-Type-Options",
                                                   "X-Frame-Options",
                                                   "Vary",
                                                   "Content-Encoding",
                                                   "Access-Control-Allow-Origin",
                                                   "Access-Control-Expose-Headers"};

// JSON Schema annotation keywords, which do not constrain a value.
const std::set<std::string_view> kAnnotationKeywords = {
    "description", "example", "examples", "format",         "default",
    "deprecated",  "title",   "$comment", "x-enum-varnames"};

std::vector<std::string> segments(std::string_view path) {
  std::vector<std::string> parts;
  while (!path.empty()) {
    path.remove_prefix(1);
    const size_t end = std::min(path.find('/'), path.size());
    parts.emplace_back(path.substr(0, end));
    path.remove_prefix(end);
  }
  return parts;
}

// Matches `path` against a path template, in which "{…}" matches any segment. Returns the number of
// literal segments, or -1 if they do not match.
int match(const std::vector<std::string>& pattern, const std::vector<std::string>& path) {
  if (pattern.size() != path.size()) return -1;
  int literals = 0;
  for (size_t i = 0; i < path.size(); ++i) {
    if (pattern[i].starts_with('{')) continue;
    if (pattern[i] != path[i]) return -1;
    ++literals;
  }
  return literals;
}

bool has_type(const json::Value& value, std::string_view type) {
  if (type == "object") return value.is_object();
  if (type == "array") return value.is_array();
  if (type == "string") return value.is_string();
  if (type == "boolean") return value.is_bool();
  if (type == "null") return value.is_null();
  if (type == "number") return value.is_number();
  return type == "integer" && (value.is_int64() || value.is_uint64());
}

bool matches(const std::string& text, std::string_view pattern) {
  return std::regex_search(text, std::regex(std::string(pattern), std::regex::ECMAScript));
}

}  // namespace

const json::Value& Contract::resolve(const json::Value& value) const {
  const json::Value* at = &value;
  while (at->is_object() && at->get_object().contains("$ref")) {
    at = &document_.at_pointer(std::string_view(at->at("$ref").as_string()).substr(1));
  }
  return *at;
}

const json::Object* Contract::find_operation(std::string_view method, std::string_view path) const {
  std::string verb(method);
  for (char& c : verb) c = static_cast<char>(std::tolower(c));
  const json::Object* best = nullptr;
  int best_literals = -1;
  for (const auto& entry : document_.at("paths").as_object()) {
    const int literals = match(segments(entry.key()), segments(path));
    if (literals <= best_literals) continue;
    best_literals = literals;
    const json::Value* operation = entry.value().as_object().if_contains(verb);
    best = operation != nullptr ? &operation->as_object() : nullptr;
  }
  return best;
}

Violations Contract::validate(std::string_view method, std::string_view target,
                              const http::Response& response) const {
  const std::string where = std::string(method) + " " + std::string(target.substr(0, 80)) + " " +
                            std::to_string(response.status) + ": ";
  const json::Object* operation = find_operation(method, target.substr(0, target.find('?')));
  if (operation == nullptr) return {where + "the operation is not documented"};
  const json::Value* spec =
      operation->at("responses").as_object().if_contains(std::to_string(response.status));
  if (spec == nullptr) return {where + "the status is not documented"};
  Violations violations;
  const json::Object& response_spec = resolve(*spec).as_object();
  check_headers(response_spec, response, violations);
  check_body(response_spec, response, violations);
  for (std::string& violation : violations) violation.insert(0, where);
  return violations;
}

void Contract::check_headers(const json::Object& spec, const http::Response& response,
                             Violations& violations) const {
  const json::Value* headers = spec.if_contains("headers");
  for (const auto& [name, value] : response.headers) {
    const json::Value* header =
        headers != nullptr ? headers->as_object().if_contains(name) : nullptr;
    if (header == nullptr) {
      if (!kCommonHeaders.contains(name))
        violations.push_back("the header " + name + " is not documented");
      continue;
    }
    const json::Value& schema = resolve(*header).at("schema");
    json::Value read(value);
    if (const json::Value* type = schema.as_object().if_contains("type");
        type != nullptr && *type == "integer") {
      const auto number = json::parse(value);
      if (number.ok()) read = *number;
    }
    check(schema, read, "the header " + name, violations);
  }
}

void Contract::check_body(const json::Object& spec, const http::Response& response,
                          Violations& violations) const {
  const json::Value* content = spec.if_contains("content");
  const std::string_view content_type = response.headers.get("Content-Type");
  const std::string_view type = content_type.substr(0, content_type.find(';'));
  if (content == nullptr) {
    if (!response.body.empty()) violations.push_back("a body is not documented");
    return;
  }
  const json::Value* media_type = content->as_object().if_contains(type);
  if (media_type == nullptr)
    return violations.push_back("the type " + std::string(type) + " is not documented");
  if (!type.ends_with("json")) return;
  const auto body =
      json::parse(response.body, {.max_bytes = response.body.size(), .max_depth = 40});
  if (!body.ok()) return violations.push_back("the body is not valid JSON");
  if (const json::Value* schema = media_type->as_object().if_contains("schema")) {
    check(*schema, *body, "", violations);
  }
  const json::Value* codes = spec.if_contains("x-problem-codes");
  if (type != "application/problem+json" || codes == nullptr) return;
  const json::Array& known = codes->as_array();
  if (std::find(known.begin(), known.end(), body->at("code")) == known.end()) {
    violations.push_back("the code " + json::write(body->at("code")) +
                         " is not documented for this response");
  }
}

void Contract::check(const json::Value& given, const json::Value& value, const std::string& where,
                     Violations& violations) const {
  const json::Value& spec = resolve(given);
  if (spec.is_bool()) {
    if (!spec.get_bool()) violations.push_back(where + " is not allowed");
    return;
  }
  const json::Object& schema = spec.as_object();
  const auto report = [&](std::string_view keyword) {
    violations.push_back((where.empty() ? "/" : where) + " violates `" + std::string(keyword) +
                         "`: " + json::write(value).substr(0, 120));
  };
  for (const auto& [keyword, rule] : schema) {
    if (keyword == "type") {
      bool type_matches = false;
      if (rule.is_string()) type_matches = has_type(value, rule.get_string());
      if (rule.is_array()) {
        for (const auto& type : rule.get_array())
          type_matches = type_matches || has_type(value, type.as_string());
      }
      if (!type_matches) return report(keyword);
    } else if (keyword == "const") {
      if (value != rule) report(keyword);
    } else if (keyword == "enum") {
      const json::Array& all = rule.as_array();
      if (std::find(all.begin(), all.end(), value) == all.end()) report(keyword);
    } else if (keyword == "pattern") {
      if (value.is_string() && !matches(std::string(value.get_string()), rule.as_string()))
        report(keyword);
    } else if (keyword == "minLength") {
      if (value.is_string() && base::utf8::count(value.get_string()) < rule.to_number<size_t>())
        report(keyword);
    } else if (keyword == "maxLength") {
      if (value.is_string() && base::utf8::count(value.get_string()) > rule.to_number<size_t>())
        report(keyword);
    } else if (keyword == "minimum") {
      if (value.is_number() && value.to_number<double>() < rule.to_number<double>())
        report(keyword);
    } else if (keyword == "maximum") {
      if (value.is_number() && value.to_number<double>() > rule.to_number<double>())
        report(keyword);
    } else if (keyword == "minItems") {
      if (value.is_array() && value.get_array().size() < rule.to_number<size_t>()) report(keyword);
    } else if (keyword == "maxItems") {
      if (value.is_array() && value.get_array().size() > rule.to_number<size_t>()) report(keyword);
    } else if (keyword == "items") {
      if (!value.is_array()) continue;
      for (size_t i = 0; i < value.get_array().size(); ++i) {
        check(rule, value.get_array()[i], where + "/" + std::to_string(i), violations);
      }
    } else if (keyword == "allOf") {
      for (const auto& part : rule.as_array()) check(part, value, where, violations);
    } else if (keyword == "oneOf") {
      const auto accepts = [&](const json::Value& alternative) {
        Violations found;
        check(alternative, value, where, found);
        return found.empty();
      };
      if (std::ranges::count_if(rule.as_array(), accepts) != 1) report(keyword);
    } else if (keyword == "properties" || keyword == "required" ||
               keyword == "additionalProperties") {
      continue;  // Handled by check_object() below.
    } else if (!kAnnotationKeywords.contains(keyword)) {
      violations.push_back("the schema keyword " + std::string(keyword) +
                           " is not supported by this validator");
    }
  }
  if (value.is_object()) check_object(schema, value.get_object(), where, violations);
}

void Contract::check_object(const json::Object& schema, const json::Object& object,
                            const std::string& where, Violations& violations) const {
  if (const json::Value* required = schema.if_contains("required")) {
    for (const auto& name : required->as_array()) {
      if (!object.contains(name.as_string())) {
        violations.push_back(where + "/" + std::string(name.as_string()) + " is missing");
      }
    }
  }
  const json::Value* properties = schema.if_contains("properties");
  const json::Value* others = schema.if_contains("additionalProperties");
  for (const auto& [name, value] : object) {
    const std::string place = where + "/" + std::string(name);
    const json::Value* rule =
        properties != nullptr ? properties->as_object().if_contains(name) : nullptr;
    if (rule == nullptr) rule = others;
    if (rule != nullptr) check(*rule, value, place, violations);
  }
}

std::vector<std::string> Contract::untyped_places() const {
  std::vector<std::string> places;
  for (const auto& [path, operations] : document_.at("paths").as_object()) {
    for (const auto& [method, operation] : operations.as_object()) {
      for (const auto& [status, response] : operation.at("responses").as_object()) {
        const json::Value* content = resolve(response).as_object().if_contains("content");
        if (content == nullptr) continue;
        const std::string where =
            std::string(method) + " " + std::string(path) + " " + std::string(status) + " ";
        for (const auto& [type, body] : content->as_object()) {
          if (type.ends_with("json")) find_untyped(body.at("schema"), where, places);
        }
      }
    }
  }
  return places;
}

void Contract::find_untyped(const json::Value& given, const std::string& where,
                            std::vector<std::string>& places) const {
  const json::Value& spec = resolve(given);
  if (spec.is_bool()) {
    if (spec.get_bool()) places.push_back(where);
    return;
  }
  const json::Object& schema = spec.as_object();
  if (schema.contains("enum") || schema.contains("const")) return;
  if (const json::Value* alternatives = schema.if_contains("oneOf")) {
    for (const auto& one : alternatives->as_array()) find_untyped(one, where, places);
    return;
  }
  const json::Value* type = schema.if_contains("type");
  if (type == nullptr) return places.push_back(where);
  for (const json::Value& name : type->is_array() ? type->get_array() : json::Array(1, *type)) {
    if (name != "array" && name != "object") continue;
    // In JSON Schema, an absent keyword allows everything, like the schema `true`.
    const json::Value* rest =
        schema.if_contains(name == "array" ? "items" : "additionalProperties");
    find_untyped(rest != nullptr ? *rest : json::Value(true), where + "/*", places);
  }
  if (const json::Value* properties = schema.if_contains("properties")) {
    for (const auto& [name, property] : properties->as_object())
      find_untyped(property, where + "/" + std::string(name), places);
  }
}

}  // namespace bookstore::integration
