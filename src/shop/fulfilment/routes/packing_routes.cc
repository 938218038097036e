#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "documents/documents.h"
#include "documents/packing_store.h"
#include "documents/sales_export.h"
#include "fulfilment/routes/routes.h"
#include "fulfilment/store.h"
#include "orders/routes/order_request.h"

namespace bookstore::fulfilment_routes {
namespace {

using order_routes::kDateSchema;
using order_routes::order_id_of;

constexpr base::DurationMs kSalesExportTimeoutMs = 20'000;

constexpr api::Route kGetTasks{
    .method = "GET",
    .path = "/admin/v1/tasks",
    .id = "getTasks",
    .summary = "List what waits for an operator",
    .description =
        "Returns the numbers of orders to pack, in review and needing attention, the orders "
        "with an open withdrawal, refund or dispute, and the books with a shortfall.",
    .scope = operators::kRead,
    .audit = "order.list",
    .responses = {{200, "The tasks.", "Tasks"}},
};

absl::StatusOr<json::Object> show_tasks(api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto tasks, documents::read_tasks(call.pool(), call.deadline()));
  json::Array orders;
  for (const documents::Tasks::Task& task : tasks.orders) {
    orders.push_back(json::Object{{"id", task.order_id},
                                  {"task", task.kind},
                                  {"since", base::format_rfc3339(task.since_ms)}});
  }
  json::Object page = api::page(std::move(orders));
  page["to_pack"] = tasks.to_pack;
  page["in_review"] = tasks.in_review;
  page["needs_attention"] = tasks.needs_attention;
  page["shortfalls"] = json::encode(tasks.shortfalls);
  return page;
}

constexpr api::Route kListOrdersToPack{
    .method = "GET",
    .path = "/admin/v1/packing",
    .id = "listOrdersToPack",
    .summary = "List the orders to pack",
    .description =
        "Returns a page of the completed orders that have copies to ship: express orders first, "
        "then the oldest.",
    .scope = operators::kRead,
    .audit = "order.list",
    .parameters = {api::page_limit(100, 50), api::kCursor},
    .responses = {{200, "A page of results.", "PackingList"}},
};

absl::StatusOr<json::Object> show_orders_to_pack(api::Call& call) {
  std::string after;
  size_t limit = 0;
  std::vector<http::ProblemError> errors;
  order_routes::parse_pagination(call, after, limit, errors);
  if (!errors.empty()) return api::problem("invalid_parameter", "", errors);
  const base::Deadline deadline = call.deadline();
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto order_ids, documents::list_orders_to_pack(call.pool(), after, limit + 1, deadline));
  std::string next_cursor;
  if (order_ids.size() > limit) {
    order_ids.pop_back();
    next_cursor = order_ids.back().value;
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto packing,
                             documents::read_packing(call.pool(), order_ids, deadline));
  json::Object page = api::page(documents::packing_json(packing), next_cursor);
  page["damaged"] = json::encode(packing.damaged_ids);
  return page;
}

constexpr api::Parameter kOrdersToPrint{
    "orders",
    R"({"type": "string",
        "pattern": "^ord_[0-7][0-9A-HJKMNP-TV-Z]{25}(,ord_[0-7][0-9A-HJKMNP-TV-Z]{25}){0,99}$"})",
    "Up to 100 order ids, separated by commas. By default, the first 100 orders to pack."};

// Returns the orders that kOrdersToPrint selects, without repeated ids.
absl::StatusOr<std::vector<ids::OrderId>> orders_to_print(const api::Call& call,
                                                          base::Deadline deadline) {
  const auto list = call.parameter("orders");
  if (!list)
    return documents::list_orders_to_pack(call.pool(), "", fulfilment::kReadRecordsMax, deadline);
  std::vector<ids::OrderId> order_ids;
  for (const std::string& text : std::vector<std::string>(absl::StrSplit(*list, ','))) {
    const auto id = ids::parse_order_id(text);
    if (id && std::ranges::find(order_ids, *id) == order_ids.end()) order_ids.push_back(*id);
    if (!id || order_ids.size() > fulfilment::kReadRecordsMax)
      return api::invalid_parameter("orders", "invalid",
                                    "Must be 1 to 100 order ids, separated by commas.");
  }
  return order_ids;
}

constexpr api::Route kGetPickList{
    .method = "GET",
    .path = "/admin/v1/packing/pick-list",
    .id = "getPickList",
    .summary = "Get a printable pick list",
    .description =
        "Sums the copies of each book that are left to ship. Orders that have nothing to ship or "
        "are `blocked` are left out and named on the screen.",
    .scope = operators::kRead,
    .audit = "order.list",
    .parameters =
        {kOrdersToPrint,
         {"language", "string",
          "The language of the list. The shop's default language replaces one without texts."}},
    .responses = {{.status = 200, .description = "A printable page.", .media = {"text/html"}}},
    .problems = {"no_such_order"},
};

constexpr api::Route kGetPackingSlips{
    .method = "GET",
    .path = "/admin/v1/packing/slips",
    .id = "getPackingSlips",
    .summary = "Get printable packing slips",
    .description =
        "Has one sheet per order, in the buyer's language and without prices. Orders that have "
        "nothing to ship or are `blocked` are left out and named on the screen.",
    .scope = operators::kRead,
    .audit = "order.list",
    .parameters =
        {kOrdersToPrint,
         {"language", "string",
          "The language of the notices on the screen. The shop's default language replaces one "
          "without texts."}},
    .responses = {{.status = 200, .description = "A printable page.", .media = {"text/html"}}},
    .problems = {"no_such_order"},
};

