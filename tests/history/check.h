#pragma once

#include <string>
#include <vector>

#include "json/fwd.h"
#include "tests/history/search.h"

namespace bookstore::history {

// A minimal set of operations on one order that is not linearizable: without any one of their
// responses, the rest would be. It may be larger if shrinking ran out of steps.
struct Counterexample {
  std::string order;
  std::vector<Operation> operations;  // Sorted by invocation time.
  std::string message;
};

// The result of the linearizability check of a history.
struct Report {
  Verdict verdict = Verdict::kLinearizable;
  size_t operations = 0, orders = 0;
  uint64_t steps = 0;
  size_t violated = 0;                          // Number of orders with a violation.
  std::vector<Counterexample> counterexamples;  // For the first kMaxCounterexamples of them.
  std::vector<std::string> undecided;           // Ids of the orders that hit a search limit.
};

inline constexpr size_t kMaxCounterexamples = 5;

// Checks a history for `./bookstore chaos`. Each order is checked separately, because a history is
// linearizable if the subhistory of each object is (Herlihy and Wing 1990). `limits` apply per
// order. A violation takes precedence over an undecided order in the verdict.
Report check(const History& history, const SearchLimits& limits = {});

// Shrinks `operations`, for which search() returned kViolation, to a counterexample.
Counterexample explain(const std::string& order, const std::vector<Operation>& operations,
                       const SearchLimits& limits);

// Format the report as newline-terminated text and as JSON.
std::string describe(const Report& report, bool coloured);
json::Object to_json(const Report& report);

// Returns 0 if the history is linearizable, 2 on a violation and 3 if it is undecided.
int exit_code(const Report& report);

}  // namespace bookstore::history
