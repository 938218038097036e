#include "orchestrator/admin_api/packing/packing_routes.h"

#include <algorithm>
#include <functional>

#include "absl/strings/str_split.h"
#include "base/status.h"
#include "documents/packing_store.h"
#include "documents/sales_export.h"
#include "fulfilment/store.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/packing/date_range.h"
#include "orchestrator/admin_api/packing/document_response.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/pagination.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;

constexpr base::DurationMs kSalesExportTimeoutMs = 20'000;

void show_tasks(const RouteContext& context, const ExchangePtr& exchange) {
  const auto tasks =
      documents::read_tasks(context.pool, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!tasks.ok()) return respond_database_error(*exchange, tasks.status());
  json::Array orders;
  for (const documents::Tasks::Task& task : tasks->orders) {
    orders.push_back(json::Object{{"id", task.order_id},
                                  {"task", task.kind},
                                  {"since", base::format_rfc3339(task.since_ms)}});
  }
  exchange->respond(
      http::json_response(200, json::Object{{"to_pack", tasks->to_pack},
                                            {"in_review", tasks->in_review},
                                            {"needs_attention", tasks->needs_attention},
                                            {"orders", std::move(orders)}}));
}

void show_orders_to_pack(const RouteContext& context, const ExchangePtr& exchange) {
  std::string after;
  size_t limit = 50;
  std::vector<http::ProblemError> errors;
  parse_pagination(exchange->request(), after, limit, errors);
  if (!errors.empty()) return respond_error(*exchange, "invalid_parameter", "", std::move(errors));
  const base::Deadline deadline = context.deadline_after(RouteContext::kAdminTimeoutMs);
  auto order_ids = documents::list_orders_to_pack(context.pool, after, limit + 1, deadline);
  if (!order_ids.ok()) return respond_database_error(*exchange, order_ids.status());
  json::Value next_cursor = nullptr;
  if (order_ids->size() > limit) {
    order_ids->pop_back();
    next_cursor = order_ids->back().value;
  }
  const auto packing = documents::read_packing(context.pool, *order_ids, deadline);
  if (!packing.ok()) return respond_database_error(*exchange, packing.status());
  exchange->respond(http::json_response(
      200, json::Object{
               {"orders", documents::packing_json(*packing)},
               {"damaged", json::Array(packing->damaged_ids.begin(), packing->damaged_ids.end())},
               {"next_cursor", next_cursor}}));
}

// Parses a comma-separated list and drops repeated ids. Returns InvalidArgument if it is invalid.
absl::StatusOr<std::vector<ids::OrderId>> parse_order_id_list(const std::string& list) {
  std::vector<ids::OrderId> order_ids;
  for (const std::string& text : std::vector<std::string>(absl::StrSplit(list, ','))) {
    const auto id = ids::parse_order_id(text);
    if (id && std::ranges::find(order_ids, *id) == order_ids.end()) order_ids.push_back(*id);
    if (!id || order_ids.size() > fulfilment::kReadRecordsMax)
      return absl::InvalidArgumentError("Must be 1 to 100 order ids, separated by commas.");
  }
  return order_ids;
}

void show_packing_page(const RouteContext& context, decltype(&documents::pick_list_html) render,
                       const ExchangePtr& exchange) {
  const http::Request& request = exchange->request();
  const base::Deadline deadline = context.deadline_after(RouteContext::kAdminTimeoutMs);
  const auto list = request.query_value("orders");
  const auto order_ids = list ? parse_order_id_list(*list)
                              : documents::list_orders_to_pack(
                                    context.pool, "", fulfilment::kReadRecordsMax, deadline);
  if (!order_ids.ok() && list) {
    return respond_error(*exchange, "invalid_parameter", "",
                         {{"query:orders", "invalid", base::str(order_ids.status().message())}});
  }
  if (!order_ids.ok()) return respond_database_error(*exchange, order_ids.status());
  auto packing = documents::read_packing(context.pool, *order_ids, deadline);
  if (!packing.ok()) return respond_database_error(*exchange, packing.status());
  if (packing->records.size() + packing->damaged_ids.size() < order_ids->size()) {
    return respond_error(*exchange, "no_such_order", "",
                         {{"query:orders", "unknown", "One of these orders does not exist."}});
  }
  exchange->respond(document_response(render(document_shop(context), *std::move(packing),
                                             request.query_value("language").value_or(""))));
}

void show_admin_receipt(const RouteContext& context, const ExchangePtr& exchange,
                        const ids::OrderId& order_id) {
  const auto record = fulfilment::read_record(
      context.pool, order_id, context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (absl::IsNotFound(record.status())) return respond_error(*exchange, "no_such_order");
  if (!record.ok()) return respond_database_error(*exchange, record.status());
  if (record->order.state != orders::State::kCompleted)
    return respond_error(*exchange, "order_not_completed");
  exchange->respond(receipt_response(context, exchange->request(), *record));
}

void send_sales_export(const RouteContext& context, const ExchangePtr& exchange) {
  const http::Request& request = exchange->request();
  std::vector<http::ProblemError> errors;
  const DateRange range = parse_date_range(request, errors);
  for (const std::string name : {"from", "to"})
    if (!request.query_value(name)) errors.push_back({"query:" + name, "required", "Required."});
  if (!errors.empty()) return respond_error(*exchange, "invalid_parameter", "", std::move(errors));
  auto file = documents::export_sales(context.pool, range.from_ms.value(), range.until_ms.value(),
                                      context.deadline_after(kSalesExportTimeoutMs));
  if (absl::IsOutOfRange(file.status())) {
    return respond_error(*exchange, "action_refused",
                         base::str(file.status().message()) + " Export shorter periods.");
  }
  if (!file.ok()) return respond_database_error(*exchange, file.status());
  http::Response response = http::text_response(200, *std::move(file), "text/csv; charset=utf-8");
  response.headers.set("Content-Disposition", "attachment; filename=\"sales-" +
                                                  request.query_value("from").value() + "-to-" +
                                                  request.query_value("to").value() + ".csv\"");
  exchange->respond(std::move(response));
}

}  // namespace

void add_packing_routes(AdminRouter& router, const RouteContext& context) {
  const auto shared = std::cref(context);
  router.add_blocking("GET", "/admin/v1/tasks", std::bind_front(show_tasks, shared));
  router.add_blocking("GET", "/admin/v1/packing", std::bind_front(show_orders_to_pack, shared));
  router.add_blocking("GET", "/admin/v1/packing/pick-list",
                      std::bind_front(show_packing_page, shared, &documents::pick_list_html),
                      {"text/html"});
  router.add_blocking("GET", "/admin/v1/packing/slips",
                      std::bind_front(show_packing_page, shared, &documents::packing_slips_html),
                      {"text/html"});
  router.add_blocking("GET", "/admin/v1/orders/{id}/receipt",
                      with_order_id(std::bind_front(show_admin_receipt, shared)),
                      {"application/json", "text/html"});
  router.add_blocking("GET", "/admin/v1/sales/export", std::bind_front(send_sales_export, shared),
                      {"text/csv"});
}

}  // namespace bookstore::orchestrator
