#include "tests/models/intents/service.h"

#include <algorithm>

#include "base/check.h"
#include "base/status.h"
#include "payment/calls.h"
#include "payment/intents/intent_calls.h"

namespace bookstore::models::intents {
namespace {

using payment::AuthorisationStatus;
using payment::IntentCall;
using payment::IntentResponse;
using payment::IntentStatus;
using payment::LockedRows;
using payment::Writes;

const std::string kOrder = "order-0", kToken = "card", kCard = "pm_checked", kHost = "payment";
const money::Money kAmount{"EUR", 500};
const std::vector<payment::OrderCall> kOrderCalls = {{kOrder, kToken, kAmount, {}}};
constexpr std::string_view kTryId = "new-try";
constexpr uint64_t kFence = 1;  // Calls of former leaders are not fenced, which is the worst case.
constexpr std::array kSteps = {payment::kAuthoriseStep, payment::kCaptureStep, payment::kCancelStep,
                               payment::kVoidStep};

std::string intent_id(uint8_t intent) {
  return intent == 0 ? "" : std::to_string(intent);
}
uint8_t intent_number(const std::string& id) {
  return id.empty() ? 0 : static_cast<uint8_t>(id[0] - '0');
}
size_t step_number(const std::string& key) {
  return static_cast<size_t>(
      std::ranges::find(kSteps, std::string_view(key).substr(kOrder.size() + 1)) - kSteps.begin());
}
payment::Phase phase_of(Call::Kind kind) {
  return static_cast<payment::Phase>(kind - Call::kPrepare);
}

payment::PaymentIntent intent_of(const Response& response, Mutant mutant) {
  using enum IntentStatus;
  constexpr std::array kStatuses = {
      kCanceled,        kRequiresConfirmation, kRequiresAction, kProcessing, kRequiresPaymentMethod,
      kRequiresCapture, kRequiresCapture,      kCanceled};
  const Status status = response.status;
  payment::PaymentIntent intent{.id = intent_id(response.intent), .amount = kAmount};
  intent.status = status > Status::kCanceled ? kSucceeded : kStatuses[static_cast<size_t>(status)];
  const bool other_card = status == Status::kOtherCardHeld || status == Status::kOtherCardCaptured;
  intent.payment_method_id = other_card && mutant != Mutant::kCardNotCompared ? "pm_other" : kCard;
  if (intent.status == kRequiresCapture) intent.capturable_minor = kAmount.minor;
  if (intent.status == kSucceeded) intent.received_minor = kAmount.minor;
  if (status == Status::kPartCapturedOutside) intent.received_minor = 1;
  if (status == Status::kRefunded) intent.refunded_minor = kAmount.minor;
  if (status == Status::kDeclined) intent.decline_code = "card_declined";
  return intent;
}

// Returns the recorded responses in order and records the first request that has none.
class RecordedProvider : public payment::Provider {
 public:
  RecordedProvider(const Call& call, Mutant mutant) : call_(call), mutant_(mutant) {}

  selling::PaymentProvider name() const override { return selling::PaymentProvider::kSandbox; }
  absl::StatusOr<std::optional<payment::PaymentMethod>> read_payment_method(const std::string&,
                                                                            IntentCall) override {
    return absl::UnimplementedError("the checks are not modelled");
  }
  absl::StatusOr<IntentResponse> create_intent(const payment::NewPaymentIntent&,
                                               const std::string& key, IntentCall) override {
    return next(Request::kCreate, "", key);
  }
  absl::StatusOr<payment::PaymentIntent> read_intent(const std::string& id, IntentCall) override {
    BOOKSTORE_ASSIGN_OR_RETURN(const IntentResponse response, next(Request::kRead, id, ""));
    return response.intent;
  }
  absl::StatusOr<IntentResponse> confirm_intent(const std::string& id, const std::string& key,
                                                IntentCall) override {
    return next(Request::kConfirm, id, key);
  }
  absl::StatusOr<IntentResponse> capture_intent(const std::string& id, const std::string& key,
                                                IntentCall) override {
    return next(Request::kCapture, id, key);
  }
  absl::StatusOr<IntentResponse> cancel_intent(const std::string& id, const std::string& key,
                                               IntentCall) override {
    return next(Request::kCancel, id, key);
  }
  absl::StatusOr<std::string> store_id(const std::string& id) {
    BOOKSTORE_ASSIGN_OR_RETURN(const IntentResponse response, next(Request::kStoreId, id, ""));
    const bool unchecked = mutant_ == Mutant::kConfirmUnstoredIntent ||
                           mutant_ == Mutant::kNoLedgerEntry ||
                           mutant_ == Mutant::kNewIntentAfterTimeout;
    return unchecked ? id : response.intent.id;
  }

