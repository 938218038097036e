#include "orchestrator/admin_api/order_routes.h"

#include <functional>
#include <utility>

#include "base/text/clean_text.h"
#include "checkout/api/response.h"
#include "checkout/submission/review.h"
#include "executor_client/cluster_report.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/order_json.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/pagination.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using checkout::ReviewVerdict;
using executor_client::AdminResult;

constexpr size_t kAboutMin = 2, kAboutMax = 200;

base::Deadline soon(const Shop& shop) {
  return shop.within(Shop::kOperatorMs);
}

// --- Queries ---

void answer_order(const ExchangePtr& exchange, const orders::OperatorView& view,
                  const Described& described) {
  http::Response response = http::json_response(200, operator_json(view, described));
  response.headers.set("ETag", checkout::order_etag(view.order.revision));
  exchange->respond(std::move(response));
}

// Responds with the order's database row and its state in the executor. Blocks.
void show_admin_order(const Shop& shop, const ExchangePtr& exchange,
                      const base::OrderId& order_id) {
  const auto view = orders::read_operator_view(shop.pool, order_id, soon(shop));
  if (absl::IsNotFound(view.status())) return refuse(*exchange, "no_such_order");
  if (!view.ok()) return refuse_read(*exchange, view.status());
  answer_order(exchange, *view,
               shop.executor.describe_order(order_id.value, {.deadline = soon(shop)}));
}

