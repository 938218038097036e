#include "orchestrator/admin_api/exclusion_routes.h"

#include "absl/strings/str_cat.h"
#include "catalogue/exclusions.h"
#include "ids/ids.h"
#include "json/json.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

void show_exclusions(const RouteContext& context, http::Exchange& exchange) {
  const auto exclusions = catalogue::list_exclusions(
      context.pool, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!exclusions.ok()) return respond_database_error(exchange, exclusions.status());
  json::Array items;
  for (const catalogue::Exclusion& exclusion : *exclusions) {
    json::Object item{{"book_id", exclusion.book_id},
                      {"excluded_at", base::format_rfc3339(exclusion.excluded_at_ms)}};
    if (exclusion.title) item["title"] = *exclusion.title;
    items.push_back(std::move(item));
  }
  json::Object body;
  body["items"] = std::move(items);
  exchange.respond(http::json_response(200, body));
}

void change_exclusion(const RouteContext& context, http::Exchange& exchange) {
  const std::string book_id = exchange.request().path_param("id");
  if (!ids::valid_book_id(book_id)) return respond_error(exchange, "no_such_book");
  const auto change = exchange.request().method == "POST" ? catalogue::exclude_from_suggestions
                                                          : catalogue::include_in_suggestions;
  const auto result =
      change(book_id, context.pool, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!result.ok()) return respond_database_error(exchange, result.status());
  switch (*result) {
    case catalogue::ExclusionResult::kDone:
      return exchange.respond({.status = 204});
    case catalogue::ExclusionResult::kNoSuchBook:
      return respond_error(exchange, "no_such_book");
    case catalogue::ExclusionResult::kListFull:
      return respond_error(exchange, "action_refused",
                           absl::StrCat("At most ", catalogue::kExclusionsMax,
                                        " books can be excluded. Include another book first."));
  }
}

}  // namespace

void add_exclusion_routes(AdminRouter& router, const RouteContext& context) {
  router.add_blocking("GET", "/admin/v1/suggestions/exclusions",
                      [&context](const std::shared_ptr<http::Exchange>& exchange) {
                        show_exclusions(context, *exchange);
                      });
  for (const char* method : {"POST", "DELETE"}) {
    router.add_blocking(method, "/admin/v1/suggestions/exclusions/{id}",
                        [&context](const std::shared_ptr<http::Exchange>& exchange) {
                          change_exclusion(context, *exchange);
                        });
  }
}

}  // namespace bookstore::orchestrator
