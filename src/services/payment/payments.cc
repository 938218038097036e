#include "payment/payments.h"

#include <algorithm>
#include <limits>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/crash_point.h"
#include "base/ids.h"
#include "base/status.h"
#include "payment/provider_steps.h"
#include "telemetry/throttle.h"

namespace bookstore::payment {
namespace {

using postgres::Transaction;

constexpr size_t kTokenMax = 64;
constexpr base::DurationMs kLateWriteTimeoutMs = 5'000;
// Part of the caller's deadline that is reserved for the second transaction and the reply.
constexpr base::DurationMs kFinishReserveMs = 300;
constexpr int kProviderLogLinesPerSecond = 5;  // More than one, because each line names an order.

bool valid_amount(const base::Money& amount) {
  if (amount.minor <= 0 || amount.currency.size() != 3) return false;
  for (const char c : amount.currency) {
    if (c < 'A' || c > 'Z') return false;
  }
  return true;
}

absl::Status validate_request(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders) {
  std::vector<std::string_view> order_ids;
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

bool has_ended(const OrderResult& result) {
  return result.code == ResultCode::kCommitted || result.code == ResultCode::kAborted ||
         result.code == ResultCode::kRefused;
}

// Return the crash injection points of a call's first and second transaction.
constexpr base::DurableWrite intent_crash_point(Phase phase) {
  using base::DurableWrite;
  if (phase == Phase::kPrepare) return DurableWrite::kAuthoriseIntent;
  return phase == Phase::kCommit ? DurableWrite::kCaptureIntent : DurableWrite::kVoidIntent;
}
constexpr base::DurableWrite outcome_crash_point(Phase phase) {
  using base::DurableWrite;
  if (phase == Phase::kPrepare) return DurableWrite::kAuthorised;
  return phase == Phase::kCommit ? DurableWrite::kCaptured : DurableWrite::kVoided;
}

std::vector<StepResult> flatten(std::vector<std::vector<StepResult>> step_results) {
  std::vector<StepResult> all;
  for (auto& order_results : step_results)
    all.insert(all.end(), order_results.begin(), order_results.end());
  return all;
}

// Logs that a provider action failed with an unknown outcome, or that its retry got a response.
void log_provider_status(const std::string& order_id, ProviderAction action,
                         const absl::Status& result, base::DurationMs duration_ms) {
  const std::string_view step = action == ProviderAction::kAuthorise ? kAuthoriseStep
                                : action == ProviderAction::kCapture ? kCaptureStep
                                                                     : kCancelStep;
  telemetry::Throttle(result.ok() ? "provider_responded" : "provider_timed_out", "", 1'000,
                      kProviderLogLinesPerSecond)
      .log(result.ok() ? telemetry::Level::kInfo : telemetry::Level::kWarning,
           {{"order_id", order_id},
            {"step", std::string(step)},
            {"duration_ms", std::to_string(duration_ms)},
            {"error", result.ok() ? "" : base::describe(result)}});
}

}  // namespace

Payments::Payments(postgres::Pool& pool, Provider& provider, Config config)
    : pool_(pool),
      provider_(provider),
      config_(std::move(config)),
      provider_calls_(
          pool.clock(), config_.provider_threads, config_.provider_queue,
          config_.provider_timeout_ms, [this](const std::vector<StepResult>& step_results) {
            // A failed write is harmless: the next call looks up the same key.
            write_step_results(pool_, step_results,
                               base::Deadline::after(pool_.clock(), kLateWriteTimeoutMs))
                .IgnoreError();
          }) {
  BOOKSTORE_CHECK(causality::HostName::of(config_.host).has_value(), config_.host);
}

absl::StatusOr<std::vector<OrderResult>> Payments::call(Phase phase, uint64_t fence,
                                                        const std::vector<OrderCall>& orders,
                                                        base::Deadline deadline) {
  auto results = execute(phase, fence, orders, deadline);
  if (results.ok() && std::any_of(results->begin(), results->end(), has_ended)) {
    config_.payment_ended();
  }
  return results;
}

absl::StatusOr<std::vector<OrderResult>> Payments::execute(Phase phase, uint64_t fence,
                                                           const std::vector<OrderCall>& orders,
                                                           base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(validate_request(phase, fence, orders));
  const auto term = static_cast<int64_t>(fence);
  const base::Clock& clock = pool_.clock();
  const auto pending_at = base::Deadline::at(
      std::min(base::Deadline::after(clock, config_.pending_after_ms).steady_ms(),
               deadline.steady_ms() - kFinishReserveMs));
  BeginResult begin_result;
  if (orders.empty()) return begin_result.results;
  BOOKSTORE_CRASH_BEFORE_ONE(intent_crash_point(phase));
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::in_transaction(pool_, deadline, [&](Transaction& transaction) {
        begin_result = {};
        return begin(transaction, phase, term, orders, begin_result);
      }));
  BOOKSTORE_CRASH_AFTER_ONE(intent_crash_point(phase));
  if (begin_result.tasks.empty()) return begin_result.results;

