#include "tests/models/submissions.h"

#include "base/check.h"

namespace bookstore::models {
namespace {

using executor_client::Submission;
using Kind = Submission::Step::Kind;

constexpr base::SteadyMs kEarly = 0;
constexpr base::SteadyMs kDeadline = 1'000'000;

// The upper three bits hold the event kind, the lower five its details.
enum Base : uint8_t {
  kStartProbing = 0,
  kStartAt = 32,
  kProbed = 64,
  kTimedOut = 96,
  kResponded = 128,
  kQueried = 160,
  kPaused = 192
};

Submission::Step apply_event(Submission& submission, SubmissionEvent event) {
  const uint8_t detail = event & 31;
  switch (static_cast<Base>(event & ~31)) {
    case kStartProbing:
      return submission.start(std::nullopt, kEarly);
    case kStartAt:
      return submission.start(detail, kEarly);
    case kProbed: {
      std::vector<std::optional<Submission::Probe>> probes(2);
      for (unsigned member = 0; member < 2; ++member) {
        if ((detail & (1u << member)) == 0) continue;
        probes[member] = Submission::Probe{(detail & (4u << member)) != 0, member + 1};
      }
      return submission.probed(probes, kEarly);
    }
    case kTimedOut:
      return submission.submitted(std::nullopt, std::nullopt, kEarly);
    case kResponded: {
      std::optional<size_t> hint;
      if (detail >> 3 != 0) hint = static_cast<size_t>((detail >> 3) - 1);
      return submission.submitted(static_cast<Submission::Outcome>(detail & 7), hint, kEarly);
    }
    case kQueried:
      return submission.queried(
          (detail & 1) != 0, detail < 2 ? std::nullopt : std::optional<size_t>((detail >> 1) - 1),
          kEarly);
    case kPaused:
      return submission.paused(detail != 0 ? kDeadline : kEarly);
  }
  BOOKSTORE_CHECK(false, "unknown event ", static_cast<int>(event));
  return {};
}

void add(SubmissionTrace& trace, SubmissionEvent event) {
  BOOKSTORE_CHECK(trace.count < trace.events.size(), "submission trace is too long");
  trace.events[trace.count++] = event;
}

// Returns the shortest trace that leaves the Submission in an equivalent state.
SubmissionTrace shortened(const SubmissionTrace& trace, const Submission::Step& step) {
  SubmissionTrace minimal;
  switch (step.kind) {
    case Kind::kProbe:
      add(minimal, started_probing());
      return minimal;
    case Kind::kQuery:
      add(minimal, started_at(0));
      add(minimal, no_response());
      return minimal;
    case Kind::kSubmit:
      return trace;
    default:
      return {};
  }
}

}  // namespace

SubmissionEvent started_probing() {
  return kStartProbing;
}
SubmissionEvent started_at(int member) {
  return static_cast<uint8_t>(kStartAt + member);
}
SubmissionEvent probed(unsigned responding, unsigned leading) {
  return static_cast<uint8_t>(kProbed + responding + 4 * leading);
}
SubmissionEvent no_response() {
  return kTimedOut;
}
SubmissionEvent responded(Submission::Outcome outcome, int hint) {
  return static_cast<uint8_t>(kResponded + static_cast<int>(outcome) + 8 * (hint + 1));
}
SubmissionEvent queried(bool known, int later_leader) {
  return static_cast<uint8_t>(kQueried + (known ? 1 : 0) + 2 * (later_leader + 1));
}

std::vector<SubmissionStep> next_steps(const SubmissionTrace& before, SubmissionEvent event) {
  SubmissionTrace trace = before;
  add(trace, event);
  const auto replay = [&](const SubmissionTrace& events) {
    Submission submission({.members = 2, .deadline_ms = kDeadline});
    Submission::Step step;
    for (int i = 0; i < events.count; ++i) step = apply_event(submission, events.events[i]);
    return step;
  };
  const Submission::Step step = replay(trace);
  if (step.kind != Kind::kPause) return {{shortened(trace, step), step}};
  std::vector<SubmissionStep> steps;
  for (const bool late : {false, true}) {
    SubmissionTrace paused = trace;
    add(paused, static_cast<uint8_t>(kPaused + (late ? 1 : 0)));
    const Submission::Step next = replay(paused);
    steps.push_back({shortened(paused, next), next});
  }
  return steps;
}

}  // namespace bookstore::models