  std::optional<Request> next_request() const { return next_request_; }

 private:
  absl::StatusOr<IntentResponse> next(Request::Kind kind, const std::string& id,
                                      const std::string& key) {
    Response response = call_.responses.at(used_);
    if (response.kind == Response::kNone) {
      if (!next_request_) next_request_ = {kind, intent_number(id), !key.ends_with(kTryId)};
      return absl::CancelledError("no recorded response");
    }
    ++used_;
    if ((mutant_ == Mutant::kTimeoutCountsAsCanceled && kind == Request::kCancel &&
         response.kind == Response::kTimeout) ||
        (mutant_ == Mutant::kDeclinedCaptureNotCanceled && kind == Request::kCapture &&
         response.kind == Response::kDeclined)) {
      response = {Response::kOk, intent_number(id), Status::kCanceled};
    }
    if (mutant_ == Mutant::kTimeoutCountsAsCaptured && kind == Request::kCapture &&
        response.kind == Response::kTimeout) {
      response = {Response::kOk, intent_number(id), Status::kCaptured};
    }
    if (response.kind == Response::kTimeout) return absl::DeadlineExceededError("timeout");
    if (response.kind == Response::kOk)
      return IntentResponse{.intent = intent_of(response, mutant_)};
    return IntentResponse{static_cast<IntentResponse::Kind>(response.kind - Response::kOk)};
  }

