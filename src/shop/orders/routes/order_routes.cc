#include <functional>
#include <utility>

#include "base/status.h"
#include "base/text/clean_text.h"
#include "checkout/api/response.h"
#include "checkout/submission/review.h"
#include "contracts/methods.h"
#include "fulfilment/record.h"
#include "orders/routes/fraud_labels.h"
#include "orders/routes/order_json.h"
#include "orders/routes/order_request.h"
#include "orders/routes/routes.h"
#include "telemetry/log.h"

namespace bookstore::order_routes {
namespace {

using checkout::ReviewResult;
using contracts::executor::AdminReply;

constexpr size_t kQueryBytesMin = 2, kQueryBytesMax = 200;
constexpr size_t kFindingCharactersMax = 40;
constexpr base::DurationMs kResolvePaymentTimeoutMs = 5'000;  // Up to four provider calls.

// --- Queries ---

// Returns the order's database row, its state in the executor and `warning`, unless that is empty.
// Blocks.
api::Result order_response(const Services& services, const api::Call& call,
                           const ids::OrderId& order_id, std::string_view warning = "") {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto view, or_no_such_order(orders::read_operator_view(
                                                  call.pool(), order_id, call.deadline())));
  json::Object order = operator_json(
      view, services.executor.describe_order(order_id.value, {.deadline = call.deadline()}));
  if (!warning.empty()) order["warning"] = warning;
  http::Response response = http::json_response(200, order);
  response.headers.set("ETag", checkout::order_etag(view.order.revision));
  return response;
}

constexpr api::Route kGetAdminOrder{
    .method = "GET",
    .path = "/admin/v1/orders/{id}",
    .id = "getAdminOrder",
    .summary = "Get an order with operator details",
    .description =
        "Returns the public order with an additional `operator` object: the customer, the attempt "
        "and lease, the fraud verdict and its reasons, the review, the executor's view of the "
        "order, and the actions that are currently available. Pass the `ETag` as `If-Match` when "
        "you approve or decline the order.",
    .scope = operators::kRead,
    .audit = "order.read",
    .parameters = {{"id", "OrderId"}},
    .responses = {{200, "The order.", "OperatorOrder", {"ETag"}}},
    .problems = {"no_such_order"},
};

api::Result show_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  return order_response(services, call, order_id);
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

absl::StatusOr<orders::ListQuery> read_list_query(const api::Call& call,
                                                  const std::string& time_zone) {
  const http::Request& request = call.request();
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
    // An e-mail address is cleaned as it was at the checkout.
    const std::string code = base::clean_code(*search_text);
    query.search = code.find('@') != std::string::npos ? code : base::clean_text(*search_text);
    if (query.search.size() < kQueryBytesMin || query.search.size() > kQueryBytesMax) {
      errors.push_back({"query:q", "out_of_range", "Must be 2 to 200 bytes long."});
    }
  }
  query.fulfilment = read_fulfilment_filter(request, errors);
  const DateRange placed = parse_date_range(request, time_zone, errors);
  query.from_ms = placed.from_ms;
  query.until_ms = placed.until_ms;
  parse_pagination(call, query.after, query.limit, errors);
  if (errors.empty()) return query;
  return api::problem("invalid_parameter", "", errors);
}

constexpr api::Route kListOrders{
    .method = "GET",
    .path = "/admin/v1/orders",
    .id = "listOrders",
    .summary = "List orders",
    .description =
        "Returns a page of orders. If `state` is a non-final state, the order that has waited "
        "longest comes first. Otherwise the newest order comes first.",
    .scope = operators::kRead,
    .audit = "order.list",
    .parameters =
        {{"state", "OrderStatus", "Returns only orders in this state."},
         {"fulfilment", R"({"type": "string", "enum": ["unshipped", "partly_shipped",
         "shipped", "canceled"]})",
          "Returns only completed orders with this fulfilment status."},
         {"from", kDateSchema,
          "Returns only orders placed on or after this day, in the shop's time zone."},
         {"to", kDateSchema,
          "Returns only orders placed on or before this day, in the shop's time zone."},
         {"q", R"({"type": "string", "minLength": 2, "maxLength": 200})",
          "Searches by the buyer's or recipient's name or postal code, the full e-mail address, "
          "a tracking number, or the order id or its suffix. Results are sorted newest first. "
          "Except for an address or a full id, a search "
          "reads at most 10,000 orders per request, and for about one "
          "second, so a page with a `next_cursor` may be short or empty."},
         api::page_limit(100, 50),
         api::kCursor},
    .responses = {{200, "A page of results.", "OrderList"}},
};

