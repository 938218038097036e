#include "checkout/validation/step_runner.h"

#include <array>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/concurrency/mailbox.h"
#include "base/status.h"
#include "checkout/api/card_number.h"
#include "rpc/client.h"

namespace bookstore::checkout {
namespace {

// How a call ended, as its thread of gRPC tells it.
struct Ended {
  Step step;
  bool others;  // its service has another instance
  absl::Status status;
  std::function<StepResult(Facts&)> read;  // of an OK
};

// As the policy names it.
std::string_view target_of(Step step) {
  switch (service_of(step)) {
    case Service::kVerification:
      return "verification";
    case Service::kFraud:
      return "fraud";
    case Service::kSuggestions:
      return "suggestions";
    case Service::kPayment:
      return "payment";
  }
  return "";
}

// With which a service's part of an order begins, at an instance that is chosen for it.
bool is_init(Step step) {
  return step == Step::kVerificationInit || step == Step::kFraudInit ||
         step == Step::kSuggestionsInit;
}

// Who corrects a slip has no second card.
std::string counted_card(const Keys& keys, std::string_view number) {
  return mistyped_card_number(number) ? "" : keys.card(number);
}

class Checks {
 public:
  Checks(Shared& shared, const ToCheck& order)
      : shared_(shared),
        to_(shared.services),
        config_(shared.config),
        order_(order),
        policy_(shared.config.policies->now()),
        plan_({order.order.total.minor, policy_->small_minor, policy_->without_fraud}) {}

  Checked run() && {
    Duties duties = plan_.begin();
    for (;;) {
      for (const Step step : duties.cancel) {
        ++shared_.counters.steps_cancelled;
        calls_[static_cast<size_t>(step)]->cancel();
      }
      for (const Step step : duties.start) calls_[static_cast<size_t>(step)] = start(step);
      if (duties.result.has_value()) break;  // nothing runs any more, so nobody writes to ended_
      const Ended next = ended_.take();
      calls_[static_cast<size_t>(next.step)].reset();
      duties = plan_.on_finished(next.step, result_of(next));
    }
    checked_.policy_name = policy_->name;
    checked_.result = *std::move(duties.result);
    return std::move(checked_);
  }

 private:
  StepResult result_of(const Ended& ended) {
    if (ended.status.ok()) return ended.read(checked_.facts);
    // After our own cancel it is no news; otherwise it is one more failure.
    if (absl::IsCancelled(ended.status) && plan_.stopping()) {
      return {StepResult::Kind::kCancelled};
    }
    const StepResult failure = read_failure(ended.status, ended.others);
    // Who forgot the order is asked once more, and that is no reason for anything.
    const bool for_good = failure.kind != StepResult::Kind::kLost ||
                          plan_.restarts(service_of(ended.step)) == Plan::kRestartsMax;
    if (for_good) {
      absl::StrAppend(&checked_.silence, checked_.silence.empty() ? "" : "; ",
                      base::absl_view(to_text(ended.step)), ": ", base::describe(ended.status));
    }
    return failure;
  }

  StepInput step_input() const {
    const orders::Held& held = order_.order;
    return {order_.request, held.lines, held.total, held.order_id.value,
            static_cast<uint32_t>(held.attempt), to_.clock.wall_ms(),
            // Of an order that another customer's request began, nothing of theirs is told.
            order_.context.customer_id == held.customer.id ? order_.context.customer_id : ""};
  }

  // When a step must have ended, so that those that need it have the least that they need. Its own
  // time is the policy's, which rpc keeps to.
  base::Deadline deadline_of(Step step) const {
    base::DurationMs kept_ms = 0;
    for (const Step later : Plan::needed_after(step))
      kept_ms += policy_->of({std::string(target_of(later)), resilience::Work::kCheckout}).least_ms;
    return base::Deadline::at(order_.deadline.steady_ms() - kept_ms);
  }

