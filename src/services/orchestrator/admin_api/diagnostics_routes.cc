#include "orchestrator/admin_api/diagnostics_routes.h"

#include <algorithm>
#include <utility>

#include "operators/audit_log.h"
#include "orders/routes/order_request.h"
#include "orders/routes/timeline_routes.h"

namespace bookstore::orchestrator {
namespace {

constexpr api::Route kListAuditLog{
    .method = "GET",
    .path = "/admin/v1/audit-log",
    .id = "listAuditLog",
    .summary = "List the audit log",
    .description = "Returns operators' actions, newest first. Entries are kept for 400 days.",
    .scope = operators::kRead,
    .audit = "audit_log.read",
    .parameters = {api::page_limit(100, 50),
                   {"cursor", R"({"type": "string", "pattern": "^[1-9][0-9]{0,17}$"})",
                    "The `next_cursor` of the previous page."}},
    .responses = {{200, "One page of entries.", "AuditLog"}},
};

api::JsonResult list_audit_log(api::Call& call) {
  operators::AuditFilter filter;
  BOOKSTORE_ASSIGN_OR_RETURN(filter.limit, call.number("limit"));
  BOOKSTORE_ASSIGN_OR_RETURN(filter.before_id, call.id_cursor());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto page,
                             operators::read_audit_log(call.pool(), filter, call.deadline()));
  return operators::to_json(page);
}

absl::StatusOr<orders::Order> requested_order(orders::Store& store, const api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const ids::OrderId order_id, order_routes::order_id_of(call));
  return order_routes::or_no_such_order(store.read(order_id, call.deadline()));
}

constexpr api::Route kListOrderAttempts{
    .method = "GET",
    .path = "/admin/v1/orders/{id}/attempts",
    .id = "listOrderAttempts",
    .summary = "List an order's abandoned attempts",
    .description =
        "Returns the checkout attempts that did not produce the order's outcome. Each attempt is a "
        "separate execution with its own vector clocks. For the attempt that produced the outcome, "
        "use `GET /v1/orders/{id}/timeline`.",
    .scope = operators::kRead,
    .audit = "order.read",
    .parameters = {{"id", "OrderId"}},
    .responses = {{200, "The attempts, ordered by number. Usually empty.", "AttemptList"}},
    .problems = {"no_such_order"},
};

api::JsonResult list_attempts(orders::Store& store, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const orders::Order order, requested_order(store, call));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto attempts, orders::read_abandoned_attempts(call.pool(), order.id, call.deadline()));
  json::Array items;
  for (const orders::AbandonedAttempt& attempt : attempts) items.push_back(attempt_json(attempt));
  return api::page(std::move(items));
}

constexpr api::Route kGetOrderLog{
    .method = "GET",
    .path = "/admin/v1/orders/{id}/log",
    .id = "getOrderLog",
    .summary = "Get an order's log lines",
    .description =
        "Searches the service logs on this process's host. Returns the lines that mention the "
        "order, and warnings from the same period that mention no order. The result has the latest "
        "500 lines, oldest first.",
    .scope = operators::kRead,
    .audit = "order.read",
    .parameters = {{"id", "OrderId"}},
    .responses = {{200, "The log lines.", "OrderLog"}},
    .problems = {"no_such_order"},
};

// The last log lines of an order are written shortly after its final database update.
constexpr base::DurationMs kLogGraceMs = 2'000;

api::JsonResult show_order_log(orders::Store& store, const std::filesystem::path& logs,
                               api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const orders::Order order, requested_order(store, call));
  const base::WallMs until_ms =
      orders::terminal(order.state) ? order.updated_at_ms + kLogGraceMs : call.clock().wall_ms();
  json::Array items;
  if (!logs.empty()) {
    for (const LogLine& line : read_order_log(logs, order.id, order.created_at_ms, until_ms))
      items.push_back(log_line_json(line));
  }
  json::Object page = api::page(std::move(items));
  page["available"] = !logs.empty();
  return page;
}

}  // namespace

std::vector<LogLine> read_order_log(const std::filesystem::path& folder,
                                    const ids::OrderId& order_id, base::WallMs from_ms,
                                    base::WallMs until_ms) {
  const std::string from = base::format_rfc3339(from_ms), until = base::format_rfc3339(until_ms);
  const auto matches = [&](const LogLine& line) {
    if (line.service == "postgres") return false;
    if (line.text.find(order_id.value) != std::string::npos) return true;
    return line.warning() && from <= line.time && line.time <= until &&
           line.text.find("order_id=") == std::string::npos;
  };
  std::vector<LogLine> lines = telemetry::read_log_directory(folder, matches);
  std::stable_sort(lines.begin(), lines.end(),
                   [](const LogLine& a, const LogLine& b) { return a.time < b.time; });
  if (lines.size() > kLogLinesMax) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kLogLinesMax));
  }
  return lines;
}

json::Object log_line_json(const LogLine& line) {
  return {{"at", line.time},
          {"service", line.service},
          {"level", line.level},
          {"event", line.event},
          {"text", line.text}};
}

json::Object attempt_json(const orders::AbandonedAttempt& attempt) {
  json::Object timeline = order_routes::timeline_json(
      {}, {.checked_attempt = attempt.attempt, .timeline = attempt.timeline});
  return {{"attempt", attempt.attempt},
          {"events", std::move(timeline.at("events"))},
          {"missing", std::move(timeline.at("missing"))}};
}

void add_diagnostics_routes(api::Routes& routes, orders::Store& orders,
                            const std::filesystem::path& logs) {
  routes.add(kListAuditLog, list_audit_log);
  routes.add(kListOrderAttempts, list_attempts, std::ref(orders));
  routes.add(kGetOrderLog, show_order_log, std::ref(orders), logs);
}

}  // namespace bookstore::orchestrator
