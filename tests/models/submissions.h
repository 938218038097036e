#pragma once

#include <optional>
#include <vector>

#include "executor_client/submission.h"
#include "tests/models/state.h"

namespace bookstore::models {

// A step of executor_client::Submission and the trace that leads to it. A Submission cannot be
// stored in a model state, so the state keeps the events since its last restart, and every
// transition replays them.
struct SubmissionStep {
  SubmissionTrace trace;
  executor_client::Submission::Step step;
};

// An input to a Submission, encoded in one byte by the functions below.
using SubmissionEvent = uint8_t;
SubmissionEvent started_at(int member);  // `member` is the cached leader.
SubmissionEvent started_probing();
SubmissionEvent probed(unsigned responding, unsigned leading);  // One bit per member.
SubmissionEvent no_response();
SubmissionEvent responded(executor_client::Submission::Outcome outcome, int hint);
SubmissionEvent queried(bool known, int later_leader);  // `later_leader` is -1 if there is none.

// Returns the possible steps after `event`. A pause yields two: one with time left before the
// deadline and one without.
std::vector<SubmissionStep> next_steps(const SubmissionTrace& trace, SubmissionEvent event);

}  // namespace bookstore::models
