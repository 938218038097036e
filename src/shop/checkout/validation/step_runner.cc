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
#include "telemetry/span.h"

namespace bookstore::checkout {
namespace {

// A finished call, passed from a gRPC thread to the checkout's thread.
struct Completion {
  Step step;
  bool has_other_instances;  // The service has more than one instance.
  absl::Status status;
  std::function<StepResult(StepOutputs&)> read;  // Set only if `status` is OK.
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
std::string card_fingerprint(const HmacKeys& keys, const ValidationInput& input) {
  if (input.card != nullptr) return keys.card(input.card->identity);
  const std::string& number = input.request.card.number;
  return mistyped_card_number(number) ? "" : keys.card(number);
}

// Executes a StepGraph with RPCs. Only the call callbacks run on other threads, and they touch only
// completions_.
class StepRunner {
 public:
  StepRunner(Context& context, const ValidationInput& order)
      : context_(context),
        services_(context.services),
        config_(context.config),
        input_(order),
        policy_(context.config.policies->current()),
        graph_({order.order.total.minor, policy_->small_order_max_minor, policy_->fraud_fallback,
                order.card != nullptr}) {}

  ValidationReport run() && {
    StepActions actions = graph_.begin();
    for (;;) {
      for (const Step step : actions.cancel) {
        context_.counters.steps_cancelled.increment();
        calls_[static_cast<size_t>(step)]->cancel();
      }
      for (const Step step : actions.start) calls_[static_cast<size_t>(step)] = start(step);
      if (actions.result.has_value()) break;  // No call is in flight, so no callback can run.
      const Completion next = completions_.take();
      calls_[static_cast<size_t>(next.step)].reset();
      actions = graph_.on_finished(next.step, result_of(next));
    }
    validation_.policy_name = policy_->name;
    validation_.result = *std::move(actions.result);
    span_.set("bookstore.problem.code", validation_.result.code);
    span_.end();
    return std::move(validation_);
  }

 private:
  StepResult result_of(const Completion& completion) {
    if (completion.step == Step::kTokenise)
      validation_.card_sent = !absl::IsUnavailable(completion.status);
    if (completion.status.ok()) return completion.read(validation_.outputs);
    // CANCELLED is expected after our own cancellation. Otherwise it is a failure.
    if (absl::IsCancelled(completion.status) && graph_.stopping()) {
      return {StepResult::Kind::kCancelled};
    }
    const StepResult failure = read_failure(completion.status, completion.has_other_instances);
    // A failure that leads to a restart is not recorded as the cause of a fallback.
    const bool permanent = failure.kind != StepResult::Kind::kLost ||
                           graph_.restarts(service_of(completion.step)) == StepGraph::kRestartsMax;
    if (permanent) {
      absl::StrAppend(&validation_.failure_reason, validation_.failure_reason.empty() ? "" : "; ",
                      base::absl_view(to_text(completion.step)), ": ",
                      base::describe(completion.status));
    }
    return failure;
  }

  StepInput step_input() const {
    const orders::LeasedOrder& leased = input_.order;
    return {input_.request, leased.lines, leased.total, leased.order_id.value,
            static_cast<uint32_t>(leased.attempt), services_.clock.wall_ms(),
            // Omit the customer id if a different customer created the order.
            input_.request_context.customer_id == leased.customer.id
                ? input_.request_context.customer_id
                : "",
            input_.known_card, input_.card};
  }

  // Returns a deadline that leaves the mandatory later steps their minimum time. The RPC layer also
  // applies the policy's deadline if the call has a fallback or another instance.
  base::Deadline deadline_of(Step step) const {
    base::DurationMs reserved_ms = 0;
    for (const Step later : StepGraph::needed_after(step))
      reserved_ms +=
          policy_
              ->for_target({std::string(target_of(later)), failure_policy::TrafficClass::kCheckout})
              .min_remaining_ms;
    return base::Deadline::at(input_.deadline.steady_ms() - reserved_ms);
  }

