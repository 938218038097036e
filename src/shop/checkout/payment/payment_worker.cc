#include "checkout/payment/payment_worker.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "checkout/submission/submit.h"
#include "checkout/validation/step_messages.h"
#include "orders/history.h"
#include "orders/store.h"
#include "postgres/outage_log.h"
#include "rpc/client.h"

namespace bookstore::checkout {
namespace {

orders::Authorisation authorisation_of(contracts::payment::AuthorisationStatus status) {
  switch (status) {
    case contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED:
      return orders::Authorisation::kActionRequired;
    case contracts::payment::AUTHORISATION_STATUS_AUTHORISED:
      return orders::Authorisation::kAuthorised;
    case contracts::payment::AUTHORISATION_STATUS_DECLINED:
      return orders::Authorisation::kDeclined;
    case contracts::payment::AUTHORISATION_STATUS_UNAVAILABLE:
      return orders::Authorisation::kUnavailable;
    default:
      return orders::Authorisation::kPending;
  }
}

void count_payment(const Counters& counters, const orders::PaymentDecision& decision) {
  if (decision.to != orders::State::kRejected) {
    counters.payments_authorised.increment();
  } else if (decision.card_declined) {
    counters.payments_declined.increment();
  } else {
    (decision.reason == orders::kReasonUnavailable ? counters.payments_unavailable
                                                   : counters.payments_abandoned)
        .increment();
  }
}

// An order leaves awaiting_payment only once, so the host needs no number.
std::string payment_step_host(const Context& context) {
  return context.config.host + "#pay";
}

}  // namespace

PaymentEvents::PaymentEvents(const Context& context, const orders::AwaitingOrder& order)
    : recorder(std::make_shared<causality::Recorder>(
          payment_step_host(context),
          causality::VectorClock::decode(order.clock).value_or(causality::VectorClock()))) {}

base::DurationMs authorise_timeout_ms(const Context& context) {
  return context.config.policies->for_target({"payment", failure_policy::TrafficClass::kExecution})
      .deadline_ms;
}

absl::StatusOr<contracts::payment::AuthoriseReply> call_authorise(
    Context& context, const orders::AwaitingOrder& order, const PaymentCheck* check,
    PaymentEvents& events, base::Deadline deadline) {
  using Challenge = PaymentCheck::SandboxChallenge;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto submit,
                             parse_stored_submit(order.order_id, order.submit_bytes));
  contracts::payment::AuthoriseRequest request;
  request.set_order_id(order.order_id.value);
  request.set_token(submit.card_token());
  *request.mutable_amount() = submit.amount();
  // The last read must not be shed, or an order that was paid in time would be abandoned.
  request.set_background(check == nullptr && order.wakeups == 0 && !order.expired);
  if (check != nullptr && check->sandbox_challenge != Challenge::kNone) {
    request.set_sandbox_challenge(check->sandbox_challenge == Challenge::kPassed
                                      ? contracts::payment::SANDBOX_CHALLENGE_PASSED
                                      : contracts::payment::SANDBOX_CHALLENGE_FAILED);
  }
  // Polls are left out of the checkout's trace, which they would extend by up to half an hour.
  const std::string traceparent = check != nullptr       ? check->traceparent
                                  : request.background() ? ""
                                                         : submit.traceparent();
  auto reply =
      context.services.payment.call_and_wait(contracts::payment::kAuthorise, request,
                                             {.deadline = deadline,
                                              .order = {order.order_id.value, {}, events.recorder},
                                              .traceparent = traceparent,
                                              .idempotent = true});
  if (!reply.ok()) return reply;
  StepOutputs outputs;
  read_payment_events(reply->events(), outputs);
  events.payment = {order.order_id.value, 0, std::move(outputs.payment_host),
                    std::move(outputs.payment_events)};
  return reply;
}

orders::PaymentDecision decide_payment(
    const orders::AwaitingOrder& order,
    const absl::StatusOr<contracts::payment::AuthoriseReply>& reply) {
  orders::PaymentFacts facts{.needs_review = order.needs_review, .expired = order.expired};
  if (reply.ok()) {
    facts.authorisation = authorisation_of(reply->status());
    facts.decline_code = reply->decline_code();
  }
  return orders::decide_payment(facts);
}