  template <class M>
  rpc::CallHandle call(rpc::Client& client, const M& method, const typename M::Request& request,
                       Step step, StepResult (*read)(const typename M::Reply&, Facts&)) {
    const orders::Held& held = order_.order;
    rpc::CallOptions options{.deadline = deadline_of(step)};
    options.order = {held.order_id.value,
                     {static_cast<uint32_t>(held.attempt), plan_.restarts(service_of(step))},
                     order_.recorder};
    options.traceparent = order_.context.traceparent;
    // The card's vault is in the database; the checkers keep what an Init brought.
    if (service_of(step) != Service::kPayment) options.instance = instance_for(step, client);
    options.idempotent = true;  // by order and epoch; a token without an order dies in the vault
    return client.call(method, request, std::move(options),
                       [this, step, read, others = client.peers().size() > 1](
                           absl::StatusOr<typename M::Reply> reply) {
                         if (!reply.ok())
                           return ended_.put({step, others, reply.status(), nullptr});
                         ended_.put({step, others, absl::OkStatus(),
                                     [read, reply = *std::move(reply)](Facts& facts) {
                                       return read(reply, facts);
                                     }});
                       });
  }

  // All of a service's steps go where its Init went; when it begins anew, elsewhere if it can.
  const std::string& instance_for(Step step, const rpc::Client& client) {
    std::string& instance = instances_[static_cast<size_t>(service_of(step))];
    if (!is_init(step)) return instance;
    if (!instance.empty()) ++shared_.counters.begun_anew;
    instance = client.choose(instance);
    checked_.instances.insert(absl::StrCat(client.peer(), "=", instance));
    return instance;
  }

  rpc::CallHandle start(Step step);

  Shared& shared_;
  const Runner::Services& to_;
  const Runner::Config& config_;
  const ToCheck& order_;
  const std::shared_ptr<const resilience::FailurePolicy> policy_;  // the same to the order's end
  Plan plan_;
  Checked checked_;
  std::array<std::string, kServiceCount> instances_;  // their addresses, once an Init was sent
  std::array<rpc::CallHandle, kStepCount> calls_;
  base::Mailbox<Ended> ended_;  // once for each call that was started
};

rpc::CallHandle Checks::start(Step step) {
  namespace verification = contracts::verification;
  namespace fraud = contracts::fraud;
  namespace suggestions = contracts::suggestions;
  const StepInput input = step_input();
  const uint32_t restart = plan_.restarts(service_of(step));
  switch (step) {
    case Step::kVerificationInit:
      return call(to_.verification, verification::kInit, verification_init(input, restart), step,
                  read_init);
    case Step::kFraudInit: {
      const std::string intent =
          shared_.keys.intent(order_.context.idempotency_key, order_.refusals);
      return call(to_.fraud, fraud::kInit,
                  fraud_init(input, restart, counted_card(shared_.keys, order_.request.card.number),
                             intent, order_.context.client_ip),
                  step, read_init);
    }
    case Step::kSuggestionsInit:
      return call(to_.suggestions, suggestions::kInit, suggestions_init(input, restart), step,
                  read_init);
    case Step::kBilling: {
      verification::CheckBillingRequest request;
      *request.mutable_order() = order_key(input, restart);
      return call(to_.verification, verification::kCheckBilling, request, step, read_billing);
    }
    case Step::kScore: {
      fraud::ScoreOrderRequest request;
      *request.mutable_order() = order_key(input, restart);
      return call(to_.fraud, fraud::kScoreOrder, request, step, read_score);
    }
    case Step::kCard: {
      auto request = check_card(input, restart);
      auto handle = call(to_.verification, verification::kCheckCard, request, step, read_card);
      crypto::secure_zero(*request.mutable_number());
      return handle;
    }
    case Step::kTokenise: {
      auto request = tokenise(input, restart);
      auto handle = call(to_.payment, contracts::payment::kTokenise, request, step, read_tokenise);
      crypto::secure_zero(*request.mutable_number());
      crypto::secure_zero(*request.mutable_cvc());
      return handle;
    }
    case Step::kSuggest: {
      suggestions::SuggestRequest request;
      *request.mutable_order() = order_key(input, restart);
      request.set_limit(config_.suggestions_limit);
      return call(to_.suggestions, suggestions::kSuggest, request, step, read_suggest);
    }
  }
  BOOKSTORE_CHECK(false, "step ", static_cast<int>(step));
  return nullptr;
}

}  // namespace

Checked check(Shared& shared, const ToCheck& order) {
  return Checks(shared, order).run();
}

}  // namespace bookstore::checkout
