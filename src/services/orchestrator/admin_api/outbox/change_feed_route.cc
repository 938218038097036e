#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "orchestrator/admin_api/outbox/outbox_routes.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/middleware/request_headers.h"
#include "outbox/change_feed.h"

namespace bookstore::orchestrator {
namespace {

void respond_with_changes(http::Exchange& exchange, const outbox::FeedPage& page) {
  // The changes are JSON already, and a cursor needs no escaping.
  exchange.respond(
      {.status = 200,
       .headers = {{"Content-Type", "application/json"}},
       .body = absl::StrCat(R"({"changes":[)", absl::StrJoin(page.changes, ","), R"(],"cursor":")",
                            outbox::to_text(page.cursor), R"(","has_more":)",
                            page.has_more ? "true" : "false", "}")});
}

void show_changes(const RouteContext& context, http::Exchange& exchange) {
  const std::optional<std::string> after = exchange.request().query_value("after");
  const auto cursor = after ? outbox::parse_cursor(*after) : std::nullopt;
  const auto limit =
      parse_number(exchange.request().query_value("limit").value_or("100"), 1, 1'000);
  std::vector<http::ProblemError> errors;
  if (after && after != "latest" && !cursor)
    errors.push_back({"query:after", "invalid", "Must be the cursor of a response, or latest."});
  if (!limit) errors.push_back({"query:limit", "invalid", "From 1 to 1000."});
  if (!errors.empty()) return respond_error(exchange, "invalid_parameter", "", std::move(errors));

  const base::Deadline deadline = context.deadline_after(RouteContext::kAdminTimeoutMs);
  if (after == "latest") {
    const auto latest = outbox::latest_cursor(context.pool, deadline);
    if (!latest.ok()) return respond_database_error(exchange, latest.status());
    return respond_with_changes(exchange, {.changes = {}, .cursor = *latest});
  }
  const auto page =
      outbox::read_changes(context.pool, cursor, static_cast<size_t>(*limit), deadline);
  if (!page.ok()) return respond_database_error(exchange, page.status());
  if (*page) return respond_with_changes(exchange, **page);
  respond_error(exchange, "cursor_expired",
                "The cursor is older than the retention period, or the shop was restored from a "
                "backup. Get a new cursor with after=latest, read GET /admin/v1/orders in full, "
                "and then continue from the new cursor.");
}

}  // namespace

void add_change_feed_route(AdminRouter& router, const RouteContext& context) {
  router.add_blocking("GET", "/admin/v1/changes",
                      [&context](const std::shared_ptr<http::Exchange>& exchange) {
                        show_changes(context, *exchange);
                      });
}

}  // namespace bookstore::orchestrator