absl::StatusOr<EndedWait> end_wait(Context& context, const orders::AwaitingOrder& order,
                                   const orders::PaymentDecision& decision, PaymentEvents events,
                                   base::Deadline deadline) {
  orders::ReviewDecision row;
  orders::HistoryRow history;
  // One lock, because a cancelled hedged call may still record an event.
  events.recorder->locked([&](causality::History& own) {
    own.local(orders::to_text(decision.to));
    row.clock = own.clock().encode();
    history = {order.order_id.value, 0, own.host(), own.take()};
  });
  row.order_id = order.order_id;
  row.revision = order.revision;
  row.to = decision.to;
  row.reason = decision.reason;
  const bool submits = decision.to == orders::State::kSubmitting;
  if (submits) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto submit,
                               parse_stored_submit(order.order_id, order.submit_bytes));
    row.lease_ms = context.config.lease_ms;
    row.accept_before_ms = context.accept_before_ms();
    submit.set_clock(row.clock);
    submit.set_accept_before_ms(row.accept_before_ms);
    row.submit_bytes = submit.SerializeAsString();
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto attempt,
                             context.services.orders.end_payment_wait(row, deadline));
  if (!attempt) return EndedWait();
  count_payment(context.counters, decision);
  context.services.histories.add(std::move(history));
  context.services.histories.add(std::move(events.payment));
  if (decision.card_declined) context.decline_reports.report(order.order_id.value);
  if (!submits) return EndedWait{true};
  return EndedWait{true, orders::TakenOverOrder{.order_id = order.order_id,
                                                .attempt = *attempt,
                                                .submit_bytes = std::move(row.submit_bytes),
                                                .accept_before_ms = row.accept_before_ms,
                                                .clock = std::move(row.clock)}};
}

namespace {

// A new order whose first calls have no result is repeated ahead of the polls, for about 15 s.
constexpr int64_t kUrgentCallsMax = 5;
constexpr base::DurationMs kTrimIntervalMs = 5'000;
// A lease outlasts Authorise by this long. The write that follows then locks the row.
constexpr base::DurationMs kLeaseMarginMs = 1'000;

}  // namespace

// One payment step of a leased order: Authorise, the write of its result, and the Submit.
class PaymentWorker::Step {
 public:
  Step(PaymentWorker& worker, const orders::AwaitingOrder& order, std::optional<Request> request)
      : worker_(worker), context_(worker.context_), order_(order), request_(std::move(request)) {}

  // After an error, the lease expires and the order is due again.
  void run() {
    worker_.record_status("advance", advance());
    respond();
  }

 private:
  absl::Status advance() {
    PaymentEvents events(context_, order_);
    const auto reply = call_authorise(context_, order_, /*check=*/nullptr, events,
                                      next_deadline(authorise_timeout_ms(context_)));
    const orders::PaymentDecision decision = decide_payment(order_, reply);
    if (decision.to == orders::State::kAwaitingPayment) {
      return reschedule(reply.ok() && reply->status() ==
                                          contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED);
    }
    BOOKSTORE_ASSIGN_OR_RETURN(
        const EndedWait ended,
        end_wait(context_, order_, decision, std::move(events), next_deadline(kDatabaseTimeoutMs)));
    if (ended.won) reached_ = decision;
    // The projection updates the row. If the Submit fails, LeaseRecovery repeats it.
    if (ended.to_submit &&
        submit(context_, *ended.to_submit, next_deadline(context_.config.request_ms),
               payment_step_host(context_))
            .accepted())
      reached_.to = orders::State::kAccepted;
    return absl::OkStatus();
  }

  absl::Status reschedule(bool challenged) {
    respond();
    const bool urgent = !challenged && order_.wakeups > 0 && order_.calls < kUrgentCallsMax;
    BOOKSTORE_ASSIGN_OR_RETURN(
        const bool due, orders::reschedule_payment(context_.services.pool, order_,
                                                   orders::payment_poll_delay_ms(order_.calls),
                                                   urgent, worker_.database_deadline()));
    if (due) worker_.leases_.wake();
    return absl::OkStatus();
  }

  // A request that has used half of its time gets its response first, so that its deadline does not
  // interrupt the next call.
  base::Deadline next_deadline(base::DurationMs timeout_ms) {
    const base::Clock& clock = context_.services.clock;
    if (request_ && request_->deadline.remaining_ms(clock) < context_.config.request_ms / 2)
      respond();
    return request_ ? request_->deadline.at_most(clock, timeout_ms)
                    : base::Deadline::after(clock, timeout_ms);
  }

  void respond() {
    if (request_) request_->respond(reached_);
    request_.reset();
  }

  PaymentWorker& worker_;
  Context& context_;
  const orders::AwaitingOrder& order_;
  std::optional<Request> request_;
  orders::PaymentDecision reached_;
};

void PaymentWorker::start() {
  leases_.start({.thread_name = "payments"}, [this] {
    lease_due_orders();
    if (context_.services.clock.steady_ms() >= trim_at_ms_) trim_backlog();
    return context_.config.recovery_interval_ms;
  });
}

void PaymentWorker::run_first_step(const orders::AwaitingOrder& order, const Request& request) {
  if (requests_.try_submit([this, order, request] { Step(*this, order, request).run(); })) return;
  request.respond({});
  record_status("advance", orders::reschedule_payment(context_.services.pool, order, /*delay_ms=*/0,
                                                      /*urgent=*/true, database_deadline())
                               .status());
  leases_.wake();
}