absl::StatusOr<json::Object> show_order_list(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(orders::ListQuery query,
                             read_list_query(call, services.settings.current()->time_zone));
  const size_t page_size = query.limit++;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto list,
                             orders::list_orders(call.pool(), query, call.deadline()));
  const auto cursor_of = [](const auto& order) { return order.id.value; };
  json::Object page = api::page(list.orders, page_size, cursor_of, listed_json);
  const bool search_continues = list.orders.size() <= page_size && !list.searched_until.empty();
  if (search_continues) page["next_cursor"] = list.searched_until;
  return page;
}

// --- Reviews ---

constexpr api::Response kActionSucceeded{
    200, "The action succeeded. Returns the current order.", "OperatorOrder", {"ETag"}};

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
api::Result finish_review(const Services& services, const ids::OrderId& order_id,
                          const std::string& by, Finding finding, api::Call& call) {
  if (finding == Finding::kNone) return order_response(services, call, order_id);
  const absl::Status labelled =
      record_review_label(services.fraud, call, order_id, finding == Finding::kFraud, by);
  if (labelled.ok()) return order_response(services, call, order_id);
  log_action("label", order_id, {.reason = base::describe(labelled), .by = by}, "not_done");
  const std::string warning =
      absl::IsFailedPrecondition(labelled)
          ? "The decision is stored, but its label is not. " + base::str(labelled.message())
          : "The decision is stored, but fraud detection did not confirm the order's label. Record "
            "the label later.";
  return order_response(services, call, order_id, warning);
}

// Returns OK if the decision is stored.
absl::Status review_status(const absl::StatusOr<ReviewResult>& verdict) {
  if (absl::IsResourceExhausted(verdict.status())) return api::problem("overloaded");
  if (!verdict.ok())
    return api::problem("outcome_unknown", "Check the order's state before retrying.");
  switch (*verdict) {
    case ReviewResult::kDecided:
      break;
    case ReviewResult::kNoSuchOrder:
      return api::problem("no_such_order");
    case ReviewResult::kNotInReview:
      return api::problem("not_in_review");
    case ReviewResult::kStale:
      return api::problem("revision_mismatch");
  }
  return absl::OkStatus();
}

api::Deferred review_order(const Services& services, const ids::OrderId& order_id,
                           const ActionRequest& action_request, Finding finding, api::Call& call) {
  const bool approve = finding == Finding::kGenuine;
  // The note may describe the customer, so it is stored only in the order, where it can be erased.
  ActionRequest logged = action_request;
  logged.reason = action_request.reason.empty() ? "no note" : "note in the order";
  const auto done = [=, pending = call.shared_from_this()](const auto& verdict) {
    const absl::Status decided = review_status(verdict);
    log_action(approve ? "approve" : "decline", order_id, logged,
               decided.ok() ? "done" : "not_done");
    if (!decided.ok()) return pending->reply(decided);
    pending->dispatch(std::bind_front(finish_review, services, order_id, logged.by, finding));
  };
  services.runner.review({.order_id = order_id,
                          .decision = approve ? checkout::ReviewRequest::Decision::kApprove
                                              : checkout::ReviewRequest::Decision::kDecline,
                          .revision = action_request.revision,
                          .by = action_request.by,
                          .note = action_request.reason,
                          .traceparent = call.request().traceparent},
                         done);
  return {};
}

constexpr api::Route kApproveOrder{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/approve",
    .id = "approveOrder",
    .summary = "Approve an order in review",
    .description =
        "Approves an order in review and submits it for execution. It is then executed exactly "
        "once, even if a server fails. The request returns when the submission finishes or times "
        "out. After a timeout, the order may still be `submitting`. The order is labelled as "
        "genuine, unless it has a fraud label from a chargeback or refund.",
    .scope = operators::kOrders,
    .audit = "order.approve",
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"},
                   {"If-Match", "string",
                    "The `ETag` of the revision that was reviewed. The request fails with 412 if "
                    "the order has changed since."}},
    .body = {.schema = "OperatorAction", .required = false},
    .responses = {kActionSucceeded,
                  {409, "The order was already decided, or was never in review."},
                  {412, "`If-Match` does not match the current revision."}},
    .problems = {"no_such_order", "not_in_review", "revision_mismatch", "outcome_unknown"},
};