api::Result show_packing_page(const CurrentShop& current_shop,
                              decltype(&documents::pick_list_html) render, api::Call& call) {
  const base::Deadline deadline = call.deadline();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_ids, orders_to_print(call, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(auto packing,
                             documents::read_packing(call.pool(), order_ids, deadline));
  if (packing.records.size() + packing.damaged_ids.size() < order_ids.size()) {
    return api::problem("no_such_order", "",
                        {{"query:orders", "unknown", "One of these orders does not exist."}});
  }
  return document_response(
      render(current_shop(), std::move(packing), call.parameter("language").value_or("")));
}

constexpr api::Route kGetAdminReceipt{
    .method = "GET",
    .path = "/admin/v1/orders/{id}/receipt",
    .id = "getAdminReceipt",
    .summary = "Get the receipt of an order",
    .description = "Returns a printable page if `Accept` names `text/html`, and JSON otherwise.",
    .scope = operators::kRead,
    .audit = "order.read",
    .parameters = {{"id", "OrderId"},
                   {"language", "string",
                    "The language of the page; by default the buyer's. The shop's default language "
                    "replaces one without texts."}},
    .responses = {{.status = 200,
                   .description = "The receipt.",
                   .schema = "Receipt",
                   .media = {"application/json", "text/html"}}},
    .problems = {"no_such_order", "order_not_completed"},
};

api::Result show_admin_receipt(const CurrentShop& current_shop, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto record, read_completed_record(call, order_id));
  return receipt_response(current_shop(), call.request(), record);
}

constexpr api::Route kExportSales{
    .method = "GET",
    .path = "/admin/v1/sales/export",
    .id = "exportSales",
    .summary = "Export sales and refunds as CSV",
    .description =
        "Returns one row per sale or refund and tax rate, without personal data. A sale is dated "
        "by its payment and a refund by its creation, in the shop's time zone. "
        "docs/fulfilment.md describes the columns.",
    .scope = operators::kRead,
    .audit = "sales.export",
    .parameters =
        {{.name = "from", .schema = kDateSchema, .description = "The first day.", .required = true},
         {.name = "to", .schema = kDateSchema, .description = "The last day.", .required = true}},
    .responses = {{.status = 200,
                   .description = "All sales and refunds of the period.",
                   .headers = {"Content-Disposition"},
                   .media = {"text/csv"}},
                  {409, "The period has more than 100,000 rows."}},
    .problems = {"action_refused"},
};

api::Result send_sales_export(const CurrentShop& current_shop, api::Call& call) {
  const std::string time_zone = current_shop().settings->time_zone;
  const http::Request& request = call.request();
  std::vector<http::ProblemError> errors;
  const auto range = order_routes::parse_date_range(request, time_zone, errors);
  for (const std::string name : {"from", "to"})
    if (!request.query_value(name)) errors.push_back({"query:" + name, "required", "Required."});
  if (!errors.empty()) return api::problem("invalid_parameter", "", errors);
  auto file = documents::export_sales(call.pool(), range.from_ms.value(), range.until_ms.value(),
                                      time_zone, call.deadline_after(kSalesExportTimeoutMs));
  if (absl::IsOutOfRange(file.status())) {
    return api::problem("action_refused",
                        base::str(file.status().message()) + " Export shorter periods.");
  }
  BOOKSTORE_RETURN_IF_ERROR(file.status());
  http::Response response = http::text_response(200, *std::move(file), "text/csv; charset=utf-8");
  response.headers.set("Content-Disposition", "attachment; filename=\"sales-" +
                                                  request.query_value("from").value() + "-to-" +
                                                  request.query_value("to").value() + ".csv\"");
  return response;
}

// Returns the CSP source of the first style element. It is that of page.html, which precedes the
// orders' data.
std::string page_style_source(std::string_view html) {
  const size_t tag_end = html.find('>', html.find("<style"));
  if (tag_end == std::string_view::npos) return "'none'";
  html.remove_prefix(tag_end + 1);
  return "'sha256-" + absl::Base64Escape(crypto::sha256(html.substr(0, html.find("</style>")))) +
         "'";
}

}  // namespace

http::Response document_response(std::string html) {
  const std::string style_source = page_style_source(html);
  http::Response response = http::text_response(200, std::move(html), "text/html; charset=utf-8");
  // The owner's templates may have one style element and an embedded logo, but load nothing.
  response.headers.set("Content-Security-Policy",
                       "default-src 'none'; style-src " + style_source +
                           "; img-src data:; "
                           "form-action 'none'; base-uri 'none'; frame-ancestors 'none'");
  return response;
}

http::Response receipt_response(const documents::Shop& shop, const http::Request& request,
                                const fulfilment::Record& record) {
  const bool html = request.header("Accept").find("text/html") != std::string_view::npos;
  if (!html) return http::json_response(200, documents::receipt_json(shop, record));
  return document_response(
      documents::receipt_html(shop, record, request.query_value("language").value_or("")));
}

void add_packing_routes(api::Routes& routes, const CurrentShop& current_shop) {
  routes.add(kGetTasks, show_tasks);
  routes.add(kListOrdersToPack, show_orders_to_pack);
  routes.add(kGetPickList, show_packing_page, current_shop, &documents::pick_list_html);
  routes.add(kGetPackingSlips, show_packing_page, current_shop, &documents::packing_slips_html);
  routes.add(kGetAdminReceipt, show_admin_receipt, current_shop);
  routes.add(kExportSales, send_sales_export, current_shop);
}

}  // namespace bookstore::fulfilment_routes
