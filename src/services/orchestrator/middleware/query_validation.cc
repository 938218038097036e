#include "orchestrator/middleware/query_validation.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "base/text/utf8.h"
#include "catalogue/import/text_encoding.h"
#include "json/json.h"
#include "orchestrator/middleware/openapi.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

// Returns the documented query parameters of a GET route, or nullopt if the route does not document
// `invalid_parameter`. Health probes, for example, may add harmless parameters.
std::optional<std::vector<std::string>> documented_parameters(const std::string& pattern) {
  const json::Object& operation = openapi().at("paths").at(pattern).at("get").as_object();
  const json::Array& problem_codes =
      operation.at("responses").at("400").at("x-problem-codes").as_array();
  if (std::find(problem_codes.begin(), problem_codes.end(), "invalid_parameter") ==
      problem_codes.end())
    return std::nullopt;
  std::vector<std::string> names;
  const json::Value* parameters = operation.if_contains("parameters");
  if (parameters == nullptr) return names;
  for (const json::Value& parameter : parameters->as_array()) {
    const json::Object& fields = parameter.as_object();
    if (!fields.contains("in")) continue;  // A $ref, used only for shared headers.
    if (fields.at("in") == "query") names.emplace_back(fields.at("name").as_string());
  }
  return names;
}

std::string join(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? "none" : text;
}

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const base::utf8::CodePoint first = base::utf8::decode_first(text);
    if (!first.valid) return false;
    text.remove_prefix(first.size);
  }
  return true;
}

}  // namespace

void reject_unknown_parameters(http::Router& router) {
  router.wrap_handlers([](const http::Route& route, http::Handler handler) -> http::Handler {
    if (route.method != "GET") return handler;
    auto known = documented_parameters(route.pattern);
    if (!known) return handler;
    // The public routes have stricter rules of their own.
    const bool checks_encoding = route.pattern.starts_with("/admin/");
    return [handler = std::move(handler), checks_encoding,
            known = *std::move(known)](const std::shared_ptr<http::Exchange>& exchange) {
      for (const auto& [name, value] : exchange->request().query) {
        if (std::ranges::find(known, name) != known.end()) {
          if (!checks_encoding || is_utf8(value)) continue;
          return respond_error(*exchange, "invalid_parameter", "",
                               {{"query:" + name, "invalid", "Must be valid UTF-8."}});
        }
        const std::string safe_name = name.size() <= 40 && catalogue::printable(name) ? name : "?";
        return respond_error(
            *exchange, "invalid_parameter",
            "Unknown parameter " + safe_name + ". Valid parameters: " + join(known) + ".",
            {{"query:" + safe_name, "unknown", "There is no such parameter."}});
      }
      handler(exchange);
    };
  });
}

}  // namespace bookstore::orchestrator
