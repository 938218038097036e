#include "payment/intents/authoriser.h"

#include <chrono>

#include "base/status.h"
#include "crash/crash_point.h"
#include "payment/calls.h"
#include "payment/payments.h"
#include "telemetry/span.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::payment {
namespace {

// Reserves half of the remaining time for the transaction after a wait, which a slow disk prolongs.
base::Deadline before_write(base::Deadline deadline, const base::Clock& clock) {
  return deadline.at_most(clock, deadline.remaining_ms(clock) / 2);
}

}  // namespace

absl::StatusOr<Authorisation> Authoriser::authorise(const AuthoriseCall& call,
                                                    const Options& options,
                                                    base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(
      validate_request(Phase::kPrepare, 1, {{call.order_id, call.token, call.amount, {}}}));
  if (options.challenge_passed && provider_.name() != selling::PaymentProvider::kSandbox)
    return absl::InvalidArgumentError("sandbox_challenge needs the sandbox provider");
  if (!begin_turn(call.order_id, before_write(deadline, clock_)))
    return Authorisation{AuthorisationStatus::kPending};
  absl::StatusOr<Authorisation> reply = advance(call, options, deadline);
  end_turn(call.order_id);
  return reply;
}

absl::StatusOr<std::vector<bool>> Authoriser::transact_all(std::span<const Part* const> parts,
                                                           base::Deadline deadline) {
  RowSelection rows;
  std::vector<StepResult> step_results;
  for (const Part* part : parts) {
    rows.order_ids.push_back(part->order_id);
    if (part->token) rows.tokens.push_back(*part->token);
    if (part->step_result) step_results.push_back(*part->step_result);
  }
  rows.step_results = step_results;
  BOOKSTORE_RETURN_IF_ERROR(
      rows_.transact(std::nullopt, rows, deadline, [&](LockedRows& locked, Writes& writes) {
        for (const Part* part : parts) part->decide_writes(locked, writes);
      }));
  return std::vector<bool>(parts.size());
}

bool Authoriser::begin_turn(const std::string& order_id, base::Deadline deadline) {
  std::unique_lock lock(mutex_);
  return turn_ended_.wait_for(lock, std::chrono::milliseconds(deadline.remaining_ms(clock_)),
                              [&] { return running_orders_.insert(order_id).second; });
}

void Authoriser::end_turn(const std::string& order_id) {
  const std::lock_guard lock(mutex_);
  running_orders_.erase(order_id);
  turn_ended_.notify_all();
}

absl::StatusOr<Authorisation> Authoriser::advance(const AuthoriseCall& call, const Options& options,
                                                  base::Deadline deadline) {
  AuthoriseBegin begun;
  const auto begin = [&](LockedRows& locked, Writes& writes) {
    begun = begin_authorise(call, locked, writes);
  };
  BOOKSTORE_CRASH_BEFORE(kPreparing);
  BOOKSTORE_RETURN_IF_ERROR(
      transactions_.call({call.order_id, begin, call.token}, deadline).status());
  if (!begun.task) return begun.reply;
  BOOKSTORE_CRASH_AFTER(kPreparing);

  Authorisation reply = call_provider(*begun.task, options, deadline).value_or(Authorisation{});
  if (reply.decline_code == kHoldDiffers) {  // The order records only `card_declined`.
    telemetry::Throttle("hold_differs", "", 1'000, 10)
        .log(telemetry::Level::kWarning, {{"order_id", call.order_id}});
  }
  if (reply.status != AuthorisationStatus::kAuthorised) return reply;
  const auto finish = [&](LockedRows& locked, Writes& writes) {
    reply = finish_authorise(call.order_id, locked, writes);
  };
  BOOKSTORE_CRASH_BEFORE(kAuthorised);
  BOOKSTORE_RETURN_IF_ERROR(
      transactions_.call({call.order_id, finish, {}, hold_result(call.order_id)}, deadline)
          .status());
  BOOKSTORE_CRASH_AFTER(kAuthorised);
  return reply;
}

absl::StatusOr<Authorisation> Authoriser::call_provider(const AuthoriseTask& task,
                                                        const Options& options,
                                                        base::Deadline deadline) {
  const std::string& order_id = task.payment.order_id;
  const auto store = [&](const std::string& intent_id) -> absl::StatusOr<std::string> {
    std::string stored;
    const auto decide_writes = [&](LockedRows& locked, Writes& writes) {
      stored = store_intent_id(order_id, intent_id, locked, writes);
    };
    BOOKSTORE_CRASH_BEFORE(kPaymentIntentId);
    BOOKSTORE_RETURN_IF_ERROR(transactions_.call({order_id, decide_writes}, deadline).status());
    BOOKSTORE_CRASH_AFTER(kPaymentIntentId);
    return stored;
  };
  const telemetry::TraceScope trace(options.traceparent);
  telemetry::Span span(options.traceparent, "provider authorise", telemetry::SpanKind::kClient);
  const base::SteadyMs started_ms = clock_.steady_ms();
  const IntentCall call{before_write(deadline, clock_), options.priority};
  absl::Status status;
  if (options.challenge_passed && !task.intent_id.empty())
    status = provider_.complete_challenge(task.intent_id, *options.challenge_passed, call);
  const absl::StatusOr<Authorisation> result =
      status.ok() ? run_authorise_intent(provider_, task, store, call) : status;
  if (result.ok()) return result;
  span.fail(absl::StatusCodeToString(result.status().code()));
  log_provider_status(order_id, ProviderAction::kAuthorise, result.status(),
                      clock_.steady_ms() - started_ms);
  return result;
}

}  // namespace bookstore::payment
