#include "tests/models/provider_replay.h"

#include <map>

#include "absl/status/status.h"
#include "base/check.h"
#include "base/status.h"
#include "payment/intents/intent_steps.h"

namespace bookstore::models {
namespace {

using payment::IntentCall;
using payment::IntentResponse;

const money::Money kAmount{"EUR", 500};

// Returns the recorded responses in order and records the first call that has none.
class RecordedProvider : public payment::Provider {
 public:
  explicit RecordedProvider(const Job& job) : job_(job) {}

  selling::PaymentProvider name() const override { return selling::PaymentProvider::kSandbox; }
  absl::StatusOr<std::optional<payment::PaymentMethod>> read_payment_method(const std::string&,
                                                                            IntentCall) override {
    return absl::UnimplementedError("the checks are not modelled");
  }
  absl::StatusOr<IntentResponse> create_intent(const payment::NewPaymentIntent&, const std::string&,
                                               IntentCall) override {
    return absl::UnimplementedError("see the payment model");
  }
  absl::StatusOr<IntentResponse> confirm_intent(const std::string&, const std::string&,
                                                IntentCall) override {
    return absl::UnimplementedError("see the payment model");
  }
  absl::StatusOr<payment::PaymentIntent> read_intent(const std::string&, IntentCall) override {
    BOOKSTORE_ASSIGN_OR_RETURN(const IntentResponse response, next(ProviderCall::kRead));
    return response.intent;
  }
  absl::StatusOr<IntentResponse> capture_intent(const std::string&, const std::string&,
                                                IntentCall) override {
    return next(ProviderCall::kCapture);
  }
  absl::StatusOr<IntentResponse> cancel_intent(const std::string&, const std::string&,
                                               IntentCall) override {
    return next(ProviderCall::kCancel);
  }

  std::optional<ProviderCall> next_call() const { return next_call_; }

 private:
  absl::StatusOr<IntentResponse> next(ProviderCall call) {
    if (at_ == job_.count) {
      if (!next_call_) next_call_ = call;
      return absl::CancelledError("no recorded response");
    }
    const Intent recorded = job_.responses[at_++];
    if (recorded == Intent::kTimeout) return absl::DeadlineExceededError("the provider timed out");
    if (recorded == Intent::kHttp400) return IntentResponse{IntentResponse::Kind::kInvalid};
    if (recorded == Intent::kHttp402) return IntentResponse{IntentResponse::Kind::kDeclined};
    using enum payment::IntentStatus;
    constexpr std::array kStatuses = {kRequiresConfirmation, kRequiresCapture,
                                      kRequiresPaymentMethod, kSucceeded, kCanceled};
    return IntentResponse{.intent = {.status = kStatuses[static_cast<size_t>(recorded)],
                                     .amount = kAmount,
                                     .capturable_minor = kAmount.minor,
                                     .received_minor = kAmount.minor}};
  }

  const Job& job_;
  uint8_t at_ = 0;
  std::optional<ProviderCall> next_call_;
};

Step step_of(const std::string& key) {
  const payment::StepKeys keys = payment::step_keys("o");
  if (key == keys.authorise) return Step::kAuthorise;
  if (key == keys.capture) return Step::kCapture;
  if (key == keys.cancel) return Step::kCancel;
  BOOKSTORE_CHECK(key == keys.void_, key);
  return Step::kVoid;
}

}  // namespace

const JobStatus& replay_job(payment::ProviderAction work, const Job& job) {
  static std::map<uint32_t, JobStatus> cache;
  uint32_t cache_key = static_cast<uint32_t>(work) * 2 + (job.is_retry ? 1 : 0);
  cache_key = cache_key * 8 + job.count;
  for (size_t i = 0; i < job.responses.size(); ++i)
    cache_key = cache_key * 8 + static_cast<uint32_t>(job.responses[i]);
  const auto [position, inserted] = cache.try_emplace(cache_key);
  if (!inserted) return position->second;
  RecordedProvider provider(job);
  const auto facts = payment::run_intent_task(
      provider, "o",
      {.action = work, .is_retry = job.is_retry, .amount = kAmount, .intent_id = "pi"}, "try",
      base::Deadline::at(0));
  JobStatus& job_status = position->second;
  job_status.next_call = provider.next_call();
  if (!job_status.next_call && facts.ok()) {
    for (const payment::StepResult& fact : *facts)
      job_status.facts.push_back({step_of(fact.key), fact.outcome});
  }
  return job_status;
}

}  // namespace bookstore::models
