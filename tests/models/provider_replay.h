#pragma once

#include <optional>
#include <vector>

#include "payment/participant.h"
#include "tests/models/state.h"

namespace bookstore::models {

// The provider calls that the production steps (payment/intents/intent_steps.h) make.
enum class ProviderCall : uint8_t { kCapture, kCancel, kRead };

// The steps that have a row in payment's ledger.
enum class Step : uint8_t { kAuthorise, kCapture, kCancel, kVoid };
struct StepFact {
  Step step;
  payment::Outcome outcome;
};

// The status of a provider job after its recorded responses. If `next_call` is empty, the job has
// finished, and `facts` holds its results, if any.
struct JobStatus {
  std::optional<ProviderCall> next_call;
  std::vector<StepFact> facts;
};
// Replays the production steps for `work` from the start against the responses recorded in `job`.
// The result is cached for the lifetime of the process. Not thread-safe.
const JobStatus& replay_job(payment::ProviderAction work, const Job& job);

}  // namespace bookstore::models
