#include "api/call.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "api/request_headers.h"
#include "base/check.h"

namespace bookstore::api {

base::Deadline Call::deadline() const {
  return deadline_after(route_.dispatch == Dispatch::kCatalogue ? kReadTimeoutMs
                                                                : kCommandTimeoutMs);
}

base::Deadline Call::deadline_after(base::DurationMs ms) const {
  return base::Deadline::after(clock(), ms);
}

absl::StatusOr<postgres::Result> Call::query(const postgres::Statement& statement,
                                             std::vector<postgres::Param> params) const {
  return pool().query(statement, std::move(params), deadline());
}

std::optional<std::string> Call::parameter(std::string_view name) const {
  return request().query_value(name);
}

absl::StatusOr<int64_t> Call::number(std::string_view name) const {
  const Parameter* const declared = std::ranges::find(route_.parameters, name, &Parameter::name);
  BOOKSTORE_CHECK(declared != route_.parameters.end() && declared->range,
                  "no range is declared for ", std::string(name));
  const Range& range = *declared->range;
  const auto text = parameter(name);
  if (!text) return range.initial;
  if (const auto value = parse_number(*text, range.min, range.max)) return *value;
  return invalid_parameter(name, "out_of_range",
                           absl::StrCat("From ", range.min, " to ", range.max, "."));
}

absl::StatusOr<std::optional<int64_t>> Call::id_cursor() const {
  const auto text = parameter("cursor");
  const std::optional<int64_t> id = text ? parse_number(*text, 1, INT64_MAX) : std::nullopt;
  if (text && !id) return invalid_cursor();
  return id;
}

JsonResult Call::json_body() {
  const std::string body = take_body();
  if (!body.empty() && !is_json_body(request())) return problem("unsupported_media_type");
  // The server has limited the size.
  const std::string_view text = body.empty() ? "{}" : std::string_view(body);
  auto document = json::parse(text, {.max_bytes = text.size()});
  if (!document.ok()) return problem("malformed_json", base::view(document.status().message()));
  return document;
}

void Call::reply(const absl::Status& status) {
  if (status.ok()) return respond({.status = route_.responses.begin()->status});
  if (problem_of(status)) return respond(error_response(request(), status));
  log_database_error(status);
  const bool names_row = absl::IsDataLoss(status) && route_.is_admin();
  respond(error_response(
      request(), problem("database_unavailable", names_row ? base::view(status.message()) : "")));
}

void Call::reply(const json::Value& value) {
  respond(http::json_response(route_.responses.begin()->status, value));
}

Routes::Entry& Routes::add_entry(const Route& route, std::function<void(Call&)> handler) {
  const std::string name = std::string(route.method) + " " + std::string(route.path);
  if (route.is_for_operators()) {
    BOOKSTORE_CHECK(!route.scope.empty() && !route.audit.empty(), name,
                    " needs a scope and an audit action");
  } else {
    BOOKSTORE_CHECK(!route.is_admin() && route.scope.empty(), name, " must be for operators");
    BOOKSTORE_CHECK(route.limit != Limit::kFailedAuthentication, name, " needs a limit");
  }
  const bool is_probe =
      route.path == "/healthz" || route.path == "/readyz" || route.path == "/readyz/local";
  BOOKSTORE_CHECK(route.limit != Limit::kNone || is_probe, name, " needs a limit");
  BOOKSTORE_CHECK(route.limit != Limit::kStatic || route.dispatch == Dispatch::kNone, name,
                  " needs a limit on its concurrency");
  BOOKSTORE_CHECK(!route.responses.empty(), name, " needs a response");
  return entries_.emplace_back(Entry{&route, std::move(handler)});
}

absl::Status invalid_cursor() {
  return invalid_parameter("cursor", "invalid",
                           "Must be the next_cursor value of a previous page.");
}

json::Object page(json::Value items, std::string_view next_cursor) {
  json::Object body;
  body["items"] = std::move(items);
  body["next_cursor"] = next_cursor.empty() ? json::Value() : json::Value(next_cursor);
  return body;
}

}  // namespace bookstore::api
