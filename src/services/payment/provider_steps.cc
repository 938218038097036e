#include "payment/provider_steps.h"

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::payment {
namespace {

// Converts the response to an authorisation or capture into a step result. Only approvals and
// declines are final; any other outcome becomes an error, so that it is not written to the ledger.
absl::StatusOr<std::vector<StepResult>> to_step_results(const std::string& key,
                                                        const base::Money& requested,
                                                        const ProviderResponse& response) {
  if (response.outcome == Outcome::kDeclined) {
    return std::vector<StepResult>{{key, Outcome::kDeclined, response.reason}};
  }
  if (response.outcome == Outcome::kApproved && response.amount != requested) {
    return std::vector<StepResult>{{key, Outcome::kAmountMismatch,
                                    absl::StrCat("approved ", response.amount.minor, " ",
                                                 response.amount.currency, " instead")}};
  }
  if (response.outcome == Outcome::kApproved) {
    return std::vector<StepResult>{{key, Outcome::kApproved, response.reason}};
  }
  return absl::UnavailableError("the provider reports the idempotency key as closed or unknown");
}

// Looks up `key` on a retry. Returns kUnknown on a first attempt or if the key was never used.
absl::StatusOr<ProviderResponse> lookup_if_retry(Provider& provider, const std::string& key,
                                                 bool is_retry, base::Deadline deadline) {
  if (!is_retry) return ProviderResponse{};
  return provider.lookup(key, deadline);
}

}  // namespace

std::string step_key(const std::string& order_id, std::string_view step) {
  return order_id + ":" + std::string(step);
}

StepKeys step_keys(const std::string& order_id) {
  return {step_key(order_id, kAuthoriseStep), step_key(order_id, kCaptureStep),
          step_key(order_id, kCancelStep), step_key(order_id, kVoidStep)};
}

absl::StatusOr<std::vector<StepResult>> run_authorise(Provider& provider, const StepKeys& keys,
                                                      const std::string& provider_token,
                                                      const base::Money& amount, bool is_retry,
                                                      base::Deadline deadline,
                                                      const std::string& key_hash) {
  BOOKSTORE_ASSIGN_OR_RETURN(ProviderResponse response,
                             lookup_if_retry(provider, keys.authorise, is_retry, deadline));
  if (response.outcome == Outcome::kUnknown) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        response, provider.authorise(provider_token, amount, keys.authorise, key_hash, deadline));
  }
  return to_step_results(keys.authorise, amount, response);
}

absl::StatusOr<std::vector<StepResult>> run_capture(Provider& provider, const StepKeys& keys,
                                                    const base::Money& amount, bool is_retry,
                                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(ProviderResponse response,
                             lookup_if_retry(provider, keys.capture, is_retry, deadline));
  if (response.outcome == Outcome::kUnknown) {
    BOOKSTORE_ASSIGN_OR_RETURN(response,
                               provider.capture(keys.authorise, amount, keys.capture, deadline));
  }
  return to_step_results(keys.capture, amount, response);
}

absl::StatusOr<std::vector<StepResult>> run_cancel_and_void(Provider& provider,
                                                            const StepKeys& keys,
                                                            base::Deadline deadline,
                                                            absl::Status* void_error) {
  BOOKSTORE_ASSIGN_OR_RETURN(const ProviderResponse authorised,
                             provider.cancel(keys.authorise, deadline));
  if (authorised.outcome == Outcome::kUnknown) {
    return absl::UnavailableError("the provider returned no outcome for the canceled key");
  }
  std::vector<StepResult> step_results = {{keys.authorise, authorised.outcome, authorised.reason},
                                          {keys.cancel, Outcome::kClosed, ""}};
  if (authorised.outcome != Outcome::kApproved) {
    step_results.push_back({keys.void_, Outcome::kNotNeeded, ""});
    return step_results;
  }
  const auto voided = provider.void_authorisation(keys.authorise, keys.void_, deadline);
  if (void_error != nullptr) *void_error = voided.status();
  if (!voided.ok()) return step_results;  // The next Abort retries the void.
  if (voided->outcome == Outcome::kApproved || voided->outcome == Outcome::kDeclined) {
    step_results.push_back({keys.void_, voided->outcome, voided->reason});
  } else if (void_error != nullptr) {
    *void_error = absl::UnavailableError("the provider returned no outcome for the void");
  }
  return step_results;
}

absl::StatusOr<std::vector<StepResult>> run_provider_task(Provider& provider, const StepKeys& keys,
                                                          const ProviderTask& task,
                                                          base::Deadline deadline,
                                                          absl::Status* void_error) {
  switch (task.action) {
    case ProviderAction::kAuthorise:
      return run_authorise(provider, keys, task.provider_token, task.amount, task.is_retry,
                           deadline, task.key_hash);
    case ProviderAction::kCapture:
      return run_capture(provider, keys, task.amount, task.is_retry, deadline);
    case ProviderAction::kCancelAndVoid:
      return run_cancel_and_void(provider, keys, deadline, void_error);
    case ProviderAction::kNone:
      break;
  }
  BOOKSTORE_CHECK(false, "provider task has no action");
}

}  // namespace bookstore::payment
