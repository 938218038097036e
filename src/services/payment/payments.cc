#include "payment/payments.h"

#include <algorithm>
#include <limits>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "ids/ids.h"
#include "payment/calls.h"
#include "payment/intents/intent_calls.h"
#include "payment/intents/intent_operations.h"
#include "telemetry/span.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::payment {
namespace {

constexpr size_t kTokenMax = 64;
constexpr base::DurationMs kLateWriteTimeoutMs = 5'000;
// Part of the caller's deadline that is reserved for the second transaction and the reply.
constexpr base::DurationMs kFinishReserveMs = 300;
constexpr int kProviderLogLinesPerSecond = 5;  // More than one, because each line names an order.

bool valid_amount(const money::Money& amount) {
  if (amount.minor <= 0 || amount.currency.size() != 3) return false;
  for (const char c : amount.currency) {
    if (c < 'A' || c > 'Z') return false;
  }
  return true;
}

bool has_ended(const OrderResult& result) {
  return result.code == ResultCode::kCommitted || result.code == ResultCode::kAborted ||
         result.code == ResultCode::kVotedNo;
}

// Return the crash injection points of a call's first and second transaction.
constexpr crash::DurableWrite begin_crash_point(Phase phase) {
  using crash::DurableWrite;
  if (phase == Phase::kPrepare) return DurableWrite::kVote;
  return phase == Phase::kCommit ? DurableWrite::kCommitting : DurableWrite::kAborting;
}
constexpr crash::DurableWrite outcome_crash_point(Phase phase) {
  using crash::DurableWrite;
  return phase == Phase::kCommit ? DurableWrite::kCaptured : DurableWrite::kVoided;
}

std::vector<StepResult> flatten(std::vector<std::vector<StepResult>> step_results) {
  std::vector<StepResult> all;
  for (auto& order_results : step_results)
    all.insert(all.end(), order_results.begin(), order_results.end());
  return all;
}

std::string_view step_of(ProviderAction action) {
  if (action == ProviderAction::kAuthorise) return kAuthoriseStep;
  return action == ProviderAction::kCapture ? kCaptureStep : kCancelStep;
}

absl::Status captured_error(const std::string& order_id) {
  return absl::FailedPreconditionError(step_key(order_id, kAuthoriseStep) +
                                       " was captured and cannot be voided");
}

}  // namespace

absl::Status validate_request(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders) {
  std::vector<std::string_view> order_ids;
  order_ids.reserve(orders.size());
  for (const OrderCall& order : orders) order_ids.push_back(order.order_id);
  BOOKSTORE_RETURN_IF_ERROR(participant::validate_call(fence, order_ids));
  for (const OrderCall& order : orders) {
    if (phase == Phase::kPrepare && (order.token.empty() || order.token.size() > kTokenMax)) {
      return absl::InvalidArgumentError(
          absl::StrCat("order ", order.order_id, " has a missing or oversized card token"));
    }
    if (phase != Phase::kAbort && !valid_amount(order.amount)) {
      return absl::InvalidArgumentError(absl::StrCat(
          "order ", order.order_id, " needs a positive amount and a three-letter currency code"));
    }
  }
  return absl::OkStatus();
}

void log_provider_status(const std::string& order_id, ProviderAction action,
                         const absl::Status& result, base::DurationMs duration_ms) {
  telemetry::Throttle(result.ok() ? "provider_responded" : "provider_timed_out", "", 1'000,
                      kProviderLogLinesPerSecond)
      .log(result.ok() ? telemetry::Level::kInfo : telemetry::Level::kWarning,
           {{"order_id", order_id},
            {"step", std::string(step_of(action))},
            {"duration_ms", std::to_string(duration_ms)},
            {"error", result.ok() ? "" : base::describe(result)}});
}

Payments::Payments(postgres::Pool& pool, IntentSettlements& settlements, Config config)
    : pool_(pool),
      settlements_(settlements),
      config_(std::move(config)),
      rows_(pool, provider_name(), config_.ledger_check),
      recovery_rows_(pool, provider_name(), nullptr),
      provider_calls_(
          pool.clock(), config_.provider_threads, config_.provider_queue,
          config_.provider_timeout_ms, [this](const std::vector<StepResult>& step_results) {
            // A failed write is harmless: the next call reads the intent.
            write_step_results(pool_, step_results,
                               base::Deadline::after(pool_.clock(), kLateWriteTimeoutMs))
                .IgnoreError();
          }) {
  BOOKSTORE_CHECK(causality::HostName::of(config_.host).has_value(), config_.host);
}

