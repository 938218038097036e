#include "orchestrator/gateway/openapi.h"

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "api/problem_kinds.h"
#include "api/static_response.h"
#include "base/check.h"

namespace bookstore::orchestrator {
namespace {

// The problems with which the HTTP server can respond on any route.
constexpr api::ProblemKind kServerProblems[] = {
    {"malformed_request", 400},  {"method_not_allowed", 405},
    {"request_timeout", 408},    {"body_too_large", 413},
    {"expectation_failed", 417}, {"headers_too_large", 431},
    {"internal", 500},           {"timeout", 503}};

// For an error status that a route does not describe. The others get the titles of their problems.
constexpr std::pair<int, std::string_view> kStatusDescriptions[] = {
    {400, "The request is malformed or has an invalid parameter."},
    {405, "The method is not allowed for this path. `Allow` lists the supported methods."},
    {408, "The request was not received in time."},
    {413, "The request body exceeds 64 KiB."},
    {415, "The request body must be `application/json`."},
    {417, "The `Expect` header has a value other than `100-continue`."},
    {422, "The request body failed validation."},
    {429,
     "The client has exceeded a limit of the routes under `/v1` or `/admin/v1`. The request was "
     "not processed and can be repeated after `Retry-After`."},
    {431, "The request headers exceed 32 KiB."},
    {500, "An internal server error occurred."},
    {503, "The service is temporarily unavailable. Retry after the delay in `Retry-After`."}};

json::Value parse_compiled_in(std::string_view text) {
  auto parsed = json::parse(text, {.max_bytes = text.size(), .max_depth = 32});
  BOOKSTORE_CHECK(parsed.ok(), std::string(text.substr(0, 80)), ": ", parsed.status().ToString());
  return *std::move(parsed);
}

const json::Value& schemas_document() {
  static const json::Value& document = *new json::Value(parse_compiled_in(schemas_text()));
  return document;
}

// Returns the member `key`, and adds it as an empty object if it is absent.
json::Object& member_object(json::Object& parent, std::string_view key) {
  json::Value& member = parent[key];
  return member.is_object() ? member.get_object() : member.emplace_object();
}

// Returns null if schemas.json has no such component.
const json::Value* find_component(std::string_view section, std::string_view name) {
  return schemas_document().at("components").at(section).as_object().if_contains(name);
}

json::Object component_reference(const std::string& section, std::string_view name) {
  const std::string target = "#/components/" + section + "/" + std::string(name);
  BOOKSTORE_CHECK(find_component(section, name) != nullptr, "schemas.json has no ", target);
  return {{"$ref", target}};
}

json::Value describe_schema(std::string_view schema) {
  if (schema.starts_with('{')) return parse_compiled_in(schema);
  if (!schema.empty() && absl::ascii_islower(schema.front())) return json::Object{{"type", schema}};
  return component_reference("schemas", schema);
}

json::Object describe_parameter(const api::Route& route, const api::Parameter& parameter) {
  if (parameter.schema.empty() && !parameter.range)
    return component_reference("parameters", parameter.name);
  const std::string_view location = route.location_of(parameter);
  json::Object described{{"name", parameter.name}, {"in", location}};
  if (parameter.required || location == "path") described["required"] = true;
  if (!parameter.description.empty()) described["description"] = parameter.description;
  if (const auto& range = parameter.range) {
    described["schema"] = json::Object{{"type", "integer"},
                                       {"minimum", range->min},
                                       {"maximum", range->max},
                                       {"default", range->initial}};
  } else {
    described["schema"] = describe_schema(parameter.schema);
  }
  if (!parameter.example.empty()) described["example"] = parameter.example;
  return described;
}

// Returns the Media Type Objects of a body. `schema` applies to the types that have a structure.
json::Object describe_content(std::string_view schema, api::Names media) {
  if (media.empty() && !schema.empty()) media = {"application/json"};
  json::Object content;
  for (const std::string_view type : media) {
    json::Object& form = member_object(content, type);
    if (type == "application/octet-stream" || type.starts_with("image/")) {
      form["schema"] = json::Object{{"type", "string"}, {"format", "binary"}};
    } else if (type.starts_with("text/") && type != "text/event-stream") {
      form["schema"] = describe_schema("string");
    } else if (!schema.empty()) {
      form["schema"] = describe_schema(schema);
    }
  }
  return content;
}

json::Object describe_body(const api::Body& body) {
  json::Object content = describe_content(body.schema, body.media);
  // Tools show the example of the request, and not all of them fall back to those of its schema.
  const json::Value* const schema = find_component("schemas", body.schema);
  if (schema != nullptr && schema->as_object().contains("examples"))
    content.begin()->value().as_object()["example"] = schema->at("examples").at(0);
  return {{"required", body.required}, {"content", std::move(content)}};
}

// Everything that a route can return with one status.
struct StatusOutcomes {
  api::Response declared;
  std::vector<api::ProblemKind> problems;
};

std::string describe_status(int status, const StatusOutcomes& outcomes) {
  if (!outcomes.declared.description.empty()) return std::string(outcomes.declared.description);
  for (const auto& [listed, description] : kStatusDescriptions) {
    if (listed == status) return std::string(description);
  }
  std::string titles;
  for (const api::ProblemKind& kind : outcomes.problems) {
    absl::StrAppend(&titles, titles.empty() ? "" : " ", base::absl_view(kind.title), " (`",
                    base::absl_view(kind.code), "`).");
  }
  return titles;
}

json::Object describe_headers(const api::Route& route, int status, const StatusOutcomes& outcomes) {
  json::Object headers;
  const auto add = [&](std::string_view name) {
    headers[name] = component_reference("headers", name);
  };
  for (const std::string_view name : outcomes.declared.headers) add(name);
  if (status < 400 && route.is_admin()) add("Cache-Control");
  if (status == 401) add("WWW-Authenticate");
  if (status == 405) add("Allow");
  if (std::ranges::any_of(outcomes.problems, &api::ProblemKind::retryable)) add("Retry-After");
  add("traceparent");
  add("X-Request-Id");
  return headers;
}

json::Object describe_response(const api::Route& route, int status,
                               const StatusOutcomes& outcomes) {
  const api::Response& declared = outcomes.declared;
  json::Object response{{"description", describe_status(status, outcomes)}};
  response["headers"] = describe_headers(route, status, outcomes);
  json::Object content;
  if (!outcomes.problems.empty()) {
    content = describe_content("Problem", {"application/problem+json"});
    json::Array& codes = response["x-problem-codes"].emplace_array();
    for (const api::ProblemKind& kind : outcomes.problems) codes.emplace_back(kind.code);
  }
  for (const auto& [type, form] : describe_content(declared.schema, declared.media))
    content[type] = form;
  if (!content.empty()) response["content"] = std::move(content);
  if (!declared.links.empty()) response["links"] = parse_compiled_in(declared.links);
  return response;
}

json::Object describe_responses(const api::Route& route) {
  std::map<int, StatusOutcomes> by_status;
  for (const api::Response& declared : route.responses)
    by_status[declared.status].declared = declared;
  for (const api::ProblemKind& kind : kServerProblems)
    by_status[kind.status].problems.push_back(kind);
  for (const std::string_view code : route.all_problems()) {
    const api::ProblemKind& kind = api::problem_kind(code);
    by_status[kind.status].problems.push_back(kind);
  }
  json::Object responses;
  for (const auto& [status, outcomes] : by_status)
    responses[std::to_string(status)] = describe_response(route, status, outcomes);
  return responses;
}

json::Object describe_operation(const api::Route& route) {
  json::Object operation{{"operationId", route.id}, {"summary", route.summary}};
  operation["tags"].emplace_array().emplace_back(route.tag);
  if (!route.description.empty()) operation["description"] = route.description;
  json::Array& security = operation["security"].emplace_array();
  if (route.caller != api::Caller::kAnyone) {
    if (route.caller == api::Caller::kCustomerOrAnyone) security.push_back(json::Object());
    security.push_back(
        json::Object{{route.is_for_operators() ? "operator" : "customer", json::Array()}});
  }
  if (route.is_for_operators()) operation["x-scope"] = route.scope;
  json::Array& parameters = operation["parameters"].emplace_array();
  for (const api::Parameter& parameter : route.parameters)
    parameters.push_back(describe_parameter(route, parameter));
  parameters.push_back(component_reference("parameters", "traceparent"));
  if (!route.body.schema.empty() || !route.body.media.empty())
    operation["requestBody"] = describe_body(route.body);
  operation["responses"] = describe_responses(route);
  return operation;
}

constexpr api::Route kGetOpenApiDocument{
    .method = "GET",
    .path = "/openapi.json",
    .id = "getOpenApiDocument",
    .tag = "monitoring",
    .summary = "Get the OpenAPI document",
    .description = "Returns this OpenAPI 3.1 document.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kStatic,
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"If-None-Match"}},
    .responses = {{200, "The OpenAPI document.", "OpenApiDocument", {"ETag", "Cache-Control"}},
                  {.status = 304,
                   .description = "The resource has not changed.",
                   .headers = {"ETag", "Cache-Control"}}},
};

}  // namespace

void add_openapi_route(api::Routes& routes, const std::string& base_path) {
  json::Object document = schemas_document().as_object();
  if (!base_path.empty()) document.at("servers").at(0).at("url") = base_path;
  const auto describe = [&paths = member_object(document, "paths")](const api::Route& route) {
    if (route.id.empty()) return;
    member_object(paths, route.path)[absl::AsciiStrToLower(base::absl_view(route.method))] =
        describe_operation(route);
  };
  for (const api::Routes::Entry& entry : routes.entries()) describe(*entry.route);
  describe(kGetOpenApiDocument);
  const auto response = std::make_shared<const api::StaticResponse>(
      "application/json", json::write(document), "public, max-age=300");
  routes.add(kGetOpenApiDocument, [response](api::Call& call) {
    response->respond(call);
    return api::Deferred();
  });
}

}  // namespace bookstore::orchestrator
