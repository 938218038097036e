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

// A finished call, passed from a gRPC thread to the checkout's thread.
struct Ended {
  Step step;
  bool others;  // The service has more than one instance.
  absl::Status status;
  std::function<StepResult(Facts&)> read;  // Set only if `status` is OK.
};

// Returns the service's name in the failure policy.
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

// Returns true for a service's first step, at which an instance is chosen for the order.
bool is_init(Step step) {
  return step == Step::kVerificationInit || step == Step::kFraudInit ||
         step == Step::kSuggestionsInit;
}

// Returns the card's HMAC, or "" for a mistyped number, so that correcting a typo does not count as
// using a second card.
std::string counted_card(const Keys& keys, std::string_view number) {
  return mistyped_card_number(number) ? "" : keys.card(number);
}

// Executes a StepGraph with RPCs. Only the call callbacks run on other threads, and they touch only
// completions_.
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
      if (duties.result.has_value()) break;  // No call is in flight, so no callback can run.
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
    // CANCELLED is expected after our own cancellation. Otherwise it is a failure.
    if (absl::IsCancelled(ended.status) && plan_.stopping()) {
      return {StepResult::Kind::kCancelled};
    }
    const StepResult failure = read_failure(ended.status, ended.others);
    // A failure that leads to a restart is not recorded as the cause of a fallback.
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
            // Omit the customer id if a different customer created the order.
            order_.context.customer_id == held.customer.id ? order_.context.customer_id : ""};
  }

  // Returns a deadline that leaves the mandatory later steps their minimum time. The RPC layer also
  // applies the policy's timeout to the call.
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
    // Checkers keep the order's state in memory, so their calls are pinned. Payment's vault is in
    // the database.
    if (service_of(step) != Service::kPayment) options.instance = instance_for(step, client);
    // Safe to retry: calls are keyed by order and epoch, and unused card tokens expire.
    options.idempotent = true;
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

  // Returns the instance that received the service's Init. A restart chooses a different one if
  // possible.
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
  // Fixed for the whole validation.
  const std::shared_ptr<const resilience::FailurePolicy> policy_;
  Plan plan_;
  Checked checked_;
  std::array<std::string, kServiceCount> instances_;  // Address per service, set by its Init.
  std::array<rpc::CallHandle, kStepCount> calls_;
  base::Mailbox<Ended> ended_;  // Receives one entry per started call.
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
