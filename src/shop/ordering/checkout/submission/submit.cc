#include "checkout/submission/submit.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "checkout/validation/step_messages.h"
#include "crash/crash_point.h"
#include "orders/history_writer.h"
#include "postgres/error.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {
namespace {

using executor_client::SubmitResult;

// Writes the executor's response to the row: accepted or a later state. Returns true if
// the row changed.
absl::StatusOr<bool> record_submit_result(Context& context, const orders::TakenOverOrder& order,
                                          const Submitted& submitted, base::Deadline deadline) {
  orders::Store& orders = context.services.orders;
  const SubmitResult& result = submitted.result;
  const auto state = state_of(result.state).value_or(orders::State::kAccepted);
  if (state == orders::State::kAccepted) {
    return orders.accept(order.order_id, order.attempt, result.index, submitted.clock, deadline);
  }
  const orders::Transition transition{order.order_id, state, result.reason, result.index};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto report, orders.project({&transition, 1}, deadline));
  return report.applied == 1;
}

}  // namespace

absl::StatusOr<contracts::executor::SubmitRequest> parse_stored_submit(
    const ids::OrderId& order_id, const std::string& submit_bytes) {
  contracts::executor::SubmitRequest request;
  if (request.ParseFromString(submit_bytes) && request.order_id() == order_id.value) return request;
  return postgres::damaged_row_error(order_id.value, "submit_bytes", "is not this order's Submit");
}

bool Submitted::accepted() const {
  return result.kind == SubmitResult::Kind::kAccepted ||
         result.kind == SubmitResult::Kind::kAlreadyAccepted;
}

Submitted submit(Context& context, const orders::TakenOverOrder& order, base::Deadline deadline) {
  auto stored = parse_stored_submit(order.order_id, order.submit_bytes);
  // An earlier Submit may have been accepted, so the result is unknown and the order must not fail.
  if (!stored.ok()) return {};
  contracts::executor::SubmitRequest& request = *stored;
  request.set_accept_before_ms(order.accept_before_ms);
  const telemetry::TraceScope trace(request.traceparent());
  // Continue the order's clock under a new host name. This process may have ticked its own entry
  // after the row was written, and that count is not stored. The name has room for four digits.
  const auto recorder = std::make_shared<causality::Recorder>(
      absl::StrCat(context.config.host, "#", static_cast<uint32_t>(order.attempt) % 10'000),
      causality::VectorClock::decode(order.clock).value_or(causality::VectorClock()));
  Submitted submitted;
  BOOKSTORE_CRASH_BEFORE(kSubmit);
  submitted.result = context.services.executor.submit(
      request, {.deadline = deadline,
                .order = {request.order_id(), {static_cast<uint32_t>(order.attempt), 0}, recorder},
                .traceparent = request.traceparent()});
  BOOKSTORE_CRASH_AFTER(kSubmit);
  if (submitted.accepted()) recorder->local("accepted");
  submitted.clock = recorder->clock().encode();
  context.services.histories.add(
      {order.order_id.value, order.attempt, recorder->host(), recorder->encode()});
  return submitted;
}

void count_taken_over(Context& context, const ids::OrderId& order_id, int32_t attempt,
                      std::string_view by) {
  context.counters.taken_over.increment();
  telemetry::Throttle("order_taken_over", "", 1'000, 10)
      .log(telemetry::Level::kInfo, {{"order_id", order_id.value},
                                     {"attempt", std::to_string(attempt)},
                                     {"by", std::string(by)}});
}

bool resubmit_and_record(Context& context, const orders::TakenOverOrder& order) {
  const base::Clock& clock = context.services.clock;
  const Submitted submitted =
      submit(context, order, base::Deadline::after(clock, context.config.request_ms));
  if (!submitted.accepted()) return false;
  const auto recorded = record_submit_result(context, order, submitted,
                                             base::Deadline::after(clock, kDatabaseTimeoutMs));
  if (recorded.ok()) return true;
  telemetry::log(
      telemetry::Level::kWarning, "takeover_write_failed",
      {{"order_id", order.order_id.value}, {"error", base::describe(recorded.status())}});
  return false;
}

}  // namespace bookstore::checkout