// Parses the query parameters. If one is invalid, responds with 400 and returns nullopt.
std::optional<orders::ListQuery> read_query(http::Exchange& exchange) {
  const http::Request& request = exchange.request();
  orders::ListQuery query;
  std::vector<http::ProblemError> errors;
  if (const auto state = request.query_value("state")) {
    query.state = orders::state_from_text(*state);
    if (!query.state)
      errors.push_back(
          {"query:state", "unknown",
           "Must be a state such as in_review, needs_attention, accepted, completed or failed."});
  }
  if (const auto about = request.query_value("q")) {
    query.about = base::clean_text(*about);
    if (query.about.size() < kAboutMin || query.about.size() > kAboutMax) {
      errors.push_back({"query:q", "out_of_range", "Must be 2 to 200 bytes long."});
    }
  }
  read_place(request, query.after, query.limit, errors);
  if (errors.empty()) return query;
  refuse(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

void show_order_list(const Shop& shop, const ExchangePtr& exchange) {
  auto query = read_query(*exchange);
  if (!query) return;
  const size_t page = query->limit++;
  auto orders = orders::list_orders(shop.pool, *query, soon(shop));
  if (!orders.ok()) return refuse_read(*exchange, orders.status());
  exchange->respond(http::json_response(200, order_page(*std::move(orders), page, listed_json)));
}

// Queries every member, so that an unresponsive one does not hide the status of the others.
void show_cluster(const Shop& shop, const ExchangePtr& exchange) {
  const auto members = shop.executor.status({.deadline = soon(shop)});
  exchange->respond(
      http::json_response(200, executor_client::to_json(executor_client::report_group(members))));
}

// --- Actions ---

void log_action(std::string_view action, const base::OrderId& order_id, const Said& said,
                std::string_view outcome) {
  telemetry::log(telemetry::Level::kInfo, "operator_action",
                 {{"action", std::string(action)},
                  {"order_id", order_id.value},
                  {"by", said.by},
                  {"reason", said.reason},
                  {"outcome", std::string(outcome)}});
}

void answer_review(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
                   const absl::StatusOr<ReviewVerdict>& verdict) {
  if (absl::IsResourceExhausted(verdict.status())) return refuse(*exchange, "overloaded");
  if (!verdict.ok()) return refuse(*exchange, "outcome_unknown", "Check the order's state before retrying.");
  switch (*verdict) {
    case ReviewVerdict::kDecided:
      on_database(shop, exchange,
                  [&shop, exchange, order_id] { show_admin_order(shop, exchange, order_id); });
      return;
    case ReviewVerdict::kNoSuchOrder:
      return refuse(*exchange, "no_such_order");
    case ReviewVerdict::kNotInReview:
      return refuse(*exchange, "not_in_review");
    case ReviewVerdict::kStale:
      return refuse(*exchange, "revision_mismatch");
  }
}

void review(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
            const Said& said, bool approve) {
  shop.runner.review({.order_id = order_id,
                      .decision = approve ? checkout::ReviewCall::Decision::kApprove
                                          : checkout::ReviewCall::Decision::kDecline,
                      .revision = said.revision,
                      .by = said.by,
                      .note = said.reason},
                     [&shop, exchange, order_id, said, approve](auto verdict) {
                       const bool decided = verdict.ok() && *verdict == ReviewVerdict::kDecided;
                       log_action(approve ? "approve" : "decline", order_id, said,
                                  decided ? "done" : "not_done");
                       answer_review(shop, exchange, order_id, verdict);
                     });
}

void answer_executor(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
                     const absl::StatusOr<AdminResult>& result) {
  if (absl::IsUnavailable(result.status()))
    return refuse(*exchange, "no_leader",
                  "The executor cluster has no leader. Retry after one is elected.");
  if (!result.ok()) return refuse(*exchange, "outcome_unknown", "Check the order's state before retrying.");
  switch (result->kind) {
    case AdminResult::Kind::kDone:
      return show_admin_order(shop, exchange, order_id);
    case AdminResult::Kind::kRefused:
      return refuse(*exchange, "action_refused", result->sentence,
                    {{"", result->code, result->sentence}});
    case AdminResult::Kind::kUnknownOrder:
      return refuse(*exchange, "action_refused", "The executor does not have this order.",
                    {{"", "unknown_order", "Use approve or decline for an order in review."}});
  }
}

using ExecutorCommand = decltype(&executor_client::Client::retry_order);

// Sends a retry or abort command to the executor. Responds with 404 without calling the executor if
// the order does not exist. Blocks.
void command(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
             const Said& said, std::string_view action, ExecutorCommand ask) {
  const auto order = shop.orders.read(order_id, soon(shop));
  if (absl::IsNotFound(order.status())) return refuse(*exchange, "no_such_order");
  if (!order.ok()) return refuse_read(*exchange, order.status());
  const auto result = (shop.executor.*ask)(
      order_id.value, {.deadline = soon(shop), .traceparent = exchange->request().traceparent});
  const bool done = result.ok() && result->kind == AdminResult::Kind::kDone;
  log_action(action, order_id, said, done ? "done" : (result.ok() ? result->code : "not_done"));
  answer_executor(shop, exchange, order_id, result);
}

// --- Routes ---

using OrderHandler = std::function<void(const ExchangePtr&, const base::OrderId&)>;

http::Handler with_order_id(OrderHandler handler) {
  return [handler = std::move(handler)](const ExchangePtr& exchange) {
    const auto order_id = base::parse_order_id(exchange->request().path_param("id"));
    if (!order_id) return refuse(*exchange, "no_such_order");
    handler(exchange, *order_id);
  };
}

using ActionHandler = std::function<void(const ExchangePtr&, const base::OrderId&, const Said&)>;

http::Handler with_action(ActionHandler handler) {
  return with_order_id(
      [handler = std::move(handler)](const ExchangePtr& exchange, const base::OrderId& order_id) {
        if (const auto said = read_said(*exchange)) handler(exchange, order_id, *said);
      });
}

http::Handler review_handler(const Shop& shop, bool approve) {
  return with_action(
      [&shop, approve](const ExchangePtr& exchange, const base::OrderId& order_id,
                       const Said& said) { review(shop, exchange, order_id, said, approve); });
}

void retry_order(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
                 const Said& said) {
  command(shop, exchange, order_id, said, "retry", &executor_client::Client::retry_order);
}

void abort_order(const Shop& shop, const ExchangePtr& exchange, const base::OrderId& order_id,
                 const Said& said) {
  if (said.reason.empty()) {
    return refuse(*exchange, "validation_failed", "",
                  {{"/reason", "required", "A reason is required to abort an order."}});
  }
  command(shop, exchange, order_id, said, "abort", &executor_client::Client::abort_order);
}

}  // namespace

void add_admin_routes(AdminRouter& router, const Shop& shop, PlatformWatch& overview) {
  router.add_blocking("GET", "/admin/v1/orders", std::bind_front(show_order_list, std::cref(shop)));
  router.add_blocking("GET", "/admin/v1/orders/{id}",
                      with_order_id(std::bind_front(show_admin_order, std::cref(shop))));
  router.add_blocking("GET", "/admin/v1/cluster", std::bind_front(show_cluster, std::cref(shop)));
  router.add("GET", "/admin/v1/events",
             [&overview](const ExchangePtr& exchange) { overview.stream(exchange); },
             {"text/event-stream"});
  router.add("POST", "/admin/v1/orders/{id}/approve", review_handler(shop, /*approve=*/true));
  router.add("POST", "/admin/v1/orders/{id}/decline", review_handler(shop, /*approve=*/false));
  router.add_blocking("POST", "/admin/v1/orders/{id}/retry",
                      with_action(std::bind_front(retry_order, std::cref(shop))));
  router.add_blocking("POST", "/admin/v1/orders/{id}/abort",
                      with_action(std::bind_front(abort_order, std::cref(shop))));
}

}  // namespace bookstore::orchestrator