absl::StatusOr<std::vector<OrderResult>> Payments::call(Phase phase, uint64_t fence,
                                                        const std::vector<OrderCall>& orders,
                                                        base::Deadline deadline,
                                                        std::string_view cluster_id) {
  auto results = execute(phase, {fence, cluster_id}, orders, deadline);
  if (results.ok() && std::any_of(results->begin(), results->end(), has_ended)) {
    config_.payment_ended();
  }
  return results;
}

absl::StatusOr<std::vector<OrderResult>> Payments::execute(Phase phase, Caller caller,
                                                           const std::vector<OrderCall>& orders,
                                                           base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(validate_request(phase, caller.fence, orders));
  const base::Deadline pending_at = pending_time(deadline);
  BeginResult begin_result;
  if (orders.empty()) return begin_result.results;
  RowSelection all{.skips_damaged = true};
  for (const OrderCall& order : orders) all.order_ids.push_back(order.order_id);
  BOOKSTORE_CRASH_BEFORE_ONE(begin_crash_point(phase));
  BOOKSTORE_RETURN_IF_ERROR(
      rows_.transact(caller, all, deadline, [&](LockedRows& locked, Writes& writes) {
        begin_result = begin_call(config_.host, phase, caller.fence, orders, locked, writes);
      }));
  BOOKSTORE_CRASH_AFTER_ONE(begin_crash_point(phase));
  const std::vector<ProviderTask>& tasks = begin_result.tasks;
  if (tasks.empty()) return begin_result.results;

  const std::vector<StepResult> step_results = call_provider(orders, tasks, pending_at);
  RowSelection called{.step_results = step_results, .skips_damaged = true};
  for (const ProviderTask& task : tasks) called.order_ids.push_back(orders[task.index].order_id);
  std::vector<OrderResult> results;
  BOOKSTORE_CRASH_BEFORE_ONE(outcome_crash_point(phase));
  BOOKSTORE_RETURN_IF_ERROR(
      rows_.transact(caller, called, deadline, [&](LockedRows& locked, Writes& writes) {
        results = begin_result.results;
        finish_call(config_.host, phase, caller.fence, orders, tasks, locked, writes, results);
      }));
  BOOKSTORE_CRASH_AFTER_ONE(outcome_crash_point(phase));
  return results;
}

base::Deadline Payments::pending_time(base::Deadline deadline) const {
  return base::Deadline::at(
      std::min(base::Deadline::after(pool_.clock(), config_.pending_after_ms).steady_ms(),
               deadline.steady_ms() - kFinishReserveMs));
}

absl::Status Payments::sweep(const std::vector<std::string>& order_ids, base::Deadline deadline) {
  std::vector<OrderCall> orders;
  orders.reserve(order_ids.size());
  for (const std::string& order_id : order_ids) orders.push_back({order_id, "", {}, {}});
  std::vector<ProviderTask> tasks;
  const auto begin = [&](LockedRows& locked, Writes& writes) {
    tasks.clear();
    for (size_t i = 0; i < order_ids.size(); ++i) {
      if (const auto task = begin_sweep(order_ids[i], locked, writes))
        tasks.emplace_back(*task).index = i;
    }
  };
  BOOKSTORE_CRASH_BEFORE(kSweep);
  BOOKSTORE_RETURN_IF_ERROR(rows_.transact(
      std::nullopt, {.order_ids = order_ids, .skips_damaged = true}, deadline, begin));
  BOOKSTORE_CRASH_AFTER(kSweep);
  const std::vector<StepResult> step_results = call_provider(orders, tasks, pending_time(deadline));
  if (step_results.empty()) return absl::OkStatus();
  const auto finish = [&](LockedRows& locked, Writes& writes) {
    for (const std::string& order_id : order_ids) finish_sweep(order_id, locked, writes);
  };
  BOOKSTORE_CRASH_BEFORE(kVoided);
  BOOKSTORE_RETURN_IF_ERROR(rows_.transact(
      std::nullopt, {order_ids, {}, step_results, /*skips_damaged=*/true}, deadline, finish));
  BOOKSTORE_CRASH_AFTER(kVoided);
  return absl::OkStatus();
}

