#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/calls.h"
#include "payment/provider.h"

namespace bookstore::payment {

// The sequences of payment provider calls that authorise, capture or release an order's payment.
// Every run_*() function may be repeated at any time with the same idempotency keys, without
// charging twice (docs/protocol.md M2). It blocks on `provider`, does no other I/O and returns the
// results to write to the table payment.ledger. An error status means that the outcome is unknown.

// Step names, as stored in payment.ledger.
inline constexpr std::string_view kAuthoriseStep = "authorise";
inline constexpr std::string_view kCaptureStep = "capture";
inline constexpr std::string_view kCancelStep = "cancel";
inline constexpr std::string_view kVoidStep = "void";

// Returns the idempotency key of a step, e.g. "ord_…:authorise".
std::string step_key(const std::string& order_id, std::string_view step);

// The idempotency keys of one order.
struct StepKeys {
  std::string authorise;
  std::string capture;
  std::string cancel;
  std::string void_;
};
StepKeys step_keys(const std::string& order_id);

// Authorises `amount`. If `is_retry` is set, looks up the key first and authorises only if the
// provider has no record of it. An approval of a different amount yields kAmountMismatch.
absl::StatusOr<std::vector<StepResult>> run_authorise(Provider& provider, const StepKeys& keys,
                                                      const std::string& provider_token,
                                                      const base::Money& amount, bool is_retry,
                                                      base::Deadline deadline,
                                                      const std::string& key_hash = "");
// Captures `amount`. Retries and amount mismatches are handled as in run_authorise().
absl::StatusOr<std::vector<StepResult>> run_capture(Provider& provider, const StepKeys& keys,
                                                    const base::Money& amount, bool is_retry,
                                                    base::Deadline deadline);
// Closes the authorisation's key, so that a delayed authorisation cannot take effect, then voids
// the authorisation if it was approved (docs/protocol.md M3). If the void's outcome is unknown,
// returns the results so far, without one for the void, and stores the error in `void_error` unless
// that is null.
absl::StatusOr<std::vector<StepResult>> run_cancel_and_void(Provider& provider,
                                                            const StepKeys& keys,
                                                            base::Deadline deadline,
                                                            absl::Status* void_error = nullptr);

// Runs the function above that matches `task.action`. CHECK-fails for kNone.
absl::StatusOr<std::vector<StepResult>> run_provider_task(Provider& provider, const StepKeys& keys,
                                                          const ProviderTask& task,
                                                          base::Deadline deadline,
                                                          absl::Status* void_error = nullptr);

}  // namespace bookstore::payment
