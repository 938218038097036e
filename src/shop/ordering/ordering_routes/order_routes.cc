#include "orchestrator/admin_api/order_routes.h"

#include <functional>
#include <utility>

#include "base/status.h"
#include "base/text/clean_text.h"
#include "checkout/api/response.h"
#include "checkout/submission/review.h"
#include "contracts/methods.h"
#include "executor_client/cluster_report.h"
#include "fulfilment/record.h"
#include "json/json.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/admin_api/fraud/fraud_routes.h"
#include "orchestrator/admin_api/order_json.h"
#include "orchestrator/admin_api/packing/date_range.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/orders_api/pagination.h"
#include "telemetry/log.h"

namespace bookstore::orchestrator {
namespace {

using ExchangePtr = std::shared_ptr<http::Exchange>;
using checkout::ReviewResult;
using contracts::executor::AdminReply;

constexpr size_t kQueryBytesMin = 2, kQueryBytesMax = 200;
constexpr size_t kFindingCharactersMax = 40;
constexpr base::DurationMs kResolvePaymentTimeoutMs = 5'000;  // Up to four provider calls.

base::Deadline admin_deadline(const RouteContext& context) {
  return context.deadline_after(RouteContext::kAdminTimeoutMs);
}

// --- Queries ---

// Responds with the order's database row, its state in the executor and `warning`, unless that is
// empty. Blocks.
void respond_with_admin_order(const RouteContext& context, const ExchangePtr& exchange,
                              const ids::OrderId& order_id, std::string_view warning) {
  const auto view = orders::read_operator_view(context.pool, order_id, admin_deadline(context));
  if (absl::IsNotFound(view.status())) return respond_error(*exchange, "no_such_order");
  if (!view.ok()) return respond_database_error(*exchange, view.status());
  json::Object order = operator_json(
      *view,
      context.executor.describe_order(order_id.value, {.deadline = admin_deadline(context)}));
  if (!warning.empty()) order["warning"] = warning;
  http::Response response = http::json_response(200, order);
  response.headers.set("ETag", checkout::order_etag(view->order.revision));
  exchange->respond(std::move(response));
}

void show_admin_order(const RouteContext& context, const ExchangePtr& exchange,
                      const ids::OrderId& order_id) {
  respond_with_admin_order(context, exchange, order_id, "");
}

std::string read_fulfilment_filter(const http::Request& request,
                                   std::vector<http::ProblemError>& errors) {
  using enum fulfilment::Status;
  const auto text = request.query_value("fulfilment");
  if (!text) return "";
  for (const auto status : {kUnshipped, kPartlyShipped, kShipped, kCanceled})
    if (*text == fulfilment::to_text(status)) return *text;
  errors.push_back(
      {"query:fulfilment", "unknown", "Must be unshipped, partly_shipped, shipped or canceled."});
  return "";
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
  if (const auto search_text = request.query_value("q")) {
    query.search = base::clean_text(*search_text);
    if (query.search.size() < kQueryBytesMin || query.search.size() > kQueryBytesMax) {
      errors.push_back({"query:q", "out_of_range", "Must be 2 to 200 bytes long."});
    }
  }
  query.fulfilment = read_fulfilment_filter(request, errors);
  const DateRange placed = parse_date_range(request, errors);
  query.from_ms = placed.from_ms;
  query.until_ms = placed.until_ms;
  parse_pagination(request, query.after, query.limit, errors);
  if (errors.empty()) return query;
  respond_error(exchange, "invalid_parameter", "", std::move(errors));
  return std::nullopt;
}

void show_order_list(const RouteContext& context, const ExchangePtr& exchange) {
  auto query = read_query(*exchange);
  if (!query) return;
  const size_t page_size = query->limit++;
  auto list = orders::list_orders(context.pool, *query, admin_deadline(context));
  if (!list.ok()) return respond_database_error(*exchange, list.status());
  const bool search_continues = list->orders.size() <= page_size && !list->searched_until.empty();
  json::Object page = order_page(std::move(list->orders), page_size, listed_json);
  if (search_continues) page["next_cursor"] = list->searched_until;
  exchange->respond(http::json_response(200, page));
}

// Queries every member, so that an unresponsive one does not hide the status of the others.
void show_cluster(const RouteContext& context, const ExchangePtr& exchange) {
  const auto members = context.executor.status({.deadline = admin_deadline(context)});
  exchange->respond(
      http::json_response(200, executor_client::to_json(executor_client::report_cluster(members))));
}

// --- Actions ---

void log_action(std::string_view action, const ids::OrderId& order_id,
                const ActionRequest& action_request, std::string_view outcome) {
  telemetry::log(telemetry::Level::kInfo, "operator_action",
                 {{"action", std::string(action)},
                  {"order_id", order_id.value},
                  {"by", action_request.by},
                  {"reason", action_request.reason},
                  {"outcome", std::string(outcome)}});
}

// A decline has many causes other than fraud, so only an explicit finding labels the order.
enum class Finding { kGenuine, kFraud, kNone };

// Labels an order whose decision is stored. Orders are often in review because fraud detection is
// unavailable, so a failure results only in a warning. Blocks.
void finish_review(const RouteContext& context, const ExchangePtr& exchange,
                   const ids::OrderId& order_id, const std::string& by, Finding finding) {
  if (finding == Finding::kNone) return show_admin_order(context, exchange, order_id);
  const absl::Status labelled =
      record_review_label(context, *exchange, order_id, finding == Finding::kFraud, by);
  if (labelled.ok()) return show_admin_order(context, exchange, order_id);
  log_action("label", order_id, {.reason = base::describe(labelled), .by = by}, "not_done");
  const std::string warning =
      absl::IsFailedPrecondition(labelled)
          ? "The decision is stored, but its label is not. " + base::str(labelled.message())
          : "The decision is stored, but fraud detection did not confirm the order's label. Record "
            "the label later.";
  respond_with_admin_order(context, exchange, order_id, warning);
}

void respond_to_review(const RouteContext& context, const ExchangePtr& exchange,
                       const ids::OrderId& order_id, const std::string& by, Finding finding,
                       const absl::StatusOr<ReviewResult>& verdict) {
  if (absl::IsResourceExhausted(verdict.status())) return respond_error(*exchange, "overloaded");
  if (!verdict.ok())
    return respond_error(*exchange, "outcome_unknown", "Check the order's state before retrying.");
  switch (*verdict) {
    case ReviewResult::kDecided:
      run_on_database_thread(context, exchange, [&context, exchange, order_id, by, finding] {
        finish_review(context, exchange, order_id, by, finding);
      });
      return;
    case ReviewResult::kNoSuchOrder:
      return respond_error(*exchange, "no_such_order");
    case ReviewResult::kNotInReview:
      return respond_error(*exchange, "not_in_review");
    case ReviewResult::kStale:
      return respond_error(*exchange, "revision_mismatch");
  }
}

void review(const RouteContext& context, const ExchangePtr& exchange, const ids::OrderId& order_id,
            const ActionRequest& action_request, Finding finding) {
  const bool approve = finding == Finding::kGenuine;
  // The note may describe the customer, so it is stored only in the order, where it can be erased.
  ActionRequest logged = action_request;
  logged.reason = action_request.reason.empty() ? "no note" : "note in the order";
  context.runner.review({.order_id = order_id,
                         .decision = approve ? checkout::ReviewRequest::Decision::kApprove
                                             : checkout::ReviewRequest::Decision::kDecline,
                         .revision = action_request.revision,
                         .by = action_request.by,
                         .note = action_request.reason,
                         .traceparent = exchange->request().traceparent},
                        [&context, exchange, order_id, logged, approve, finding](auto verdict) {
                          const bool decided = verdict.ok() && *verdict == ReviewResult::kDecided;
                          log_action(approve ? "approve" : "decline", order_id, logged,
                                     decided ? "done" : "not_done");
                          respond_to_review(context, exchange, order_id, logged.by, finding,
                                            verdict);
                        });
}

void respond_to_command(const RouteContext& context, const ExchangePtr& exchange,
                        const ids::OrderId& order_id, const absl::StatusOr<AdminReply>& result) {
  if (absl::IsUnavailable(result.status()))
    return respond_error(*exchange, "no_leader",
                         "The executor cluster has no leader. Retry after one is elected.");
  if (absl::IsFailedPrecondition(result.status()))
    return respond_error(*exchange, "checkout_closed", std::string(result.status().message()));
  if (!result.ok())
    return respond_error(*exchange, "outcome_unknown", "Check the order's state before retrying.");
  if (result->outcome() == contracts::executor::ADMIN_OUTCOME_DONE)
    return show_admin_order(context, exchange, order_id);
  if (result->outcome() == contracts::executor::ADMIN_OUTCOME_REJECTED)
    return respond_error(*exchange, "action_refused", result->rejection(),
                         {{"", result->rejection_code(), result->rejection()}});
  respond_error(*exchange, "action_refused", "The executor does not have this order.",
                {{"", "unknown_order", "Use approve or decline for an order in review."}});
}

using ExecutorCommand = decltype(&executor_client::Client::retry_order);

// Sends a retry or abort command to the executor. Responds with 404 without calling the executor if
// the order does not exist. Blocks.
void run_executor_command(const RouteContext& context, const ExchangePtr& exchange,
                          const ids::OrderId& order_id, const ActionRequest& action_request,
                          std::string_view action, ExecutorCommand method) {
  if (!require_order(context, *exchange, order_id)) return;
  const auto result = (context.executor.*method)(
      order_id.value,
      {.deadline = admin_deadline(context), .traceparent = exchange->request().traceparent});
  const bool done = result.ok() && result->outcome() == contracts::executor::ADMIN_OUTCOME_DONE;
  log_action(action, order_id, action_request,
             done ? "done" : (result.ok() ? result->rejection_code() : "not_done"));
  respond_to_command(context, exchange, order_id, result);
}

// --- Routes ---

using ActionHandler =
    std::function<void(const ExchangePtr&, const ids::OrderId&, const ActionRequest&)>;

http::Handler with_action(ActionHandler handler) {
  return with_order_id(
      [handler = std::move(handler)](const ExchangePtr& exchange, const ids::OrderId& order_id) {
        if (const auto action_request = parse_action_request(*exchange))
          handler(exchange, order_id, *action_request);
      });
}

void approve_order(const RouteContext& context, const ExchangePtr& exchange,
                   const ids::OrderId& order_id, const ActionRequest& action_request) {
  review(context, exchange, order_id, action_request, Finding::kGenuine);
}

void decline_order(const RouteContext& context, const ExchangePtr& exchange,
                   const ids::OrderId& order_id) {
  std::string label;
  const auto action_request = parse_action_request(*exchange, [&](checkout::FieldReader& reader) {
    label = reader.optional_code("label", kFindingCharactersMax);
    if (!label.empty() && label != "fraud")
      reader.reject("label", "unknown", "Must be fraud, or be omitted.");
  });
  if (!action_request) return;
  review(context, exchange, order_id, *action_request,
         label.empty() ? Finding::kNone : Finding::kFraud);
}

void retry_order(const RouteContext& context, const ExchangePtr& exchange,
                 const ids::OrderId& order_id, const ActionRequest& action_request) {
  run_executor_command(context, exchange, order_id, action_request, "retry",
                       &executor_client::Client::retry_order);
}

void abort_order(const RouteContext& context, const ExchangePtr& exchange,
                 const ids::OrderId& order_id, const ActionRequest& action_request) {
  if (action_request.reason.empty()) {
    return respond_error(*exchange, "validation_failed", "",
                         {{"/reason", "required", "A reason is required to abort an order."}});
  }
  // The executor does not have an order that awaits its payment.
  const auto rejected = context.runner.cancel_payment(order_id, admin_deadline(context));
  if (!rejected.ok()) return respond_database_error(*exchange, rejected.status());
  if (*rejected) {
    log_action("abort", order_id, action_request, "done");
    return show_admin_order(context, exchange, order_id);
  }
  run_executor_command(context, exchange, order_id, action_request, "abort",
                       &executor_client::Client::abort_order);
}

// Resolves the payment, and then resumes the order if it needs attention. Blocks.
void resolve_order(const RouteContext& context, const ExchangePtr& exchange,
                   const ids::OrderId& order_id, const ActionRequest& action_request) {
  if (!require_order(context, *exchange, order_id)) return;
  const std::string& traceparent = exchange->request().traceparent;
  contracts::payment::ResolvePaymentRequest request;
  request.set_order_id(order_id.value);
  const auto reply =
      context.payment.call_and_wait(contracts::payment::kResolvePayment, request,
                                    {.deadline = context.deadline_after(kResolvePaymentTimeoutMs),
                                     .traceparent = traceparent,
                                     .long_poll = true});
  const std::string rejection = reply.ok() ? reply->rejection_code() : "not_done";
  log_action("resolve", order_id, action_request, rejection.empty() ? "done" : rejection);
  if (!reply.ok()) {
    return respond_error(*exchange, "outcome_unknown",
                         "Payment did not confirm the resolution. It is safe to repeat.");
  }
  if (!rejection.empty()) {
    return respond_error(*exchange, "action_refused", reply->rejection(),
                         {{"", rejection, reply->rejection()}});
  }
  const auto resumed = context.executor.retry_order(
      order_id.value, {.deadline = admin_deadline(context), .traceparent = traceparent});
  // The executor rejects the retry of an order that is executing or has ended, which needs none.
  respond_with_admin_order(
      context, exchange, order_id,
      resumed.ok() ? ""
                   : "The payment is resolved, but the executor did not respond. Retry the order "
                     "if it still needs attention.");
}

}  // namespace

void add_admin_order_routes(AdminRouter& router, const RouteContext& context,
                            StatusStream& status_stream) {
  router.add_blocking("GET", "/admin/v1/orders",
                      std::bind_front(show_order_list, std::cref(context)));
  router.add_blocking("GET", "/admin/v1/orders/{id}",
                      with_order_id(std::bind_front(show_admin_order, std::cref(context))));
  router.add_blocking("GET", "/admin/v1/cluster",
                      std::bind_front(show_cluster, std::cref(context)));
  router.add("GET", "/admin/v1/events",
             [&status_stream](const ExchangePtr& exchange) { status_stream.stream(exchange); },
             {"text/event-stream"});
  router.add("POST", "/admin/v1/orders/{id}/approve",
             with_action(std::bind_front(approve_order, std::cref(context))));
  router.add("POST", "/admin/v1/orders/{id}/decline",
             with_order_id(std::bind_front(decline_order, std::cref(context))));
  router.add_blocking("POST", "/admin/v1/orders/{id}/retry",
                      with_action(std::bind_front(retry_order, std::cref(context))));
  router.add_blocking("POST", "/admin/v1/orders/{id}/resolve",
                      with_action(std::bind_front(resolve_order, std::cref(context))));
  router.add_blocking("POST", "/admin/v1/orders/{id}/abort",
                      with_action(std::bind_front(abort_order, std::cref(context))));
}

}  // namespace bookstore::orchestrator
