#include "checkout/submission/submit.h"

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/crash_point.h"
#include "base/status.h"
#include "checkout/api/response.h"
#include "checkout/validation/step_messages.h"
#include "orders/history_writer.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {
namespace {

using executor_client::SubmitResult;

bool executor_has_order(const SubmitResult& result) {
  return result.kind == SubmitResult::Kind::kAccepted ||
         result.kind == SubmitResult::Kind::kAlreadyAccepted;
}

// Parses the stored Submit and sets accept_before from the row.
contracts::executor::SubmitRequest stored_submit(const orders::TakenOverOrder& order) {
  contracts::executor::SubmitRequest request;
  const bool parsed = request.ParseFromString(order.submit_bytes);
  BOOKSTORE_CHECK(parsed, "the stored Submit of ", order.order_id.value, " is corrupt");
  request.set_accept_before_ms(order.accept_before_ms);
  return request;
}

// Writes the executor's response to the row: accepted, a later state, or expired. Returns true if
// the row changed.
absl::StatusOr<bool> record_submit_result(Context& context, const orders::TakenOverOrder& order,
                                          const ResubmitResult& submitted,
                                          base::Deadline deadline) {
  orders::Store& orders = context.services.orders;
  const SubmitResult& result = submitted.result;
  if (executor_has_order(result)) {
    const auto state = state_of(result.state).value_or(orders::State::kAccepted);
    if (state == orders::State::kAccepted) {
      return orders.accept(order.order_id, order.attempt, result.index, submitted.clock, deadline);
    }
    const orders::Transition transition{order.order_id, state, result.reason, result.index};
    BOOKSTORE_ASSIGN_OR_RETURN(const auto report, orders.project({&transition, 1}, deadline));
    return report.applied == 1;
  }
  // An approved order never expires. Its next takeover writes a new accept_before.
  if (result.rejection != orders::kReasonExpired || order.acknowledged) return false;
  const Response expired =
      problem_response(make_problem(orders::kReasonExpired, order.order_id.value, ""));
  return orders.reject_submitting(order.order_id, order.attempt, orders::kReasonExpired,
                                  {expired.status, expired.body}, deadline);
}

}  // namespace

SubmitResult submit(Context& context, const contracts::executor::SubmitRequest& request,
                    int32_t attempt, const std::shared_ptr<causality::Recorder>& recorder,
                    base::Deadline deadline, const std::string& traceparent) {
  BOOKSTORE_CRASH_BEFORE(kSubmit);
  SubmitResult result = context.services.executor.submit(
      request, {.deadline = deadline,
                .order = {request.order_id(), {static_cast<uint32_t>(attempt), 0}, recorder},
                .traceparent = traceparent});
  BOOKSTORE_CRASH_AFTER(kSubmit);
  if (executor_has_order(result)) recorder->local("accepted");
  return result;
}

ResubmitResult resubmit(Context& context, const orders::TakenOverOrder& order,
                        base::Deadline deadline, const std::string& traceparent) {
  // Continue the order's clock under a new host name. This process may have ticked its own entry
  // after the row was written, and that count is not stored.
  const auto recorder = std::make_shared<causality::Recorder>(
      absl::StrCat(context.config.host, "#", order.attempt),
      causality::VectorClock::decode(order.clock).value_or(causality::VectorClock()));
  ResubmitResult submitted;
  submitted.result =
      submit(context, stored_submit(order), order.attempt, recorder, deadline, traceparent);
  submitted.clock = recorder->clock().encode();
  context.services.histories.add(
      {order.order_id.value, order.attempt, recorder->host(), recorder->encode()});
  return submitted;
}

void count_taken_over(Context& context, const base::OrderId& order_id, int32_t attempt,
                      std::string_view by) {
  ++context.counters.taken_over;
  telemetry::Throttle("order_taken_over", "", 1'000, 10)
      .log(telemetry::Level::kInfo, {{"order_id", order_id.value},
                                     {"attempt", std::to_string(attempt)},
                                     {"by", std::string(by)}});
}

bool resubmit_and_record(Context& context, const orders::TakenOverOrder& order) {
  const base::Clock& clock = context.services.clock;
  const std::string traceparent = stored_submit(order).traceparent();
  const telemetry::TraceScope trace(traceparent);
  const ResubmitResult submitted = resubmit(
      context, order, base::Deadline::after(clock, context.config.request_ms), traceparent);
  const auto recorded = record_submit_result(context, order, submitted,
                                             base::Deadline::after(clock, kDatabaseTimeoutMs));
  if (recorded.ok()) return executor_has_order(submitted.result);
  telemetry::log(
      telemetry::Level::kWarning, "takeover_write_failed",
      {{"order_id", order.order_id.value}, {"error", base::describe(recorded.status())}});
  return false;
}

}  // namespace bookstore::checkout