  const Call& call_;
  const Mutant mutant_;
  size_t used_ = 0;
  std::optional<Request> next_request_;
};

payment::OrderStatus status_of(orders::State order) {
  if (order == orders::State::kAwaitingPayment) return payment::OrderStatus::kAwaitingPayment;
  const bool unsold = orders::terminal(order) && order != orders::State::kCompleted;
  return unsold ? payment::OrderStatus::kEndedUnsold : payment::OrderStatus::kOther;
}

LockedRows lock_rows(const Row& row, payment::OrderStatus order) {
  LockedRows locked{.highest_fence = kFence};
  locked.vault[kToken] = {.order_id = kOrder, .payment_method_id = kCard};
  locked.order_statuses[kOrder] = order;
  payment::OrderRow& stored = locked.orders[kOrder];
  stored.state = static_cast<payment::State>(row.state);
  if (stored.state == payment::State::kNone) return locked;
  stored.token = kToken;
  stored.amount = kAmount;
  stored.payment_method_id = kCard;
  stored.intent_id = intent_id(row.intent);
  for (size_t step = 0; step < kSteps.size(); ++step) {
    if ((row.steps & bit(step)) == 0) continue;
    set_step_outcome(kSteps[step], static_cast<payment::Outcome>(row.outcomes[step]), stored);
  }
  return locked;
}

Call requesting(Call::Kind kind, const payment::ProviderTask& task) {
  const auto expected = kind == Call::kCommit ? payment::ProviderAction::kCapture
                                              : payment::ProviderAction::kCancelAndVoid;
  BOOKSTORE_CHECK(task.action == expected, "a task that is not modelled");
  return {.kind = kind, .intent = intent_number(task.intent_id), .is_retry = task.is_retry};
}

Call authorise_reply(AuthorisationStatus status) {
  return {.kind = Call::kAuthorise, .stage = Call::kReplied, .reply = static_cast<uint8_t>(status)};
}

Call finishing(Call::Kind kind, const std::vector<payment::StepResult>& results) {
  Call call{.kind = kind, .stage = Call::kFinishing};
  for (const payment::StepResult& result : results)
    call.outcomes.at(step_number(result.key)) = static_cast<uint8_t>(result.outcome);
  return call;
}

Call run_authorise(const Call& call, RecordedProvider& provider) {
  const auto result = payment::run_authorise_intent(
      provider, {{kOrder, kAmount, kCard, ""}, intent_id(call.intent)},
      [&](const std::string& id) { return provider.store_id(id); }, {base::Deadline::at(0)});
  if (!result.ok()) return {};
  if (result->status != AuthorisationStatus::kAuthorised) return authorise_reply(result->status);
  return finishing(call.kind, {payment::hold_result(kOrder)});
}

Call run_settlement(const Call& call, RecordedProvider& provider, Mutant mutant) {
  const auto action = call.kind == Call::kCommit ? payment::ProviderAction::kCapture
                                                 : payment::ProviderAction::kCancelAndVoid;
  LockedRows locked = lock_rows({static_cast<uint8_t>(payment::State::kPrepared), call.intent}, {});
  const auto results = payment::run_intent_task(
      provider, kOrder, payment::task_for(locked.orders[kOrder], action, call.is_retry),
      mutant == Mutant::kOneKeyForAllTries ? "" : kTryId, base::Deadline::at(0));
  return results.ok() ? finishing(call.kind, *results) : Call{};
}

}  // namespace

template <class Work>
Call Service::transact(const Call& call, State& state, Work work) {
  const bool by_age = mutant_ == Mutant::kSweepByAge && call.kind == Call::kSweep;
  const auto order = by_age ? payment::OrderStatus::kEndedUnsold : status_of(state.order);
  std::string key(bytes_of(call));
  key.append(bytes_of(state.row)).append(bytes_of(order));
  const auto [known, is_new] = transactions_.try_emplace(std::move(key), Call{}, state.row);
  auto& [result, row] = known->second;
  if (is_new) {
    write_outcomes(call.outcomes, row);
    LockedRows locked = lock_rows(row, order);
    Writes writes;
    result = work(locked, writes);
    for (const payment::RowWrite& write : writes.rows) {
      row.state = static_cast<uint8_t>(write.row.state);
      row.intent = intent_number(write.row.intent_id);
    }
    for (const payment::LedgerEntry& entry : writes.ledger_entries)
      row.steps |= bit(step_number(entry.key));
  }
  state.row = row;
  return result;
}

Call Service::begin(Call::Kind kind, State& state) {
  return settle(transact({.kind = kind}, state, [&](LockedRows& locked, Writes& writes) -> Call {
    if (kind == Call::kAuthorise) {
      const auto begun = payment::begin_authorise({kOrder, kToken, kAmount}, locked, writes);
      if (!begun.task) return authorise_reply(begun.reply.status);
      if (mutant_ == Mutant::kNoLedgerEntry) writes = {};
      if (mutant_ == Mutant::kNewIntentAfterTimeout) return {.kind = kind};
      return {.kind = kind, .intent = intent_number(begun.task->intent_id)};
    }
    if (kind == Call::kSweep) {
      auto task = payment::begin_sweep(kOrder, locked, writes);
      if (task && !task->held && mutant_ == Mutant::kOnlyHoldsCanceled) task->intent_id.clear();
      return task ? requesting(kind, *task) : Call{};
    }
    const auto begun =
        payment::begin_call(kHost, phase_of(kind), kFence, kOrderCalls, locked, writes);
    return begun.tasks.empty() ? replied(kind, begun.results[0]) : requesting(kind, begun.tasks[0]);
  }));
}

Call Service::receive(Call call, Response response) {
  *std::ranges::find(call.responses, Response::kNone, &Response::kind) = response;
  return settle(call);
}

Response Service::store_id(uint8_t intent, State& state) {
  const Call stored = transact({.intent = intent}, state, [&](LockedRows& locked, Writes& writes) {
    const std::string id = payment::store_intent_id(kOrder, intent_id(intent), locked, writes);
    return Call{.intent = intent_number(id)};
  });
  return {Response::kOk, stored.intent};
}

Call Service::finish(const Call& call, State& state) {
  return transact(call, state, [&](LockedRows& locked, Writes& writes) -> Call {
    if (call.kind == Call::kAuthorise)
      return authorise_reply(payment::finish_authorise(kOrder, locked, writes).status);
    if (call.kind == Call::kSweep) {
      payment::finish_sweep(kOrder, locked, writes);
      return {};
    }
    std::vector<payment::OrderResult> results(1);
    payment::finish_call(kHost, phase_of(call.kind), kFence, kOrderCalls, {payment::ProviderTask{}},
                         locked, writes, results);
    return replied(call.kind, results[0]);
  });
}

void Service::write_outcomes(const Outcomes& outcomes, Row& row) {
  static_assert(static_cast<int>(payment::Outcome::kUnknown) == 0);
  for (size_t step = 0; step < outcomes.size(); ++step) {
    if ((row.steps & bit(step)) != 0 && row.outcomes[step] == 0)
      row.outcomes[step] = outcomes[step];
  }
}

const Service::Replay& Service::replay(const Call& call) {
  const auto [known, is_new] = replays_.try_emplace(std::string(bytes_of(call)));
  if (is_new) {
    RecordedProvider provider(call, mutant_);
    known->second.ended = call.kind == Call::kAuthorise ? run_authorise(call, provider)
                                                        : run_settlement(call, provider, mutant_);
    known->second.request = provider.next_request();
  }
  return known->second;
}

// Moves a call that has no further request to its next stage.
Call Service::settle(const Call& call) {
  if (call.kind == Call::kNone || call.stage != Call::kRequesting) return call;
  const Replay& replayed = replay(call);
  return replayed.request ? call : replayed.ended;
}

Call Service::replied(Call::Kind kind, const payment::OrderResult& result) {
  return {.kind = kind,
          .stage = Call::kReplied,
          .reply = static_cast<uint8_t>(result.code),
          .reason = reasons_.number(result.reason)};
}

}  // namespace bookstore::models::intents