api::DeferredResult approve_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto action_request, read_action(call));
  return review_order(services, order_id, action_request, Finding::kGenuine, call);
}

constexpr api::Route kDeclineOrder{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/decline",
    .id = "declineOrder",
    .summary = "Decline an order in review",
    .description = "Rejects an order in review. The card is never charged.",
    .scope = operators::kOrders,
    .audit = "order.decline",
    .starts_on_http_thread = true,
    .parameters = kApproveOrder.parameters,
    .body = {.schema = "OperatorDecline", .required = false},
    .responses = kApproveOrder.responses,
    .problems = kApproveOrder.problems,
};

api::DeferredResult decline_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  std::string label;
  const auto read_label = [&](checkout::FieldReader& reader) {
    label = reader.optional_code("label", kFindingCharactersMax);
    if (!label.empty() && label != "fraud")
      reader.reject("label", "unknown", "Must be fraud, or be omitted.");
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const auto action_request, read_action(call, read_label));
  return review_order(services, order_id, action_request,
                      label.empty() ? Finding::kNone : Finding::kFraud, call);
}

// --- Commands to the executor and to payment ---

// Returns OK if the executor has applied the command.
absl::Status command_status(const absl::StatusOr<AdminReply>& result) {
  if (absl::IsUnavailable(result.status()))
    return api::problem("no_leader",
                        "The executor cluster has no leader. Retry after one is elected.");
  if (absl::IsFailedPrecondition(result.status()))
    return api::problem("checkout_closed", std::string(result.status().message()));
  if (!result.ok())
    return api::problem("outcome_unknown", "Check the order's state before retrying.");
  if (result->outcome() == contracts::executor::ADMIN_OUTCOME_DONE) return absl::OkStatus();
  if (result->outcome() == contracts::executor::ADMIN_OUTCOME_REJECTED)
    return api::problem("action_refused", result->rejection(),
                        {{"", result->rejection_code(), result->rejection()}});
  return api::problem("action_refused", "The executor does not have this order.",
                      {{"", "unknown_order", "Use approve or decline for an order in review."}});
}

using ExecutorCommand = decltype(&executor_client::Client::retry_order);

// Sends a retry or abort command to the executor. Responds with 404 without calling the executor if
// the order does not exist. Blocks.
api::Result run_executor_command(const Services& services, const api::Call& call,
                                 const ids::OrderId& order_id, const ActionRequest& action_request,
                                 std::string_view action, ExecutorCommand method) {
  BOOKSTORE_RETURN_IF_ERROR(require_order(services.orders, call, order_id));
  const auto result = (services.executor.*method)(
      order_id.value, {.deadline = call.deadline(), .traceparent = call.request().traceparent});
  const bool done = result.ok() && result->outcome() == contracts::executor::ADMIN_OUTCOME_DONE;
  log_action(action, order_id, action_request,
             done ? "done" : (result.ok() ? result->rejection_code() : "not_done"));
  BOOKSTORE_RETURN_IF_ERROR(command_status(result));
  return order_response(services, call, order_id);
}

constexpr api::Route kRetryOrder{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/retry",
    .id = "retryOrder",
    .summary = "Retry an order that needs attention",
    .description = "Resumes an order in `needs_attention` from the step at which it stopped.",
    .scope = operators::kOrders,
    .audit = "order.retry",
    .parameters = {{"id", "OrderId"}},
    .body = {.schema = "OperatorAction", .required = false},
    .responses = {kActionSucceeded,
                  {409, "The executor rejected the action. `errors[0].code` gives the reason."}},
    .problems = {"no_such_order", "action_refused", "outcome_unknown", "no_leader",
                 "checkout_closed"},
};

api::Result retry_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto action_request, read_action(call));
  return run_executor_command(services, call, order_id, action_request, "retry",
                              &executor_client::Client::retry_order);
}