void PaymentWorker::lease_due_orders() {
  const base::DurationMs lease_ms =
      std::min(authorise_timeout_ms(context_) + kLeaseMarginMs, orders::kLeaseMaxMs);
  auto leased =
      orders::lease_awaiting_orders(context_.services.pool, leases_.free_threads(kWokenLane),
                                    leases_.free_threads(kPollLane), lease_ms, database_deadline());
  record_status("lease", leased.status());
  if (!leased.ok()) return;
  for (orders::AwaitingOrder& due : *leased) {
    const size_t lane = due.wakeups > 0 ? kWokenLane : kPollLane;
    auto process = [this, order = std::move(due)] {
      Step(*this, order, std::nullopt).run();
      return 0;
    };
    leases_.dispatch(std::move(process), lane);
  }
}

void PaymentWorker::trim_backlog() {
  trim_at_ms_ = context_.services.clock.steady_ms() + kTrimIntervalMs;
  const auto backlog = orders::trim_payment_backlog(
      context_.services.pool, context_.config.awaiting_payments_max, database_deadline());
  record_status("trim", backlog.status());
  if (!backlog.ok()) return;
  context_.counters.payments_waiting.set(static_cast<double>(backlog->orders));
  context_.counters.payments_overdue_seconds.set(static_cast<double>(backlog->overdue_ms) / 1'000);
  context_.counters.payments_expired_early.increment(static_cast<uint64_t>(backlog->expired_early));
}

absl::Status PaymentWorker::mark_due(const ids::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool marked,
                             orders::mark_payment_due(context_.services.pool, order_id, deadline));
  if (marked) leases_.wake();
  return absl::OkStatus();
}

void PaymentWorker::check(PaymentCheck request,
                          const std::function<void(absl::StatusOr<PaymentCheckResult>)>& done) {
  const bool taken = checks_.try_submit([this, request = std::move(request), done] {
    std::optional<orders::TakenOverOrder> to_submit;
    done(run_check(request, to_submit));
    if (to_submit) resubmit_and_record(context_, *to_submit, payment_step_host(context_));
  });
  if (!taken) done(absl::ResourceExhaustedError("all threads for payment checks are busy"));
}

absl::StatusOr<PaymentCheckResult> PaymentWorker::run_check(
    const PaymentCheck& request, std::optional<orders::TakenOverOrder>& to_submit) {
  using Kind = PaymentCheckResult::Kind;
  // The result of a challenge must not be dropped, and the sandbox has no rate limit.
  const bool challenge = request.sandbox_challenge != PaymentCheck::SandboxChallenge::kNone;
  const auto read = challenge ? orders::read_awaiting_order : orders::reserve_payment_read;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order,
                             read(context_.services.pool, request.order_id, database_deadline()));
  if (!order) return PaymentCheckResult();
  PaymentEvents events(context_, *order);
  auto reply = call_authorise(
      context_, *order, &request, events,
      base::Deadline::after(context_.services.clock, authorise_timeout_ms(context_)));
  // The sandbox sends no webhooks, so this stands in for the one that follows a challenge.
  if (challenge) BOOKSTORE_RETURN_IF_ERROR(mark_due(request.order_id, database_deadline()));
  const orders::PaymentDecision decision = decide_payment(*order, reply);
  if (decision.to != orders::State::kAwaitingPayment) {
    BOOKSTORE_ASSIGN_OR_RETURN(EndedWait ended, end_wait(context_, *order, decision,
                                                         std::move(events), database_deadline()));
    to_submit = std::move(ended.to_submit);
    return PaymentCheckResult();
  }
  if (!reply.ok()) return PaymentCheckResult{Kind::kPaymentUnavailable};
  if (reply->status() != contracts::payment::AUTHORISATION_STATUS_ACTION_REQUIRED)
    return PaymentCheckResult();
  return PaymentCheckResult{Kind::kActionRequired, std::move(*reply->mutable_client_secret())};
}

absl::StatusOr<bool> PaymentWorker::cancel(const ids::OrderId& order_id, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto order, orders::read_awaiting_order(context_.services.pool, order_id, deadline));
  if (!order) return false;
  BOOKSTORE_ASSIGN_OR_RETURN(
      const EndedWait ended,
      end_wait(context_, *order,
               {orders::State::kRejected, std::string(orders::kReasonPaymentAbandoned)},
               PaymentEvents(context_, *order), deadline));
  return ended.won;
}

base::Deadline PaymentWorker::database_deadline() const {
  return base::Deadline::after(context_.services.clock, kDatabaseTimeoutMs);
}

// Every step is repeated, so only the start and the end of an outage are logged.
void PaymentWorker::record_status(const char* step, const absl::Status& status) const {
  static auto& outages =
      *new postgres::OutageLog("payment_worker_failed", "payment_worker_resumed");
  outages.record(step, status, context_.services.clock.steady_ms());
}

}  // namespace bookstore::checkout