  const std::vector<StepResult> step_results =
      call_provider(orders, begin_result.tasks, pending_at);
  std::vector<OrderResult> results;
  BOOKSTORE_CRASH_BEFORE_ONE(outcome_crash_point(phase));
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::in_transaction(pool_, deadline, [&](Transaction& transaction) {
        results = begin_result.results;
        return finish(transaction, phase, term, orders, begin_result.tasks, step_results, results);
      }));
  BOOKSTORE_CRASH_AFTER_ONE(outcome_crash_point(phase));
  return results;
}

absl::Status Payments::begin(Transaction& transaction, Phase phase, int64_t fence,
                             const std::vector<OrderCall>& orders, BeginResult& begin_result) {
  std::vector<std::string> order_ids;
  std::vector<std::string> tokens;
  for (const OrderCall& order : orders) {
    order_ids.push_back(order.order_id);
    if (phase == Phase::kPrepare) tokens.push_back(order.token);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(LockedRows locked,
                             lock_rows(transaction, fence, order_ids, tokens, {}));
  Writes writes;
  begin_result =
      begin_call(config_.host, phase, static_cast<uint64_t>(fence), orders, locked, writes);
  return write_and_commit(transaction, fence, writes);
}

absl::Status Payments::finish(Transaction& transaction, Phase phase, int64_t fence,
                              const std::vector<OrderCall>& orders,
                              const std::vector<ProviderTask>& tasks,
                              std::span<const StepResult> step_results,
                              std::vector<OrderResult>& results) {
  std::vector<std::string> order_ids;
  for (const ProviderTask& task : tasks) order_ids.push_back(orders[task.index].order_id);
  BOOKSTORE_ASSIGN_OR_RETURN(LockedRows locked,
                             lock_rows(transaction, fence, order_ids, {}, step_results));
  Writes writes;
  finish_call(config_.host, phase, static_cast<uint64_t>(fence), orders, tasks, locked, writes,
              results);
  return write_and_commit(transaction, fence, writes);
}

std::vector<StepResult> Payments::call_provider(const std::vector<OrderCall>& orders,
                                                const std::vector<ProviderTask>& tasks,
                                                base::Deadline until) {
  std::vector<std::shared_ptr<ProviderCalls::Ticket>> tickets;
  for (const ProviderTask& task : tasks) {
    const std::string& order_id = orders[task.index].order_id;
    // The key includes the action, so that a cancel does not join an in-flight authorisation. The
    // two may race; the provider serialises them.
    const auto name = absl::StrCat(order_id, ":", static_cast<int>(task.action));
    tickets.push_back(provider_calls_.start(name, task.is_retry, job_for(order_id, task)));
  }
  return flatten(provider_calls_.wait(tickets, until));
}

ProviderCalls::Job Payments::job_for(const std::string& order_id, const ProviderTask& task) {
  return [&provider = provider_, &calls = provider_calls_, keys = step_keys(order_id), order_id,
          task, &clock = pool_.clock()](base::Deadline deadline) {
    const base::SteadyMs started_ms = clock.steady_ms();
    absl::Status void_error;
    auto step_results = payment::run_provider_task(provider, keys, task, deadline, &void_error);
    if (!void_error.ok()) calls.count_unknown();
    const absl::Status status = step_results.ok() ? void_error : step_results.status();
    if (!status.ok() || task.is_retry)
      log_provider_status(order_id, task.action, status, clock.steady_ms() - started_ms);
    return step_results;
  };
}

}  // namespace bookstore::payment