constexpr api::Route kAbortOrder{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/abort",
    .id = "abortOrder",
    .summary = "Abort an order",
    .description =
        "Aborts an order and releases its stock hold and payment authorisation. An order that "
        "awaits its payment is rejected as `payment_abandoned`, a queued order is canceled, an "
        "order without a commit decision is aborted, and an order whose capture was permanently "
        "declined is failed. The request is rejected for any other order that has a decision. "
        "`reason` is required.",
    .scope = operators::kOrders,
    .audit = "order.abort",
    .parameters = {{"id", "OrderId"}},
    .body = {"OperatorAbort"},
    .responses = {kActionSucceeded,
                  {409, "The executor rejected the action. `errors[0].code` gives the reason."}},
    .problems = {"no_such_order", "action_refused", "outcome_unknown", "no_leader",
                 "checkout_closed"},
};

api::Result abort_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto action_request, read_action(call));
  if (action_request.reason.empty()) {
    return api::problem("validation_failed", "",
                        {{"/reason", "required", "A reason is required to abort an order."}});
  }
  // The executor does not have an order that awaits its payment.
  BOOKSTORE_ASSIGN_OR_RETURN(const bool rejected,
                             services.runner.cancel_payment(order_id, call.deadline()));
  if (rejected) {
    log_action("abort", order_id, action_request, "done");
    return order_response(services, call, order_id);
  }
  return run_executor_command(services, call, order_id, action_request, "abort",
                              &executor_client::Client::abort_order);
}

constexpr api::Route kResolveOrder{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/resolve",
    .id = "resolveOrder",
    .summary = "Resolve a wrong capture",
    .description =
        "Ends the payment as `operator.payment_discrepancy` describes, and resumes the order if it "
        "needs attention. The order's decision does not change. The request is idempotent; a "
        "repeat also replaces a corrective refund that has failed since.",
    .scope = operators::kOrders,
    .audit = "order.resolve",
    .parameters = {{"id", "OrderId"}},
    .body = {.schema = "OperatorAction", .required = false},
    .responses = {kActionSucceeded,
                  {409,
                   "The payment was not resolved. `errors[0].code` is `nothing_to_resolve`, "
                   "`refund_refused` or `other_provider`."}},
    .problems = {"no_such_order", "action_refused", "outcome_unknown"},
};

api::Result resolve_order(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto action_request, read_action(call));
  BOOKSTORE_RETURN_IF_ERROR(require_order(services.orders, call, order_id));
  const std::string& traceparent = call.request().traceparent;
  contracts::payment::ResolvePaymentRequest request;
  request.set_order_id(order_id.value);
  const auto reply =
      services.payment.call_and_wait(contracts::payment::kResolvePayment, request,
                                     {.deadline = call.deadline_after(kResolvePaymentTimeoutMs),
                                      .traceparent = traceparent,
                                      .long_poll = true});
  const std::string rejection = reply.ok() ? reply->rejection_code() : "not_done";
  log_action("resolve", order_id, action_request, rejection.empty() ? "done" : rejection);
  if (!reply.ok()) {
    return api::problem("outcome_unknown",
                        "Payment did not confirm the resolution. It is safe to repeat.");
  }
  if (!rejection.empty()) {
    return api::problem("action_refused", reply->rejection(),
                        {{"", rejection, reply->rejection()}});
  }
  const auto resumed = services.executor.retry_order(
      order_id.value, {.deadline = call.deadline(), .traceparent = traceparent});
  // The executor rejects the retry of an order that is executing or has ended, which needs none.
  return order_response(
      services, call, order_id,
      resumed.ok() ? ""
                   : "The payment is resolved, but the executor did not respond. Retry the order "
                     "if it still needs attention.");
}

}  // namespace

void add_order_routes(api::Routes& routes, const Services& services) {
  routes.add(kListOrders, show_order_list, services);
  routes.add(kGetAdminOrder, show_order, services);
  routes.add(kApproveOrder, approve_order, services);
  routes.add(kDeclineOrder, decline_order, services);
  routes.add(kRetryOrder, retry_order, services);
  routes.add(kAbortOrder, abort_order, services);
  routes.add(kResolveOrder, resolve_order, services);
}

}  // namespace bookstore::order_routes
