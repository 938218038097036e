#include "orchestrator/middleware/openapi.h"

#include <algorithm>
#include <memory>

#include "base/check.h"
#include "json/json.h"
#include "orchestrator/middleware/static_response.h"

namespace bookstore::orchestrator {
namespace {

// Appends the entries of `more` that `codes` does not contain yet.
void merge_codes(json::Array& codes, const json::Array& more) {
  for (const json::Value& code : more) {
    if (std::find(codes.begin(), codes.end(), code) == codes.end()) codes.push_back(code);
  }
}

// Adds to `operation` the responses and headers that the server and router can produce for any
// route.
void add_common_responses(json::Object& operation, const json::Object& common) {
  json::Object& responses = operation.at("responses").as_object();
  for (const auto& [status, response] : common.at("responses").as_object()) {
    if (!responses.contains(status)) {
      responses[status] = response;
      continue;
    }
    json::Object& own = responses.at(status).as_object();
    if (!own.contains("x-problem-codes")) own["x-problem-codes"].emplace_array();
    merge_codes(own.at("x-problem-codes").as_array(), response.at("x-problem-codes").as_array());
    json::Value& content = own["content"];  // The route's own response may have another media type.
    if (!content.is_object()) content.emplace_object();
    for (const auto& [type, form] : response.at("content").as_object()) {
      if (!content.as_object().contains(type)) content.as_object()[type] = form;
    }
  }
  for (auto& response : responses) {
    json::Value& headers = response.value().as_object()["headers"];
    if (!headers.is_object()) headers.emplace_object();
    for (const auto& [name, header] : common.at("headers").as_object()) {
      headers.as_object()[name] = header;
    }
  }
}

json::Value build_document() {
  const std::string_view text = openapi_document();
  auto parsed = json::parse(text, {.max_bytes = text.size(), .max_depth = 32});
  BOOKSTORE_CHECK(parsed.ok(), "openapi.json: ", parsed.status().ToString());
  json::Object& document = parsed->as_object();
  const json::Object common = document.at("x-every-route").as_object();
  document.erase("x-every-route");
  for (auto& path : document.at("paths").as_object()) {
    for (auto& operation : path.value().as_object())
      add_common_responses(operation.value().as_object(), common);
  }
  return std::move(*parsed);
}

}  // namespace

const json::Value& openapi() {
  static const json::Value& document = *new json::Value(build_document());
  return document;
}

void add_openapi_route(http::Router& router, const std::string& base_path) {
  json::Value document = openapi();
  if (!base_path.empty()) document.at("servers").at(0).at("url") = base_path;
  const auto response = std::make_shared<const StaticResponse>(
      "application/json", json::write(document), "public, max-age=300");
  router.add("GET", "/openapi.json", [response](const std::shared_ptr<http::Exchange>& exchange) {
    response->respond(*exchange);
  });
}

}  // namespace bookstore::orchestrator