  template <class M>
  rpc::CallHandle call(rpc::Client& client, const M& method, const typename M::Request& request,
                       Step step, StepResult (*read)(const typename M::Reply&, StepOutputs&)) {
    const orders::LeasedOrder& leased = input_.order;
    rpc::CallOptions options{.deadline = deadline_of(step)};
    options.order = {leased.order_id.value,
                     {static_cast<uint32_t>(leased.attempt), graph_.restarts(service_of(step))},
                     input_.recorder};
    options.traceparent = span_.traceparent();
    // Checkers keep the order's state in memory, so their calls are pinned. Payment's vault is in
    // the database.
    if (service_of(step) != Service::kPayment) {
      options.instance = instance_for(step, client);
      options.caller_fails_over = graph_.restarts(service_of(step)) < StepGraph::kRestartsMax;
    }
    // Safe to retry: calls are keyed by order and epoch, and unused card tokens expire.
    options.idempotent = true;
    return client.call(
        method, request, std::move(options),
        [this, step, read, has_other_instances = client.has_several_known_peers()](
            absl::StatusOr<typename M::Reply> reply) {
          if (!reply.ok())
            return completions_.put({step, has_other_instances, reply.status(), nullptr});
          completions_.put({step, has_other_instances, absl::OkStatus(),
                            [read, reply = *std::move(reply)](StepOutputs& outputs) {
                              return read(reply, outputs);
                            }});
        });
  }

  // Returns the instance that received the service's Init. A restart chooses a different one if
  // possible.
  const std::string& instance_for(Step step, const rpc::Client& client) {
    std::string& instance = instances_[static_cast<size_t>(service_of(step))];
    if (!is_init(step)) return instance;
    if (!instance.empty()) context_.counters.checker_restarts.increment();
    instance = client.choose(instance);
    validation_.instances.insert(absl::StrCat(client.peer(), "=", instance));
    return instance;
  }

  rpc::CallHandle start(Step step);

  Context& context_;
  const Runner::Services& services_;
  const Runner::Config& config_;
  const ValidationInput& input_;
  telemetry::Span span_{input_.request_context.traceparent, "validate order"};
  // Fixed for the whole validation.
  const std::shared_ptr<const failure_policy::FailurePolicy> policy_;
  StepGraph graph_;
  ValidationReport validation_;
  std::array<std::string, kServiceCount> instances_;  // Address per service, set by its Init.
  std::array<rpc::CallHandle, kStepCount> calls_;
  base::Mailbox<Completion> completions_;  // Receives one entry per started call.
};

rpc::CallHandle StepRunner::start(Step step) {
  namespace verification = contracts::verification;
  namespace fraud = contracts::fraud;
  namespace suggestions = contracts::suggestions;
  const StepInput input = step_input();
  const uint32_t restart = graph_.restarts(service_of(step));
  switch (step) {
    case Step::kVerificationInit:
      return call(services_.verification, verification::kInit, verification_init(input, restart),
                  step, read_init);
    case Step::kFraudInit: {
      const std::string intent =
          context_.keys.intent(input_.request_context.idempotency_key, input_.rejections);
      return call(services_.fraud, fraud::kInit,
                  fraud_init(input, restart, card_fingerprint(context_.keys, input_), intent,
                             input_.request_context.client_ip),
                  step, read_init);
    }
    case Step::kSuggestionsInit:
      return call(services_.suggestions, suggestions::kInit, suggestions_init(input, restart), step,
                  read_init);
    case Step::kCard: {
      auto request = check_card(input, restart);
      auto handle =
          call(services_.verification, verification::kCheckCard, request, step, read_card);
      crypto::secure_zero(*request.mutable_number());
      return handle;
    }
    case Step::kTokenise: {
      auto request = tokenise(input, restart);
      auto handle =
          call(services_.payment, contracts::payment::kTokenise, request, step, read_tokenise);
      crypto::secure_zero(*request.mutable_number());
      crypto::secure_zero(*request.mutable_cvc());
      return handle;
    }
    case Step::kSuggest: {
      suggestions::SuggestRequest request;
      *request.mutable_order() = order_key(input, restart);
      request.set_limit(config_.suggestions_limit);
      return call(services_.suggestions, suggestions::kSuggest, request, step, read_suggest);
    }
  }
  BOOKSTORE_CHECK(false, "step ", static_cast<int>(step));
  return nullptr;
}

}  // namespace

ValidationReport run_validation(Context& context, const ValidationInput& order) {
  return StepRunner(context, order).run();
}

}  // namespace bookstore::checkout