absl::Status Payments::void_authorisation(const std::string& order_id, base::Deadline deadline,
                                          const std::string& intent_id) {
  BOOKSTORE_RETURN_IF_ERROR(participant::validate_call(1, {order_id}));
  BOOKSTORE_RETURN_IF_ERROR(require_reconciliation(pool_, deadline));
  OrderRow row;
  BOOKSTORE_RETURN_IF_ERROR(
      recovery_rows_.transact(std::nullopt, {.order_ids = {order_id}}, deadline,
                              [&](LockedRows& locked, Writes&) { row = locked.orders[order_id]; }));
  ProviderTask task = task_for(row, ProviderAction::kCancelAndVoid, /*is_retry=*/false);
  if (!intent_id.empty() && intent_id != row.intent_id) {
    task.intent_id = intent_id;
    task.provider = provider_name();
  }
  return void_intent(order_id, std::move(task), deadline);
}

absl::Status Payments::void_intent(const std::string& order_id, ProviderTask task,
                                   base::Deadline deadline) {
  if (!task.intent_id.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(Provider* const provider, settlements_.provider_for(task));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const PaymentIntent intent,
        provider->read_intent(task.intent_id, {deadline, Priority::kSettlement}));
    if (intent.status == IntentStatus::kSucceeded && !is_fully_refunded(intent))
      return captured_error(order_id);
    task.amount = intent.amount;
    task.held |= intent.status == IntentStatus::kRequiresCapture;
  }
  // The ledger describes the row's own intent, so canceling a second one must not change it. Once
  // the ledger has the step `cancel`, Authorise stores no other id.
  bool is_own = false;
  BOOKSTORE_RETURN_IF_ERROR(recovery_rows_.transact(
      std::nullopt, {.order_ids = {order_id}}, deadline, [&](LockedRows& locked, Writes& writes) {
        const std::string& stored = locked.orders[order_id].intent_id;
        if (task.intent_id.empty()) task.intent_id = stored;
        is_own = stored.empty() || stored == task.intent_id;
        add_ledger_entries(order_id, ProviderAction::kAuthorise, task.amount, writes);
        if (is_own) add_ledger_entries(order_id, task.action, task.amount, writes);
      }));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto step_results, settlements_.run(order_id, task, deadline));
  if (step_results.empty() || has_foreign_capture(step_results)) return captured_error(order_id);
  return is_own ? write_step_results(pool_, step_results, deadline) : absl::OkStatus();
}

std::vector<StepResult> Payments::call_provider(const std::vector<OrderCall>& orders,
                                                const std::vector<ProviderTask>& tasks,
                                                base::Deadline until) {
  std::vector<std::shared_ptr<ProviderCalls::Ticket>> tickets;
  for (const ProviderTask& task : tasks) {
    const std::string& order_id = orders[task.index].order_id;
    // The key includes the action, so that a cancel does not join an in-flight capture.
    const auto name = absl::StrCat(order_id, ":", static_cast<int>(task.action));
    tickets.push_back(
        provider_calls_.start(name, task.is_retry, job_for(orders[task.index], task)));
  }
  return flatten(provider_calls_.wait(tickets, until));
}

ProviderCalls::Job Payments::job_for(const OrderCall& order, const ProviderTask& task) {
  return [&settlements = settlements_, order_id = order.order_id, traceparent = order.traceparent,
          task, &clock = pool_.clock()](base::Deadline deadline) {
    const telemetry::TraceScope trace(traceparent);
    telemetry::Span span(traceparent, "provider " + std::string(step_of(task.action)),
                         telemetry::SpanKind::kClient);
    const base::SteadyMs started_ms = clock.steady_ms();
    auto step_results = settlements.run(order_id, task, deadline);
    const absl::Status status = step_results.status();
    if (!status.ok()) span.fail(absl::StatusCodeToString(status.code()));
    const bool resolved = task.is_retry && status.ok() && !step_results->empty() &&
                          !has_foreign_capture(*step_results);
    if (!status.ok() || resolved)
      log_provider_status(order_id, task.action, status, clock.steady_ms() - started_ms);
    return step_results;
  };
}

}  // namespace bookstore::payment
