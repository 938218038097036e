#include "tests/models/provider_replay.h"

#include <map>

#include "absl/status/status.h"
#include "base/check.h"
#include "payment/provider_steps.h"

namespace bookstore::models {
namespace {

using payment::Outcome;
using payment::ProviderResponse;

const base::Money kAmount{"EUR", 500};

// Returns the recorded responses in order and records the first call that has none.
class RecordedProvider : public payment::Provider {
 public:
  explicit RecordedProvider(const Job& job) : job_(job) {}

  absl::StatusOr<payment::TokeniseResponse> tokenise(const payment::Card&, std::string_view,
                                                     base::Deadline) override {
    return absl::UnimplementedError("tokenise is not modelled");
  }
  absl::StatusOr<ProviderResponse> authorise(const std::string&, const base::Money&,
                                             const std::string&, const std::string&,
                                             base::Deadline) override {
    return next(ProviderCall::kAuthorise);
  }
  absl::StatusOr<ProviderResponse> capture(const std::string&, const base::Money&,
                                           const std::string&, base::Deadline) override {
    return next(ProviderCall::kCapture);
  }
  absl::StatusOr<ProviderResponse> void_authorisation(const std::string&, const std::string&,
                                                      base::Deadline) override {
    return next(ProviderCall::kVoid);
  }
  absl::StatusOr<ProviderResponse> lookup(const std::string& key, base::Deadline) override {
    const bool capture = key == payment::step_keys("o").capture;
    return next(capture ? ProviderCall::kLookupCapture : ProviderCall::kLookupAuthorise);
  }
  absl::StatusOr<ProviderResponse> cancel(const std::string&, base::Deadline) override {
    return next(ProviderCall::kCancel);
  }

  std::optional<ProviderCall> next_call() const { return next_call_; }

 private:
  absl::StatusOr<ProviderResponse> next(ProviderCall call) {
    if (at_ == job_.count) {
      if (!next_call_) next_call_ = call;
      return absl::CancelledError("no recorded response");
    }
    const uint8_t recorded = job_.responses[at_++];
    if (recorded == kNoResponse) return absl::DeadlineExceededError("the provider timed out");
    ProviderResponse result;
    result.outcome = static_cast<Outcome>(recorded);
    result.amount = kAmount;
    return result;
  }

  const Job& job_;
  uint8_t at_ = 0;
  std::optional<ProviderCall> next_call_;
};

absl::StatusOr<std::vector<payment::StepResult>> run_provider_steps(payment::ProviderAction work,
                                                                    const Job& job,
                                                                    payment::Provider& provider) {
  const payment::StepKeys keys = payment::step_keys("o");
  const auto deadline = base::Deadline::at(0);
  switch (work) {
    case payment::ProviderAction::kAuthorise:
      return payment::run_authorise(provider, keys, "card", kAmount, job.is_retry, deadline);
    case payment::ProviderAction::kCapture:
      return payment::run_capture(provider, keys, kAmount, job.is_retry, deadline);
    case payment::ProviderAction::kCancelAndVoid:
      return payment::run_cancel_and_void(provider, keys, deadline);
    case payment::ProviderAction::kNone:
      break;
  }
  BOOKSTORE_CHECK(false, "cannot run provider steps for Work::kNone");
}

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
  cache_key = cache_key * 4 + job.count;
  for (int i = 0; i < job.count; ++i)
    cache_key = cache_key * 256 + job.responses[static_cast<size_t>(i)];
  const auto [position, inserted] = cache.try_emplace(cache_key);
  if (!inserted) return position->second;
  RecordedProvider provider(job);
  const auto facts = run_provider_steps(work, job, provider);
  JobStatus& job_status = position->second;
  job_status.next_call = provider.next_call();
  if (!job_status.next_call && facts.ok()) {
    for (const payment::StepResult& fact : *facts)
      job_status.facts.push_back({step_of(fact.key), fact.outcome});
  }
  return job_status;
}

}  // namespace bookstore::models
