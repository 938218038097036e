#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/outbox/outbox_routes.h"
#include "orchestrator/auth/audited_exchange.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "outbox/store.h"
#include "outbox/transport.h"
#include "outbox/webhook.h"

namespace bookstore::orchestrator {
namespace {

constexpr size_t kEndpointUrlCharactersMax = 2'000;
// Deleting an endpoint deletes its backlog.
constexpr base::DurationMs kDeleteEndpointTimeoutMs = 20'000;

json::Object webhook_endpoint_json(const outbox::Destination& endpoint) {
  json::Object body{{"id", endpoint.id},
                    {"url", endpoint.url},
                    {"types", json::Array(endpoint.types.begin(), endpoint.types.end())},
                    {"created_at", base::format_rfc3339(endpoint.created_at_ms)}};
  if (!endpoint.last_error.empty()) body["last_error"] = endpoint.last_error;
  return body;
}

std::string read_endpoint_url(checkout::FieldReader& reader) {
  std::string url = reader.code("url", kEndpointUrlCharactersMax);
  const absl::Status status = url.empty() ? absl::OkStatus() : outbox::check_webhook_url(url);
  if (!status.ok()) reader.reject("url", "invalid", base::str(status.message()));
  return url;
}

std::vector<std::string> read_change_types(checkout::FieldReader& reader) {
  const std::vector<std::string> known(outbox::kChangeTypes.begin(), outbox::kChangeTypes.end());
  const json::Array* const given =
      reader.find("types") == nullptr ? nullptr : reader.array("types", 0, known.size());
  if (given == nullptr) return {};
  std::set<std::string> types;
  for (const json::Value& value : *given) {
    const std::string type = value.is_string() ? std::string(value.as_string()) : "";
    if (std::ranges::count(known, type) == 0) {
      reader.reject("types", "invalid", "Each must be one of: " + absl::StrJoin(known, ", ") + ".");
      break;
    }
    types.insert(type);
  }
  return {types.begin(), types.end()};
}

void show_webhook_endpoints(const RouteContext& context, http::Exchange& exchange) {
  const auto endpoints =
      outbox::list_endpoints(context.pool, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!endpoints.ok()) return respond_database_error(exchange, endpoints.status());
  json::Array items;
  for (const outbox::Destination& endpoint : *endpoints)
    items.push_back(webhook_endpoint_json(endpoint));
  exchange.respond(http::json_response(200, json::Object{{"webhooks", std::move(items)}}));
}

void post_webhook_endpoint(const RouteContext& context, http::Exchange& exchange) {
  std::string url;
  std::vector<std::string> types;
  const bool valid = read_body_fields(exchange, [&](checkout::FieldReader& reader) {
    url = read_endpoint_url(reader);
    types = read_change_types(reader);
  });
  if (!valid) return;
  const crypto::Secret secret(crypto::random_bytes(outbox::kWebhookSecretBytes));
  const auto created = outbox::create_endpoint(
      context.pool, url, types, outbox::seal_secret(secret, *context.platform_key.current()),
      context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!created.ok()) return respond_database_error(exchange, created.status());
  if (!*created) {
    const std::string detail = absl::StrCat("Another endpoint has this URL, or the shop has ",
                                            outbox::kEndpointsMax, " endpoints. Delete one first.");
    return respond_error(exchange, "action_refused", detail, {{"/url", "taken", detail}});
  }
  json::Object body = webhook_endpoint_json(**created);
  body["secret"] = outbox::webhook_secret_text(secret);
  extend_audit_target(exchange, std::to_string((*created)->id));
  exchange.respond(http::json_response(201, body));
}

void delete_webhook_endpoint(const RouteContext& context, http::Exchange& exchange) {
  const auto id = parse_number(exchange.request().path_param("id"), 1, INT64_MAX);
  const auto deleted = id ? outbox::delete_endpoint(
                                context.pool, *id, context.deadline_after(kDeleteEndpointTimeoutMs))
                          : absl::StatusOr<bool>(false);
  if (!deleted.ok()) return respond_database_error(exchange, deleted.status());
  if (!*deleted) return respond_error(exchange, "no_such_endpoint");
  exchange.respond({.status = 204});
}

}  // namespace

void add_webhook_endpoint_routes(AdminRouter& router, const RouteContext& context) {
  const auto add = [&](const char* method, const char* pattern, auto handler) {
    router.add_blocking(method, pattern,
                        [&context, handler](const std::shared_ptr<http::Exchange>& exchange) {
                          handler(context, *exchange);
                        });
  };
  add("GET", "/admin/v1/webhooks", show_webhook_endpoints);
  add("POST", "/admin/v1/webhooks", post_webhook_endpoint);
  add("DELETE", "/admin/v1/webhooks/{id}", delete_webhook_endpoint);
}

}  // namespace bookstore::orchestrator
